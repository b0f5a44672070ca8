// core: pure
import { matchesGlob } from "@ringrift/protocol/internal";

/** True when one of the labels, written as `rack=r12`, fits the pattern. */
export function fitsLabel(pattern: string, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(labels).some(([name, value]) => matchesGlob(pattern, `${name}=${value}`));
}
