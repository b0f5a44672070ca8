// core: pure
import type { CheckReport } from "@ringrift/protocol";
import { maxChecksPerReport } from "@ringrift/protocol/internal";

type Details = CheckReport["details"];

/** Stores once what the details of similar nodes have in common, such as mount points and adapter models. */
export class SharedDetails {
  /** By check, from any node. */
  readonly #latest = new Map<string, Details>();

  /** Replaces parts of newly parsed details, in place, with equal parts that are already in memory. */
  share(check: string, details: Details): Details {
    const latest = this.#latest.get(check);
    if (latest === undefined && this.#latest.size >= maxChecksPerReport) this.#latest.clear();
    if (latest === undefined || !shareParts(latest, details)) this.#latest.set(check, details);
    return details;
  }
}

/** @returns Whether both are equal, including the order of their keys. */
function shareParts(known: unknown, next: unknown): boolean {
  if (Object.is(known, next)) return true;
  if (!isObject(known) || !isObject(next) || Array.isArray(known) !== Array.isArray(next)) return false;
  const [knownKeys, keys] = [Object.keys(known), Object.keys(next)];
  let isEqual = knownKeys.length === keys.length;
  for (const [index, key] of keys.entries()) {
    if (key === knownKeys[index] && shareParts(known[key], next[key])) next[key] = known[key];
    else isEqual = false;
  }
  return isEqual;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
