import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertRow, HistoryAnswer, ListedEvent, NodeList, PastJobList } from "@ringrift/protocol";
import type {
  AlertList,
  AuditList,
  DaemonList,
  EventList,
  NodeDetail,
  PipelineAnswer,
  ReceiverList,
  ServersAnswer,
  Usage,
} from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { startSink } from "../harness/alerts/sink.ts";
import { eventually, stateDirectory } from "../harness/backends/backend-cluster.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { ApiClient } from "../harness/cluster/api-client.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import {
  admin,
  callEtcd,
  canary,
  fixtureDirectory,
  fixturePlan,
  type Recording,
} from "../harness/releases/data-fixture.ts";
import { startEtcd } from "../harness/services/etcd.ts";

/** Asserts that today's response contains everything that the release had stored. Versions may differ in wording, and may add fields. */
type Comparison = (now: never, then: never) => void;

const pick = (from: object, ...keys: string[]): object =>
  Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key)));

/** Each expected item matches one of the actual items. */
function expectEach<Item>(
  now: readonly Item[],
  then: readonly Item[],
  idOf: (item: Item) => unknown,
  ...keys: string[]
): void {
  const found = then.map((expected) => now.find((item) => idOf(item) === idOf(expected)));
  expect(found).toMatchObject(then.map((item) => pick(item as object, ...keys)));
}

/** Stored errors are masked when they are read. */
function masked<Value>(value: Value): Value {
  const text = JSON.stringify(value).replaceAll(`ml:${canary}@`, "***@").replaceAll(`sig=${canary}`, "***");
  return JSON.parse(text) as Value;
}

const eventId = ({ emitter, start, number }: ListedEvent): string => `${emitter} ${start} ${number}`;
const alertId = ({ id }: AlertRow): string => id;
/** The first release also listed deliveries that preceded the alert. */
const isNotified = ({ told = [], since }: AlertRow): boolean =>
  told.some(({ state, at }) => state === "told" && at >= since);

function compareEvents(now: EventList, then: EventList): void {
  expectEach(now.events, masked(then.events), eventId, "seq", "time", "name", "data");
}

function compareAlerts(now: AlertList, then: AlertList): void {
  // Others depend on the recording machine's load, or on counts that early releases did not store.
  const fired = then.alerts.filter(({ kind }) => kind === "gpu_lost" || kind === "node_down");
  expectEach(
    now.alerts,
    fired,
    alertId,
    "node",
    "kind",
    "state",
    "resolution",
    "resolutionReason",
    "acknowledged",
  );
  expect(fired.filter(({ state }) => state === "firing")).toHaveLength(2);
  const notified = then.alerts.filter(isNotified).map(alertId);
  const stillOpen = now.alerts.filter(({ id, state }) => state === "firing" && notified.includes(id));
  expect(stillOpen.filter((alert) => !isNotified(alert))).toEqual([]);
}

function compareHistory(now: HistoryAnswer, then: HistoryAnswer): void {
  expect(then.series.flatMap(({ values }) => values).some((value) => value !== null)).toBe(true);
  expectEach(now.series, then.series, ({ name }) => name, "values");
}

function compareUsage(now: Usage, then: Usage): void {
  // Nothing runs after the restart, so these hours are final.
  const used = ({ rows }: Usage): object[] =>
    rows.flatMap(({ name, hours }) => (hours.inUse > 0 ? { name, inUse: hours.inUse } : []));
  expect(used(then)).not.toEqual([]);
  expect(used(now)).toEqual(used(then));
  expect(now.total?.hours.unavailable).toBeGreaterThanOrEqual(then.total?.hours.unavailable ?? Number.NaN);
}

function compareJobs(now: PastJobList, then: PastJobList): void {
  expect(then.jobs).toHaveLength(2);
  // Verdicts are not compared, because each version derives them again from the events.
  const keys = ["kind", "id", "name", "user", "nodes", "gpus", "failed", "step", "loss", "checkpoint"];
  expect(now.jobs).toMatchObject(
    then.jobs.map(({ diagnosis, ...job }) => ({
      ...pick(job, ...keys),
      ...(diagnosis && { diagnosis: pick(diagnosis, "node") }),
    })),
  );
  expect(now.jobs[1]?.why).toContain("OSError: cannot read https://***@data.example.org");
}

