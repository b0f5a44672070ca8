import { applyProposal, type Proposal, proposalText, readDecisions } from "@ringrift/decisions/internal";
import { type Listening, listen } from "@ringrift/endpoints";
import { type AlertRow, RingRiftError } from "@ringrift/protocol";
import { alertListSchema, silenceListSchema } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addAlertRoutes } from "./alert-routes.ts";
import { addSilenceRoutes } from "./silence-routes.ts";

const now = 1_800_000_000;

function alert(id: string, fields: Partial<AlertRow> = {}): AlertRow {
  return {
    id,
    node: "gpu-1",
    kind: "gpu_slowed",
    subject: "gpu:1",
    severity: "warning",
    summary: "GPU 1 is slow",
    action: "",
    state: "firing",
    since: now - 100,
    resolvedAt: null,
    returns: 0,
    explainedBy: null,
    acknowledged: null,
    silenced: null,
    ...fields,
  };
}

const ids = {
  lost: "lost000000",
  slower: "slower0000",
  slow: "slow000000",
  new: "new0000000",
  over: "over000000",
  old: "old0000000",
};

let listening: Listening | undefined;
let open: AlertRow[] | null;
let past: AlertRow[];
/** The replicated state. */
let decisions: string;
/** The error that proposals fail with. */
let refused: string | null;
/** The error that proposals fail with after the next one. */
let refusedLater: string | null;
let token: string | null;

beforeEach(() => {
  open = [
    alert(ids.lost, { severity: "critical", node: "gpu-2" }),
    alert(ids.slower),
    alert(ids.slow, { since: now - 50 }),
    alert(ids.new, { severity: "critical", state: "pending" }),
    alert(ids.over, { state: "resolved", resolvedAt: now - 10 }),
  ];
  past = [
    alert(ids.old, { state: "resolved", resolvedAt: now - 500 }),
    alert(ids.slow, { state: "resolved", resolvedAt: now - 400 }),
    alert(ids.over, { state: "resolved", resolvedAt: now - 300 }),
  ];
  decisions = "";
  refused = null;
  refusedLater = null;
  token = null;
});
afterEach(() => listening?.close());

const nodes = ["gpu-1", "gpu-2"].map((id) => ({ id, labels: { rack: "r12" }, provider: null, version: "" }));

