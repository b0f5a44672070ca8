import type { EventOccurrence } from "@ringrift/protocol";
import { checkEventData, errorText } from "@ringrift/protocol/internal";
import type { DaemonManagerOptions, LogLevel } from "../manager-options.ts";
import type { DaemonEventName } from "./runner-host.ts";

const eventLevels: Readonly<Record<DaemonEventName, LogLevel>> = {
  DAEMON_STARTED: "info",
  DAEMON_STOPPED: "info",
  DAEMON_FAILED: "warn",
  DAEMON_DEGRADED: "error",
  COORDINATOR_HEALTHY: "info",
  COORDINATOR_UNHEALTHY: "warn",
};

/** Writes an event to the log and gives it, without the daemon's last line, to the listener. A listener that throws must not stop the supervision. */
export function emitEvent(
  { nodeId, onEvent, log }: Pick<DaemonManagerOptions, "nodeId" | "onEvent" | "log">,
  name: DaemonEventName,
  daemon: string,
  reason: string,
  lastLine: string,
): void {
  const occurrence: EventOccurrence = { name, data: { nodeId, daemon, reason } };
  try {
    const output = lastLine === "" ? "" : `; last output: ${lastLine}`;
    log(eventLevels[name], `${name} ${daemon}: ${reason}${output}`, { daemon });
    checkEventData(occurrence);
    onEvent(occurrence);
  } catch (error) {
    log("error", `Event listener for ${name} failed: ${errorText(error)}`, { daemon });
  }
}
