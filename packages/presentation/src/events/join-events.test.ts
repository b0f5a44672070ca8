import { expect, it } from "vitest";
import { joinEvents } from "./join-events.ts";

const event = (time: number, name: string, data: Readonly<Record<string, unknown>>) => ({ time, name, data });
const ofDaemon = (time: number, name: string, reason: string, daemon = "sync") =>
  event(time, name, { nodeId: "a", daemon, reason });
const alert = (time: number, nodeId: string, summary: string) =>
  event(time, "ALERT_FIRING", {
    nodeId,
    summary,
    kind: "gpu_lost",
    subject: "node",
    action: "",
    severity: "critical",
  });

it("a crash loop is one event with the daemon's current state", () => {
  const crashes = [0, 1, 2].flatMap((time) => [
    ofDaemon(time, "DAEMON_STARTED", "pid 1"),
    ofDaemon(time, "DAEMON_FAILED", "exited with code 3"),
    ofDaemon(time, "COORDINATOR_UNHEALTHY", "backoff: exited with code 3"),
  ]);
  const other = ofDaemon(1, "DAEMON_STARTED", "pid 9", "worker");
  expect(joinEvents([...crashes.slice(0, 4), other, ...crashes.slice(4)])).toMatchObject([
    other,
    { name: "DAEMON_FAILED", data: { reason: "exited with code 3 (3 crashes)" } },
  ]);
});

it("A daemon that was restarted, or crashed once, keeps each of its events", () => {
  const events = ["DAEMON_FAILED", "DAEMON_STARTED", "COORDINATOR_HEALTHY"].map((name) =>
    ofDaemon(0, name, ""),
  );
  expect(joinEvents(events)).toEqual(events);
  const daysApart = [0, 90_000, 180_000].map((time) => ofDaemon(time, "DAEMON_FAILED", ""));
  expect(joinEvents(daysApart)).toEqual(daysApart);
});

it("One error of several GPUs of a node is one event, and each of one GPU stays", () => {
  const error = (gpu: number, xid = 79, nodeId = "a") =>
    event(gpu, "GPU_ERROR", {
      nodeId,
      gpu: `0000:1${gpu}:00.0`,
      xid,
      reason: `0000:1${gpu}:00.0: Xid ${xid}, the GPU fell off the bus, process python3 (pid ${gpu}): lost`,
    });
  const alone = [error(0, 13), error(0, 13), error(1, 79, "b")];
  expect(joinEvents([error(1), error(2), error(3), ...alone])).toMatchObject([
    { data: { nodeId: "a", reason: "3 GPUs: Xid 79, the GPU fell off the bus" } },
    ...alone,
  ]);
});

it("GPUs that are lost without an Xid are also one event", () => {
  const lost = [0, 1, 2].map((gpu) =>
    event(gpu, "GPU_ERROR", { nodeId: "a", gpu: `0000:1${gpu}:00.0`, reason: `GPU ${gpu} is lost` }),
  );
  expect(joinEvents(lost)).toMatchObject([{ data: { reason: "GPU 2 is lost, and 2 more" } }]);
});

it("The same alert a few minutes later is another event", () => {
  const events = [alert(0, "a", "GPU 1 is lost"), alert(90, "b", "GPU 1 is lost")];
  expect(joinEvents(events)).toEqual(events);
});

it("The same alert of several nodes is one event, another alert one of its own", () => {
  const lost = "GPU 1 fell off the bus (Xid 79)";
  const events = [
    alert(0, "a", lost),
    alert(1, "b", "The driver failed"),
    alert(2, "c", lost.replace("1", "2")),
  ];
  expect(joinEvents(events).map(({ data }) => [data.nodeId, data.summary])).toEqual([
    ["b", "The driver failed"],
    ["2 nodes", "GPU lost (Xid 79)"],
  ]);
});

it("Acknowledgements are one event if their alerts have the same cause", () => {
  const alerts = [
    alert(0, "a", "GPU 1 (Xid 79)"),
    alert(0, "b", "GPU 2 (Xid 79)"),
    alert(0, "c", "GPU 3"),
  ].map((each) => ({ ...each, data: { ...each.data, alertId: each.data.nodeId } as typeof each.data }));
  const acknowledgements = alerts.map(({ data: { alertId, nodeId, summary } }) =>
    event(5, "ALERT_ACKNOWLEDGED", { alertId, nodeId, summary, by: "ada", reason: "" }),
  );
  const joined = joinEvents([...alerts, ...acknowledgements]).slice(2);
  expect(joined.map(({ data }) => data.summary)).toEqual(["GPU lost (Xid 79)", "GPU 3"]);
  expect(joinEvents(acknowledgements)).toEqual(acknowledgements);
});
