import type { StartCause } from "@ringrift/probes-gpu/internal";
import { remedyText } from "@ringrift/protocol/internal";
import type { LoggedFault } from "./kernel-memory.ts";

/** A start cause as the fields of a saved fault. */
export function savedCause({ summary, remedy }: StartCause): Pick<LoggedFault, "summary" | "advice"> {
  return { summary, advice: remedyText(remedy) };
}
