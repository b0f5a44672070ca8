import type { Silence } from "@ringrift/protocol";

/** The maximum length of a silence's node list, which servers copy into an event. */
export const maxSilencedLength = 700;
const maxNamed = 3;

/** Splits a silence's node list, such as `gpu-1,gpu-2`. Each entry may contain `*`. */
export function silencedNodes(node: string): readonly string[] {
  return node
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}

/** Describes a silence's matchers: `gpu_slowed on gpu-*`. */
export function silenceText({ node, kind, label }: Pick<Silence, "node" | "kind" | "label">): string {
  return `${kind ?? "all alerts"} on ${nodesText(node)}${label === undefined ? "" : ` with the label ${label}`}`;
}

function nodesText(node = "*"): string {
  if (node === "*") return "all nodes";
  const names = silencedNodes(node);
  const more = names.length - maxNamed;
  return more <= 1 ? names.join(", ") : `${names.slice(0, maxNamed).join(", ")} and ${more} more`;
}

/** The mark is stored as part of the ID. */
export const drainSilencePrefix = "dr";
const drainSilenceId = new RegExp(`^${drainSilencePrefix}[\\da-f]{8}$`);

/** Whether the silence expires for each node when that node is undrained. */
export function isDrainSilence({ id }: Pick<Silence, "id">): boolean {
  return drainSilenceId.test(id);
}

/** Allows for rounding, and for the clock of the server that created the silence. */
const startToleranceSeconds = 5;

export function isScheduled({ at }: Pick<Silence, "at">, now: number): boolean {
  return at > now + startToleranceSeconds;
}

/** As {@link silenceText}, with the start of a scheduled silence. For events and audit entries. */
export function recordedSilenceText(silence: Silence, now: number): string {
  const start = `${new Date(silence.at * 1000).toJSON()?.slice(0, 16)}Z`;
  return `${silenceText(silence)}${isScheduled(silence, now) ? `, scheduled from ${start}` : ""}`;
}
