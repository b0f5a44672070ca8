import { alertRows } from "@ringrift/alerts/internal";
import { applyProposal, type Proposal, proposalText } from "@ringrift/decisions/internal";
import { type Alert, createFault, type FaultKind } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addAlertRoutes } from "./alert-routes.ts";

const token = "t".repeat(32);
let alerts: readonly Alert[];
let decisions: string;

const idOf = (name: string): string => name.padEnd(10, "0");
const nameOf = ({ id }: { id: string }): string => id.replaceAll("0", "");
const rows = () => alertRows(alerts, decisions, [], 1000);
const acknowledged = (): string =>
  rows()
    .filter((row) => row.acknowledged)
    .map(nameOf)
    .sort()
    .join(" ");

function alert(name: string, kind: FaultKind, node: string | null, explainedBy: string | null = null): Alert {
  const times = { since: 0, ageSeconds: 1000, presentSeconds: 1000, goneSeconds: null, returns: 0 };
  const state = { state: "firing", told: false, notification: null } as const;
  return { ...createFault(kind, "node", kind), ...times, ...state, id: idOf(name), node, explainedBy };
}

/** Returns the alerts in the response. */
async function post(action: "ack" | "unack", names: string, by = "anna"): Promise<string> {
  const app = createApp({ token });
  addAlertRoutes(app, {
    alerts: rows,
    resolvedAlerts: expect.unreachable as never,
    wallSeconds: () => 1000,
    propose: async (proposal: Proposal) => {
      decisions = applyProposal(decisions, proposalText(proposal));
    },
  });
  const path = `http://localhost/v1/alerts/${names.split(" ").map(idOf).join()}/${action}`;
  const response = await app.request(path, {
    method: "POST",
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({ by }),
  });
  expect(response.status).toBe(200);
  return ((await response.json()) as AlertList).alerts.map(nameOf).sort().join(" ");
}

describe.each([
  ["shared_fault", "port_down"],
  ["nodes_down_together", "node_down"],
] as const)("the members of %s", (kind, memberKind) => {
  const members = (incident: string | null): Alert[] =>
    [..."abc"].map((node) => alert(node, memberKind, node, incident));
  const own = alert("gpu", "gpu_lost", "a");
  const begin = (): void => {
    alerts = [alert("rack", kind, null), ...members(idOf("rack")), own];
  };
  const end = (): void => {
    alerts = [...members(null), own];
  };
  beforeEach(() => {
    decisions = "";
    begin();
  });

  it.each([
    ["rack a b c gpu", "a b c gpu rack", "gpu"],
    ["a b c", "a b c rack", ""],
    ["a b", "a b", ""],
    ["rack a", "a rack", ""],
    ["rack", "rack", ""],
    ["a gpu", "a gpu", "a gpu"],
  ])("acknowledging %j covers %j, and %j after the incident", async (request, during, after) => {
    expect(await post("ack", request)).toBe(during);
    expect(acknowledged()).toBe(during);
    end();
    expect(acknowledged()).toBe(after);
  });

  it.each(["a b c", "b c"])("keep an earlier acknowledgement when %j are acknowledged", async (request) => {
    end();
    await post("ack", "a", "ben");
    begin();
    await post("ack", request);
    expect(acknowledged()).toBe("a b c rack");
    end();
    expect(acknowledged()).toBe("a");
    expect(rows().find(({ id }) => id === idOf("a"))?.acknowledged).toEqual({
      by: "ben",
      reason: "",
      at: 1000,
    });
  });

  it.each(["during", "after"])(
    "can be acknowledged individually %s it, with the same name and reason",
    async (when) => {
      await post("ack", "a b c");
      if (when === "after") end();
      await post("ack", "a");
      end();
      expect(acknowledged()).toBe("a");
    },
  );

  it("take the alerts that they hide with them", async () => {
    alerts = [...alerts, alert("fan", "gpu_overheating", "b", idOf("b"))];
    await post("ack", "a b c fan");
    expect(acknowledged()).toBe("a b c fan rack");
    alerts = [alert("fan", "gpu_overheating", "b")];
    expect(acknowledged()).toBe("");
  });

  it("are not acknowledged in the next incident", async () => {
    await post("ack", "a b c");
    alerts = [alert("next", kind, null), ...members(idOf("next"))];
    expect(acknowledged()).toBe("");
  });

  it.each([
    ["rack", ""],
    ["a b c", ""],
    ["a", "b c rack"],
  ])("unacknowledging %j leaves %j", async (request, left) => {
    await post("ack", "a b c");
    await post("unack", request);
    expect(acknowledged()).toBe(left);
  });
});

it("an acknowledgement of a fault also covers its failed repair", async () => {
  alerts = [alert("failed", "repair_failed", "n1"), alert("lost", "gpu_lost", "n1", idOf("failed"))];
  decisions = "";
  await post("ack", "lost");
  expect(acknowledged()).toBe("failed lost");
});
