import type { Silence } from "@ringrift/protocol";

/** Most characters of the nodes that one silence names: servers write them into an event. */
export const maxSilencedLength = 700;
const mostNamed = 3;

/** The nodes that a silence names, such as `gpu-1,gpu-2`; each may have a `*`. */
export function silencedNodes(node: string): readonly string[] {
  return node
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}

/** What a silence is about, for people: `gpu_slowed on gpu-*`. */
export function silenceText({ node, kind, label }: Pick<Silence, "node" | "kind" | "label">): string {
  return `${kind ?? "all alerts"} on ${nodesText(node)}${label === undefined ? "" : ` with the label ${label}`}`;
}

function nodesText(node = "*"): string {
  if (node === "*") return "all nodes";
  const names = silencedNodes(node);
  const more = names.length - mostNamed;
  return more <= 1 ? names.join(", ") : `${names.slice(0, mostNamed).join(", ")} and ${more} more`;
}

/** The mark is stored as part of the ID. */
export const drainSilencePrefix = "dr";
const drainSilenceId = new RegExp(`^${drainSilencePrefix}[\\da-f]{8}$`);

/** Whether the silence ends for each node when that node is undrained. */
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
