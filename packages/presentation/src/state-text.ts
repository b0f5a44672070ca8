// core: pure
import type { StateTone } from "@ringrift/protocol/internal";

const tones: Readonly<Record<string, StateTone>> = {
  ok: "ok",
  healthy: "ok",
  alive: "ok",
  running: "ok",
  completed: "ok",
  warning: "warning",
  degraded: "warning",
  suspect: "warning",
  starting: "warning",
  restarting: "warning",
  paused: "warning",
  critical: "critical",
  unhealthy: "critical",
  evicted: "critical",
  offline: "critical",
  provider_down: "critical",
  down: "critical",
  failed: "critical",
  stuck: "critical",
  start_refused: "critical",
};

/** The tone of a node, connection, daemon, check or cluster state. */
export function stateTone(state: string): StateTone {
  return tones[state.toLowerCase()] ?? "unknown";
}

/** The display name of a state. `evicted` is only a health state: no job or pod was evicted. */
export function stateText(state: string): string {
  return state === "evicted" ? "unhealthy" : state.replaceAll("_", " ");
}

/** A shape for each tone, for color-blind users. */
export const signs: Readonly<Record<StateTone, string>> = {
  ok: "●",
  warning: "▲",
  critical: "■",
  unknown: "○",
};
