import { text } from "node:stream/consumers";
import type { AlertRow } from "@ringrift/protocol";
import type { SilenceList } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { nodesResponse, ringrift, SmallServer } from "../cli.test.kit.ts";

const now = 1_800_000_000;

function alert(id: string, fields: Partial<AlertRow> = {}): AlertRow {
  return {
    id,
    node: "gpu-1",
    kind: "gpu_lost",
    subject: "gpu:0000:3b:00.0",
    severity: "critical",
    summary: "GPU 5 fell off the bus (Xid 79)",
    action: "Drain the node, then reboot it.",
    state: "firing",
    since: now - 2880,
    resolvedAt: null,
    returns: 0,
    explainedBy: null,
    acknowledged: null,
    silenced: null,
    ...fields,
  };
}

const rack = alert("rack000001", {
  node: null,
  kind: "nodes_down_together",
  action: "Check the switch.",
  summary: "20 nodes with rack=r12 are down",
});
const nodeDown = alert("down000001", {
  kind: "node_down",
  summary: "The node is not responding",
  explainedBy: rack.id,
});
const lostGpu = alert("lost000001", { explainedBy: nodeDown.id });
const slowGpu = alert("slow000001", {
  node: "gpu-2",
  kind: "gpu_slowed",
  severity: "warning",
  summary: "GPU 2 is slow",
  returns: 3,
  quietSince: now - 180,
  acknowledged: { by: "anna", reason: "new power supply ordered", at: now - 720 },
});
const newFault = alert("pend000001", { node: "gpu-3", state: "pending", summary: "/scratch is full" });
const past = alert("past000001", { state: "resolved", resolvedAt: now - 60, summary: "Port mlx5_3 is down" });

/** What the server answers, by method and path. */
let answers: Record<string, unknown>;
let asked: { readonly call: string; readonly body: unknown }[];
let server: SmallServer;

beforeEach(async () => {
  asked = [];
  const open = [rack, nodeDown, lostGpu, slowGpu, newFault];
  const list = (alerts: readonly AlertRow[]) => ({ schema: "ringrift.alerts/1", alerts, timestamp: now });
  answers = { "GET /v1/alerts": list(open), "GET /v1/alerts?since=1799913600": list([...open, past]) };
  server = new SmallServer(async (request, response) => {
    if (request.url === "/v1/nodes") return void response.end(nodesResponse);
    const body = await text(request);
    const call = `${request.method} ${request.url}`;
    asked.push({ call, body: body === "" ? null : JSON.parse(body) });
    const answer = answers[call];
    response.statusCode = answer === undefined ? 404 : 200;
    response.end(JSON.stringify(answer ?? { detail: "There is none.", code: "NONE" }));
  });
  await server.start();
});
afterEach(() => server.kill());

const run = (...args: string[]) => ringrift([server.url], ...args);

describe("ringrift alerts", () => {
  it("lists what needs a person, with who takes care of it, and counts what follows from it", async () => {
    const { stdout, code } = await run("alerts");
    expect(code).toBe(0);
    expect(stdout).toMatch(/^ALERT +SEVERITY +NODE +AGE +SUMMARY\n/);
    expect(stdout).toMatch(
      /rack000001 +■ critical +cluster +48 min +20 nodes with rack=r12 are down\n +Check the switch\.\n +2 dependent alerts\./,
    );
    expect(stdout).toMatch(
      /slow000001 +○ warning +gpu-2 .*\n +Acknowledged by anna 12 min ago: new power supply ordered\n +.*recurred 3 times\.\n +The fault cleared 3 min ago\./,
    );
    expect(stdout).not.toContain("lost000001");
    expect(stdout).not.toContain("pend000001");
    expect(stdout).toContain("1 pending alert: ringrift alerts --all");
  });

  it("shows an alert of a node although the alert that explains it is not of that node", async () => {
    const { stdout } = await run("alerts", "--node", "gpu-1");
    expect(stdout).toMatch(/down000001 .*\n +1 dependent alert\.\n +Caused by alert rack000001\./);
    expect(stdout).not.toContain("lost000001");
  });

  it("shows all of them, and those that are over, when asked", async () => {
    const all = await run("alerts", "--all", "--limit", "4");
    expect(all.stdout.match(/^[a-z]+000001/gm)).toEqual([
      "rack000001",
      "down000001",
      "lost000001",
      "slow000001",
    ]);
    expect(all.stdout).toContain("and 1 more");
    const since = await run("alerts", "--since", "2027-01-14T08:00Z", "--node", "gpu-1");
    expect(since.stdout).toMatch(
      /\n\nRESOLVED .*\npast000001 +critical +gpu-1 +2027-01-15 07:59 UTC +47 min +Port mlx5_3 is down/,
    );
    const bad = await run("alerts", "--bad", "--json");
    expect(JSON.parse(bad.stdout)).toMatchObject({
      schema: "ringrift.alerts/1",
      alerts: [{ id: "rack000001" }],
    });
  });

  it("lists a resolved incident as one row with its nodes, beside their other faults", async () => {
    const members = ["gpu-1", "gpu-2"].map((node) => ({
      ...past,
      id: `of-${node}`,
      node,
      explainedBy: rack.id,
    }));
    const alerts = [{ ...rack, state: "resolved", resolvedAt: now }, ...members, past];
    answers["GET /v1/alerts?since=1799913600"] = { schema: "ringrift.alerts/1", alerts, timestamp: now };
    const list = async (...flags: string[]) =>
      (await run("alerts", "--since", "2027-01-14T08:00Z", ...flags)).stdout;
    const folded = await list();
    expect(folded.match(/^\S+(?= +critical)/gm)).toEqual(["rack000001", "past000001"]);
    expect(folded).toContain("Affected: gpu-1, gpu-2.");
    for (const flags of [["--all"], ["--json"], ["--node", "gpu-2"]])
      expect(await list(...flags)).toContain("of-gpu-2");
  });
});