/** By the last part of the path. */
const comparisons: Readonly<Record<string, Comparison>> = {
  alerts: compareAlerts,
  audit: (now: AuditList, then: AuditList) =>
    expect(now).toMatchObject({ entries: expect.arrayContaining([...then.entries]), warnings: [] }),
  automation: (now: object, then: object) => expect(now).toMatchObject(pick(then, "pause")),
  daemons: (now: DaemonList, then: DaemonList) =>
    expectEach(now.daemons, then.daemons, ({ name }) => name, "state", "restarts"),
  events: compareEvents,
  history: compareHistory,
  nodes: (now: NodeList, then: NodeList) =>
    expectEach(now.nodes, then.nodes, ({ id }) => id, "role", "retired"),
  "past-jobs": compareJobs,
  pipeline: (now: PipelineAnswer, then: PipelineAnswer) => {
    const stagesOf = ({ stages }: PipelineAnswer): object[] =>
      stages.map(({ node, stage, step, failure }) => ({
        node,
        stage,
        ...(step && { step: step.value }),
        ...(failure && { failure: failure.text }),
      }));
    expect(stagesOf(now)).toMatchObject(masked(stagesOf(then)));
  },
  receivers: (now: ReceiverList, then: ReceiverList) =>
    expectEach(
      now.receivers,
      then.receivers,
      ({ name }) => name,
      "type",
      "target",
      "severity",
      "remindSeconds",
    ),
  servers: (now: ServersAnswer, then: ServersAnswer) =>
    expectEach(now.servers, then.servers, ({ name }) => name, "voter", "url", "isListed"),
  silences: (now: object, then: object) => expect(now).toMatchObject(pick(then, "silences")),
  tokens: (now: object, then: object) => expect(now).toMatchObject(pick(then, "tokens")),
  usage: compareUsage,
  validations: (now: object, then: object) => expect(now).toMatchObject(pick(then, "validations")),
};

async function get<Body>(member: Member, path: string): Promise<Body> {
  const response = await admin(member).call(`GET ${path}`);
  const text = await response.text();
  expect(response.status, text).toBe(200);
  expect(text).not.toContain(canary);
  return JSON.parse(text) as Body;
}

/** Its kernel log is empty and its last GPU is gone, so only the agent's files know of the Xid and of that GPU. */
function changedHost(name: string, root: string): TrainingHost {
  const host = new TrainingHost(root, { name, gpus: 7, processes: 0 });
  host.endJobs();
  host.list([5], false);
  return host;
}

/** The processes continue just after the recording, so that nothing in it has expired whenever the test runs. */
function clockAfter({ stoppedAtMs }: Recording, laterMs: number): Record<string, string> {
  return {
    NODE_OPTIONS: `--import=${new URL("../harness/releases/shifted-clock.ts", import.meta.url)}`,
    CLOCK_SHIFT_MS: String(stoppedAtMs + laterMs - Date.now()),
  };
}

