import { eventLabel } from "@ringrift/presentation/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import { eventSchemas, toCloudEvent } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { eventLine } from "./event-line.ts";

function line(name: string, data: Readonly<Record<string, unknown>>): string {
  const event = { emitter: "coord-1", start: 1, number: 1, time: 1_800_000_000.5, epoch: null, name, data };
  return eventLine(toCloudEvent(event)).replace(/ {2,}/g, " | ");
}

const alert = {
  alertId: "eg7xkga68w",
  nodeId: "gpu-6",
  kind: "gpu_lost",
  subject: "gpu:1",
  severity: "critical",
  summary: "GPU 5 fell off the bus",
  action: "Drain the node.",
  durationSeconds: 2940,
  returns: 0,
};

const drained = { nodeId: "gpu-6", scheduler: "slurm", reason: "" };

it.each<[EventOccurrence["name"], Readonly<Record<string, unknown>>, string]>([
  ["NODE_DOWN", { nodeId: "gpu-6", reason: "no heartbeat" }, "gpu-6 | no heartbeat"],
  [
    "NODE_RECOVERED",
    { nodeId: "gpu-6", reason: "Recovered after 12 min.", durationSeconds: 720 },
    "gpu-6 | recovered after 12 min",
  ],
  ["NODE_DRAINED", { ...drained, reason: "new fans" }, "gpu-6 | was drained in Slurm: new fans"],
  [
    "NODE_DRAINED",
    { ...drained, reason: "ringrift-manual-repair new fans" },
    "gpu-6 | was drained in Slurm for a manual repair: new fans",
  ],
  ["NODE_UNDRAINED", drained, "gpu-6 | returned to service in Slurm"],
  [
    "NODE_EMPTY",
    { ...drained, action: "Reboot the node." },
    "gpu-6 | is drained and has no running jobs. Reboot the node.",
  ],
  [
    "RECOVERY_ADVISED",
    { nodeId: "gpu-6", reason: "GPU 5 is lost. Drain the node.", command: "ringrift drain gpu-6" },
    "gpu-6 | GPU 5 is lost. Drain the node. To drain it: ringrift drain gpu-6",
  ],
  [
    "RECOVERY_STARTED",
    { ...drained, reason: "GPU 5 is lost", alertId: "eg7xkga68w" },
    "gpu-6 | was drained in Slurm by RingRift Health (alert eg7xkga68w): GPU 5 is lost",
  ],
  [
    "RECOVERY_FINISHED",
    { ...drained, alertId: "eg7xkga68w", durationSeconds: 720 },
    "gpu-6 | returned to service in Slurm after 12 min",
  ],
  [
    "PIPELINE_PAUSED",
    { reasons: ["nodes_offline:83%", "critical_circuit_open:training"] },
    "cluster | training gate closed: 83% of nodes are unhealthy or offline, training failed several times in a row",
  ],
  ["ALERT_FIRING", alert, "gpu-6 | critical: GPU 5 fell off the bus (alert eg7xkga68w)"],
  [
    "ALERT_RESOLVED",
    { ...alert, nodeId: undefined, reason: "The node was retired." },
    "cluster | removed: GPU 5 fell off the bus (alert eg7xkga68w), lasted 49 min. The node was retired.",
  ],
  [
    "GPU_ERROR",
    { nodeId: "gpu-6", gpu: "0000:65:00.0", reason: "GPU 5 (0000:65:00.0) is lost", action: "" },
    "gpu-6 | GPU 5 (0000:65:00.0) is lost",
  ],
  ["LEADER_ELECTED", { leaderId: "coord-2", term: 4 }, "coord-2 | elected leader in term 4"],
  ["QUORUM_LOST", { have: 1, need: 2 }, "cluster | servers connected: 1 (2 required)"],
])("says of %s which node it is about, and what happened", (name, data, text) => {
  expect(eventSchemas[name].safeParse(data).error).toBeUndefined();
  expect(line(name, data)).toBe(`2027-01-15T08:00:00Z | ${eventLabel(name)} | ${text}`);
});

it("shows the data of an event that only newer versions know", () => {
  expect(line("NODE_MOVED", { nodeId: "gpu-6", rack: "r13", floors: [1, 2] })).toBe(
    "2027-01-15T08:00:00Z | Node moved | gpu-6 | rack=r13 floors=[1,2]",
  );
});