describe("ringrift ack", () => {
  it("takes the same fault on other nodes that nobody has answered yet, when asked", async () => {
    const lost = [2, 3, 4].map((gpu) =>
      alert(`same00000${gpu}`, { node: `gpu-${gpu}`, summary: `GPU ${gpu} fell off the bus (Xid 79)` }),
    );
    const [first, second, third] = lost as [AlertRow, AlertRow, AlertRow];
    const answered = { ...third, acknowledged: { by: "ben", reason: "", at: now } };
    const list = { schema: "ringrift.alerts/1", alerts: [first, second, answered, slowGpu], timestamp: now };
    answers["GET /v1/alerts"] = list;
    answers["POST /v1/alerts/same000002,same000003/ack"] = { ...list, alerts: [first, second] };
    const { stdout, code } = await run("ack", "same000002", "--same");
    expect(code).toBe(0);
    expect(stdout).toContain("To undo: ringrift ack --undo --same same000002");
  });

  it("takes back with --same what was acknowledged together, and nothing that somebody else did", async () => {
    const byAnna = { by: "anna", reason: "", at: now };
    const answered = [byAnna, byAnna, { ...byAnna, by: "ben", at: now - 60 }].map((acknowledged, at) =>
      alert(`same00000${at}`, { node: `gpu-${at}`, acknowledged }),
    );
    const list = { schema: "ringrift.alerts/1", alerts: answered, timestamp: now };
    answers["GET /v1/alerts"] = list;
    answers["POST /v1/alerts/same000000,same000001/unack"] = list;
    expect((await run("ack", "same000000", "--undo", "--same")).code).toBe(0);
  });

  it("takes the beginnings of ids, and says how to undo it", async () => {
    const acknowledged = { by: "anna", reason: "", at: now };
    answers["POST /v1/alerts/rack000001,slow000001/ack"] = {
      schema: "ringrift.alerts/1",
      alerts: [
        { ...rack, acknowledged },
        { ...slowGpu, acknowledged },
      ],
      timestamp: now,
    };
    const { stdout, code } = await run(
      "ack",
      "rack",
      "SLOW",
      "slow0",
      "--by",
      "anna",
      "--reason",
      "on my way",
    );
    expect(code).toBe(0);
    expect(asked.at(-1)?.body).toEqual({ by: "anna", reason: "on my way" });
    expect(stdout).toBe(
      "Acknowledged by anna until resolved or worse:\n  rack000001  cluster  20 nodes with rack=r12 are down\n  slow000001  gpu-2  GPU 2 is slow\nTo undo: ringrift ack --undo rack000001 slow000001\n",
    );
  });

  it("takes a node for all of its alerts", async () => {
    const answer = { schema: "ringrift.alerts/1", alerts: [slowGpu], timestamp: now };
    const ids = [rack, nodeDown, lostGpu, slowGpu, newFault]
      .filter(({ node }) => node === "gpu-2")
      .map(({ id }) => id);
    answers[`POST /v1/alerts/${ids.join(",")}/ack`] = answer;
    expect((await run("ack", "gpu-2")).code).toBe(0);
  });

  it("changes nothing when one id is unknown or fits several alerts", async () => {
    answers["GET /v1/alerts"] = {
      schema: "ringrift.alerts/1",
      alerts: [rack, alert("rack000002")],
      timestamp: now,
    };
    const unknown = await run("ack", "rack000001", "x");
    expect(unknown).toMatchObject({ code: 1, stderr: expect.stringContaining("ringrift alerts --all") });
    const several = await run("ack", "rack");
    expect(several).toMatchObject({ code: 1, stderr: expect.stringContaining("rack000001, rack000002") });
    expect(asked.every(({ call }) => call.startsWith("GET"))).toBe(true);
  });

  it("takes an acknowledgement back", async () => {
    answers["POST /v1/alerts/slow000001/unack"] = {
      schema: "ringrift.alerts/1",
      alerts: [{ ...slowGpu, acknowledged: null }],
      timestamp: now,
    };
    const { stdout } = await run("ack", "--undo", "slow");
    expect(stdout).toBe("Acknowledgement removed:\n  slow000001  gpu-2  GPU 2 is slow\n");
  });
});

