// core: pure

import { fieldsOf } from "@ringrift/probe-kit/internal";
import type { Space } from "../host/checked-mount.ts";

/** What the file system of other hosts answered. */
export type NetworkAnswer =
  | { readonly kind: "space"; readonly space: Space }
  /** It has not answered since then, in so many looks running. */
  | { readonly kind: "hung"; readonly seconds: number; readonly looks: number }
  /** Not asked, since others of the same server hang. */
  | { readonly kind: "notAsked" }
  /** Every access fails so. */
  | { readonly kind: "fails"; readonly reason: string }
  /** The agent may not look, or did not understand. */
  | { readonly kind: "unread"; readonly reason: string }
  /** Another mount hides it, or it has just been unmounted. */
  | { readonly kind: "hidden" };

/** For `stat -f`: size in blocks, what programs without root rights may use, size of a block, inodes, free ones. */
export const spaceFormat = "%b %a %S %c %d";

/** Reads what `stat -f --format` with {@link spaceFormat} printed; null for anything else. */
export function parseSpace(text: string): Space | null {
  const fields = fieldsOf(text);
  if (fields.length !== 5 || !fields.every((field) => /^-?\d+$/.test(field))) return null;
  const [blocks = 0, available = 0, size = 0, inodes = 0, free = 0] = fields.map(Number);
  return {
    totalBytes: blocks * size,
    // Less than nothing is left where root has taken of what is kept for it.
    availableBytes: Math.max(0, available * size),
    // Ceph knows no number of files that may still come, and says -1, which some print without its sign.
    inodes: inodes > 0 && free >= 0 && free <= inodes ? { total: inodes, free } : null,
  };
}

const hidden = /no such file|not a directory/i;
const refused = /permission denied|not permitted|required key|key has/i;
const broken =
  /stale|not connected|abort|shutdown|host is down|timed out|no route|unreachable|refused|reset by|input\/output|remote i\/o|i\/o error|no such device|severed/i;

/**
 * What an error of `stat` says of the mount.
 * @param hasAnswered Whether it answered this agent before: then a refusal is new, and not a matter of the agent's rights.
 */
export function answerOfError(text: string, hasAnswered: boolean): NetworkAnswer {
  const reason =
    text
      .trim()
      .split(": ")
      .at(-1)
      ?.replace(/ \(os error \d+\)$/, "") ?? "";
  if (hidden.test(reason)) return { kind: "hidden" };
  const isDown = broken.test(reason) || (hasAnswered && refused.test(reason));
  return { kind: isDown ? "fails" : "unread", reason };
}
