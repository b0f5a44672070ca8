// core: pure
import type { NodeRank } from "@ringrift/protocol";

/**
 * What a thread does, by the kernel's letter for it and the function in which it waits; null where
 * that is hidden from the agent.
 */
export function threadWork(letter: string, place: string): NonNullable<NodeRank["thread"]> | null {
  if (letter === "R") return "running";
  if (place === "" || place === "0") return null;
  if (place.includes("nanosleep")) return "sleeping";
  return /pipe|read|recv|wait_data|poll|select/.test(place) ? "reading" : "waiting";
}
