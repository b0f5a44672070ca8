import { NotifyingCluster } from "./notifying-cluster.ts";
import { type Notification, RecordingReceivers } from "./recording-receivers.ts";

const runSeconds = 10;

/** The notifications for a check that alternates between 3 failures and 3 passes, in virtual time. */
export async function flappingNotifications(runs: number): Promise<readonly Notification[]> {
  const receivers = new RecordingReceivers();
  const cluster = await NotifyingCluster.start(["a"], receivers);
  try {
    for (let run = 0; run < runs; run += 1) {
      cluster.report(run % 6 < 3);
      await cluster.skip(runSeconds, 5);
    }
  } finally {
    await cluster.stop();
  }
  return receivers.notifications;
}