describe("ringrift silence", () => {
  const silence = {
    id: "4fa1b2c3",
    node: "gpu-2",
    kind: "gpu_slowed",
    by: "anna",
    reason: "",
    at: now,
    until: now + 7200,
  };
  const silences = (alerts: number): SilenceList => ({
    schema: "ringrift.silences/1",
    silences: [{ ...silence, alerts }],
    timestamp: now,
  });

  it("silences the node and the kind of an alert, and says until when, how many, and how to end it", async () => {
    answers["POST /v1/silences"] = silences(1);
    const { stdout } = await run("silence", "slow", "--for", "2h", "--by", "anna");
    expect(asked.at(-1)?.body).toEqual({
      id: expect.stringMatching(/^[0-9a-f]{8}$/),
      node: "gpu-2",
      kind: "gpu_slowed",
      by: "anna",
      durationSeconds: 7200,
    });
    expect(stdout).toBe(
      "Silenced for 2 h, until 2027-01-15 10:00 UTC: gpu_slowed on gpu-2.\nMatches 1 open alert.\nTo expire it early: ringrift unsilence 4fa1b2c3\n",
    );
  });

  it("silences a whole node by its name, also while it has no alert", async () => {
    answers["POST /v1/silences"] = silences(0);
    for (const node of ["gpu-2", "gpu-7"]) {
      expect((await run("silence", node, "--for", "2h")).code).toBe(0);
      expect(asked.at(-1)?.body).toMatchObject({ node });
      expect(asked.at(-1)?.body).not.toHaveProperty("kind");
    }
  });

  it("silences what is given, and says so when that is nothing now", async () => {
    answers["POST /v1/silences"] = silences(0);
    const { stdout } = await run("silence", "--label", "rack=r12", "--node", "gpu-*", "--for", "1.5h");
    expect(asked.at(-1)?.body).toMatchObject({ node: "gpu-*", label: "rack=r12", durationSeconds: 5400 });
    expect(stdout).toContain("No open alerts match.");
  });

  it("needs an end, and to know what to silence", async () => {
    expect((await run("silence", "slow")).code).toBe(64);
    expect((await run("silence", "--for", "2h")).code).toBe(64);
    expect((await run("silence", "slow", "--node", "gpu-1", "--for", "2h")).code).toBe(64);
    expect((await run("silence", "slow", "--for", "long")).stderr).toContain("1h30m");
    expect(asked).toEqual([]);
  });

  it("is listed with what it silences now, and ended by the beginning of its id", async () => {
    answers["GET /v1/silences"] = silences(0);
    answers["DELETE /v1/silences/4fa1b2c3"] = silences(0);
    expect((await run("silences")).stdout).toMatch(/\n4fa1b2c3 +2 h +anna +none +gpu_slowed on gpu-2\n$/);
    expect((await run("unsilence", "4f")).stdout).toBe("Silence expired: gpu_slowed on gpu-2.\n");
  });
});

it.each([
  ["ack gpu-1", { call: "POST /v1/alerts/port000001/ack" }],
  ["ack gpu-1 gpu-2", { call: "POST /v1/alerts/port000001,port000002,rack000001/ack" }],
  ["silence rack000001 --for 1h", { body: { node: "gpu-1,gpu-2", kind: "port_down" } }],
])("%s during a shared incident covers no other nodes", async (command, request) => {
  const members = [1, 2].map((n) =>
    alert(`port00000${n}`, { node: `gpu-${n}`, kind: "port_down", explainedBy: rack.id }),
  );
  const alerts = [{ ...rack, kind: "shared_fault", subject: "port_down:mlx5_4@rack=r3" }, ...members];
  answers["GET /v1/alerts"] = { schema: "ringrift.alerts/1", alerts, timestamp: now };
  await run(...command.split(" "));
  expect(asked.at(-1)).toMatchObject(request);
});
