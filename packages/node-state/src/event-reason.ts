// core: pure
import { clip, maxReasonLength } from "@ringrift/protocol/internal";

/** Truncates a reason, because an event with an overlong one would be rejected. */
export function eventReason(text: string): string {
  return clip(text, maxReasonLength);
}
