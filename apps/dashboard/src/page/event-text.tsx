import { occurrenceText } from "@ringrift/presentation/internal";
import type { EventOccurrence, ListedEvent } from "@ringrift/protocol";
import { decodeResolution, type StateTone, type ValidationResult } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "./address.ts";
import { fleet } from "./live.ts";
import { outcomeTones } from "./sign.tsx";
import { timeText } from "./words.ts";

const bad: ReadonlySet<string> = new Set([
  "NODE_DOWN",
  "UNEXPECTED_REBOOT",
  "QUORUM_LOST",
  "LEADER_LOST",
  "DAEMON_FAILED",
  "PIPELINE_PAUSED",
]);
const good: ReadonlySet<string> = new Set([
  "NODE_UP",
  "NODE_RECOVERED",
  "NODE_UNDRAINED",
  "RECOVERY_FINISHED",
  "QUORUM_RESTORED",
  "PIPELINE_RESUMED",
]);

export function eventTone({ name, data }: ListedEvent): StateTone {
  if (name === "ALERT_FIRING") return data.severity === "critical" ? "critical" : "warning";
  if (name === "ALERT_RESOLVED")
    return decodeResolution(data.reason as string | undefined).resolution === "removed" ? "unknown" : "ok";
  if (name === "VALIDATION_FINISHED")
    return outcomeTones[(data.result as ValidationResult | null)?.outcome ?? "could_not_test"];
  return bad.has(name) ? "critical" : good.has(name) ? "ok" : "unknown";
}

export function eventNode({ data }: ListedEvent): string | null {
  const name = data.nodeId ?? data.leaderId;
  return typeof name === "string" ? name : null;
}

/** The server checks each event that it records, so its data fits its name; a newer version may know more names. */
export function eventText({ name, data, cause }: ListedEvent): string {
  try {
    const text =
      occurrenceText({ name, data } as unknown as EventOccurrence, timeText, cause) ?? JSON.stringify(data);
    // The sign and the links say the rest.
    return text.replace(/^(critical|warning): | \(alert \S+\)/g, "");
  } catch {
    return JSON.stringify(data);
  }
}

export function EventNode({ event }: { event: ListedEvent }): JSX.Element | null {
  const node = eventNode(event);
  if (node === null) return null;
  // Servers are on no page of nodes.
  return fleet.has(node) ? <a href={nodeLink(node)}>{node}</a> : <b>{node}</b>;
}
