import { after } from "@ringrift/health-server/test-kit";
import { NotifyingCluster, nodeId } from "./notifying-cluster.ts";
import { type Notification, RecordingReceivers } from "./recording-receivers.ts";

/** The notifications of one fault, during which the leader was killed. */
export interface KilledMessages {
  /** In seconds after the fault began. */
  readonly killedAt: number;
  /** Whether a notification was in flight at that moment. */
  readonly wasSending: boolean;
  readonly notifications: readonly Notification[];
  /** The number of PagerDuty incidents, and whether all were resolved. */
  readonly incidents: number;
  readonly isClosed: boolean;
}

/** A critical fault fires after this time. */
const delaySeconds = 10;
const faultSeconds = 20;
/** The resolved notification follows 2 minutes after the fault has cleared. */
const resolvedSeconds = faultSeconds + 120;

/** Kills the leader of 3 servers around a fault's firing or resolved notification, in virtual time. `random` returns 0 to 1. */
export async function killDuringMessages(
  random: () => number,
  maxLatencySeconds: number = 0.2,
): Promise<KilledMessages> {
  const receivers = new RecordingReceivers(() => random() * maxLatencySeconds, nodeId);
  const cluster = await NotifyingCluster.start(["a", "b", "c"], receivers);
  const killedAt = (random() < 0.5 ? resolvedSeconds : delaySeconds) + random() * 3;
  let wasSending = false;
  after(killedAt, () => {
    wasSending = receivers.requestsInFlight > 0;
    cluster.kill("a");
    after(0.5 + random() * 2, () => cluster.mesh.elect("b"));
  });
  try {
    for (const [hasFault, quietSeconds] of [
      [true, delaySeconds],
      [false, resolvedSeconds - faultSeconds],
    ] as const) {
      cluster.report(hasFault);
      await cluster.clock.run(1);
      await cluster.skip(quietSeconds - 2, 20);
      await cluster.clock.run(faultSeconds - delaySeconds + 1);
    }
  } finally {
    await cluster.stop();
  }
  const { notifications, incidents, openIncidents } = receivers;
  return {
    killedAt,
    wasSending,
    notifications,
    incidents: incidents.length,
    isClosed: openIncidents.size === 0,
  };
}