/** A server that commits proposals immediately, with a fixed set of alerts. */
async function call(method: string, path: string, body?: object, headers: Record<string, string> = {}) {
  const app = createApp({ token });
  const parts = {
    alerts: () =>
      open?.map((row) => ({
        ...row,
        acknowledged: readDecisions(decisions).acknowledged.get(row.id) ?? null,
      })) ?? null,
    resolvedAlerts: async () => ({ rows: past, truncated: false }),
    decisions: () => readDecisions(decisions),
    nodes: () => nodes,
    propose: async (proposal: Proposal) => {
      if (refused !== null)
        throw new RingRiftError("The servers said no.", { code: refused, nextStep: "Wait." });
      decisions = applyProposal(decisions, proposalText(proposal));
      refused = refusedLater;
    },
    wallSeconds: () => now,
  };
  addAlertRoutes(app, parts);
  addSilenceRoutes(app, parts);
  await listening?.close();
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const response = await fetch(`http://127.0.0.1:${listening.port}/v1/${path}`, {
    method,
    headers,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: response.status, json: (await response.json()) as { detail: string; silences: unknown } };
}

async function idsOf(path: string): Promise<string[]> {
  return alertListSchema.parse((await call("GET", path)).json).alerts.map(({ id }) => id);
}

describe("the list of alerts", () => {
  it("contains the open alerts, optionally filtered by node", async () => {
    expect(await idsOf("alerts")).toEqual([ids.lost, ids.slower, ids.slow, ids.new]);
    expect(await idsOf("alerts?node=gpu-2")).toEqual([ids.lost]);
  });

  it("ends with resolved alerts, newest first, and lists a recurring alert once", async () => {
    const all = [ids.lost, ids.slower, ids.slow, ids.new, ids.over, ids.old];
    expect(await idsOf(`alerts?since=${now - 1000}`)).toEqual(all);
    expect(await call("GET", "alerts?since=2h")).toMatchObject({ status: 400, json: { field: "since" } });
  });

  it("is unavailable, not empty, until the server has loaded the alerts", async () => {
    open = null;
    const unknown = { status: 503, json: { code: "ALERTS_UNKNOWN" } };
    for (const path of ["alerts", "silences"]) expect(await call("GET", path)).toMatchObject(unknown);
    expect(await call("POST", `alerts/${ids.slow}/ack`)).toMatchObject(unknown);
    expect(await call("POST", "silences", { node: "gpu-1", durationSeconds: 60 })).toMatchObject(unknown);
    expect(decisions).toBe("");
  });
});

describe("acknowledging alerts", () => {
  it("acknowledges and unacknowledges all specified alerts", async () => {
    const done = await call("POST", `alerts/${ids.slow},${ids.lost}/ack`, {
      by: "anna",
      reason: "on my way",
    });
    const acknowledged = { by: "anna", reason: "on my way", at: now };
    const alerts = [ids.lost, ids.slow].map((id) => ({ id, acknowledged }));
    expect(done).toMatchObject({ status: 200, json: { alerts } });
    const undone = await call("POST", `alerts/${ids.slow}/unack`);
    expect(undone).toMatchObject({ json: { alerts: [{ id: ids.slow, acknowledged: null }] } });
    expect([...readDecisions(decisions).acknowledged.keys()]).toEqual([ids.lost]);
  });

  it("acknowledges none if one of them is no longer open", async () => {
    const response = await call("POST", `alerts/${ids.slow},${ids.over},nowhere/ack`);
    expect(response).toMatchObject({ status: 404, json: { code: "ALERT_NOT_OPEN" } });
    expect(response.json.detail).toMatch(/over000000, nowhere\. .*ringrift alerts/);
    expect(decisions).toBe("");
  });

  it("needs the token, a leader, and a short line of text", async () => {
    const path = `alerts/${ids.slow}/ack`;
    refused = "NO_LEADER";
    const later = { status: 503, json: { detail: "The servers said no. Wait." } };
    expect(await call("POST", path)).toMatchObject(later);
    refused = "DECISIONS_FULL";
    expect((await call("POST", path)).status).toBe(409);
    expect((await call("POST", path, { reason: "a\nb" })).status).toBe(400);
    expect((await call("POST", path, { by: "x".repeat(61) })).status).toBe(400);
    token = "secret";
    for (const guarded of [path, `alerts/${ids.slow}/unack`, "silences"])
      expect((await call("POST", guarded)).status).toBe(401);
    expect((await call("DELETE", "silences/x")).status).toBe(401);
  });
});

describe("silencing alerts", () => {
  const power = {
    id: "4fa1",
    node: "gpu-*",
    kind: "gpu_slowed",
    by: "anna",
    reason: "power",
    durationSeconds: 60,
  };

  it("has a duration, counts its alerts, and can be expired", async () => {
    const { durationSeconds, ...silence } = power;
    const expected = [{ ...silence, at: now, until: now + durationSeconds, alerts: 4 }];
    const made = await call("POST", "silences", power);
    expect(silenceListSchema.parse(made.json).silences).toEqual(expected);
    expect((await call("GET", "silences")).json.silences).toEqual(expected);
    expect((await call("DELETE", "silences/4fa1")).json.silences).toEqual(expected);
    expect((await call("GET", "silences")).json.silences).toEqual([]);
    const unknown = { status: 404, json: { code: "SILENCE_UNKNOWN" } };
    expect(await call("DELETE", "silences/4fa1")).toMatchObject(unknown);
  });

  it("is idempotent, and counts alerts that a longer silence also matches", async () => {
    for (const body of [power, power, { label: "rack=r12", durationSeconds: 9000 }])
      expect((await call("POST", "silences", body)).status).toBe(200);
    expect((await call("GET", "silences")).json.silences).toMatchObject([{ alerts: 4 }, { alerts: 4 }]);
  });

  it.each([
    [{ node: "gpu-1" }, "BODY_INVALID"],
    [{ durationSeconds: 60 }, "SILENCE_FITS_ALL"],
    [{ node: "gpu-1", durationSeconds: 31 * 86_400 }, "SILENCE_TOO_LONG"],
    [{ node: "gpu-9", durationSeconds: 60 }, "SILENCE_FITS_NONE"],
    [{ kind: "gpu_slow", durationSeconds: 60 }, "SILENCE_FITS_NONE"],
  ])("refuses %j", async (body, code) => {
    expect(await call("POST", "silences", body)).toMatchObject({ status: 400, json: { code } });
    expect(decisions).toBe("");
  });

  it("accepts a fault kind of a newer version if an alert has it", async () => {
    open = [alert("newer00000", { kind: "fault_of_a_newer_version" })];
    const body = { kind: "fault_of_a_newer_version", durationSeconds: 60 };
    expect((await call("POST", "silences", body)).status).toBe(200);
  });
});

it("withdraws a split silence if one of its parts is rejected", async () => {
  open = Array.from({ length: 200 }, (_, number) => alert(ids.slow, { node: `gpu-${number}` }));
  const silence = { type: "silence", node: "gpu-1", by: "", reason: "", at: now, until: now + 60 } as const;
  for (let id = 0; id < 99; id += 1)
    decisions = applyProposal(decisions, proposalText({ ...silence, id: String(id) }));
  const { json } = await call("POST", "silences", { node: "gpu-[0-199]", durationSeconds: 60 });
  expect(json).toMatchObject({ code: "TOO_MANY_SILENCES" });
  expect(readDecisions(decisions).silences).toHaveLength(99);
});

it("does not report a split silence as rejected if its first part remains", async () => {
  open = Array.from({ length: 200 }, (_, number) => alert(ids.slow, { node: `gpu-${number}` }));
  refusedLater = "NO_LEADER";
  const { json } = await call("POST", "silences", { node: "gpu-[0-199]", durationSeconds: 60 });
  expect(json).toMatchObject({ code: "NOT_AGREED", detail: expect.stringContaining("Only some") });
  expect(readDecisions(decisions).silences).toHaveLength(1);
});