it.each(readdirSync(fixtureDirectory))("the data in %s opens whole", async (archive) => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-stored-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync("tar", ["-xzf", join(fixtureDirectory, archive), "-C", directory]);
  const recording = JSON.parse(readFileSync(join(directory, "recording.json"), "utf8")) as Recording;
  const recorded = <Body>(id: string, path: string): Body => recording.responses[id]?.[path] as Body;

  // Its port also locks those of the members against another test run.
  const receiver = await waitFor("the recorded ports", () => startSink(recording.receiverPort));
  onTestFinished(receiver.close);
  const etcd = recording.topology === "etcd" ? await startEtcd(1) : null;
  onTestFinished(() => etcd?.stop());
  if (etcd !== null) for (const entry of recording.etcdKeys) await callEtcd(etcd, "put", entry);
  const { servers, agents, stop } = await startCluster({
    ...fixturePlan(directory, recording, etcd, clockAfter(recording, 10_000)),
    agents: 1,
    hostOf: changedHost,
  });
  const [server, agent] = [servers[0], agents[0]] as [Member, Member];
  onTestFinished(async () => {
    // Only this stops its daemons.
    await agent.program.kill("SIGTERM");
    await stop();
  });
  await agreedLeader([...servers, agent], servers);

  await eventually(async () => {
    const { node } = await get<NodeDetail>(agent, `/v1/nodes/${agent.id}`);
    const reasonOf = (name: string): string =>
      JSON.stringify(node.checks.find(({ check }) => check === name));
    expect(reasonOf("xid"), "kernel-log.json").toContain("Xid 79");
    expect(reasonOf("gpu"), "parts.json").toContain("0000:17:00.0");
  });
  for (const member of [...servers, agent])
    for (const [path, then] of Object.entries(recording.responses[member.id] ?? {})) {
      const compare = comparisons[new URL(path, member.url).pathname.slice("/v1/".length)] as Comparison;
      await eventually(async () => compare(await get(member, path), then as never)).catch((cause: Error) => {
        throw Object.assign(cause, { message: `${path} on ${member.id}: ${cause.message}` });
      });
    }

  const { events } = recorded<EventList>(agent.id, "/v1/events?limit=1000");
  const sent = new Set(recorded<EventList>(server.id, "/v1/events?limit=1000").events.map(eventId));
  const unsent = events.map(eventId).filter((id) => !sent.has(id));
  expect(unsent).not.toEqual([]);
  await expect
    .poll(async () => (await get<EventList>(server, "/v1/events?limit=1000")).events.map(eventId))
    .toEqual(expect.arrayContaining(unsent));
  if (recording.namedToken !== undefined)
    expect(await new ApiClient(server.url, recording.namedToken).status("GET /v1/audit")).toBe(200);

  // The receiver has kept its address, and gets nothing that it already had.
  await eventually(async () =>
    expect(await admin(server).status("POST /v1/receivers/on-call/test", {})).toBe(200),
  );
  expect(receiver.calls).not.toEqual([]);
  const notified = recorded<AlertList>(server.id, "/v1/alerts").alerts.filter(isNotified).map(alertId);
  const repeated = receiver.calls.filter(({ text }) => {
    const { reason, alerts } = (JSON.parse(text) as { data: { reason: string; alerts: AlertRow[] } }).data;
    return reason === "new" && alerts.some(({ id }) => notified.includes(id));
  });
  expect(repeated).toEqual([]);
  for (const member of [...servers, agent]) expect(member.program.output()).not.toContain('"level":"error"');

  // Without the saved view, resolved alerts are read from their events. Two days later, minutes have become hourly averages.
  await Promise.all([...servers, agent].map(({ program }) => program.kill("SIGTERM")));
  for (const member of servers) rmSync(join(stateDirectory(member), "cluster.json"));
  for (const member of servers) member.start(clockAfter(recording, 2 * 86_400_000));
  const { alerts } = recorded<AlertList>(server.id, "/v1/alerts?since=0");
  const resolved = alerts.filter(({ kind, state }) => kind === "gpu_lost" && state === "resolved");
  expect(resolved).toHaveLength(2);
  await eventually(async () => {
    const now = await get<AlertList>(server, "/v1/alerts?since=0");
    expectEach(now.alerts, resolved, alertId, "node", "state", "resolution", "resolutionReason");
  });
  const monthAgo = Math.floor(recording.stoppedAtMs / 1000) - 25 * 86_400;
  await eventually(async () => {
    const path = `/v1/history?node=${agent.id}&series=gpuPower&from=${monthAgo}`;
    const { series } = await get<HistoryAnswer>(server, path);
    expect(series[0]?.values.some((value) => value !== null)).toBe(true);
  });
  expect(globSync("data/**/*.bad", { cwd: directory })).toEqual([]);
});
