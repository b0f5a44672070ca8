import type { LogFinding } from "@ringrift/protocol/internal";
import type { Suspect } from "./suspect.ts";

const kinds = ["node", "peer", "task", "rank"] as const;
const address = /^\d{1,3}(?:\.\d{1,3}){3}$/;

/** FNV-1a of the host name without its domain. */
function hostHash(name: string): number {
  const [short = ""] = name.toLowerCase().split(".");
  return [...short].reduce(
    (hash, character) => Math.imul(hash ^ character.charCodeAt(0), 16777619) >>> 0,
    2166136261,
  );
}

/** A host name is the job's own text, so it leaves the node as a hash: negative, to tell it from an IPv4 address. */
export function suspectNumbers({ kind, names }: Suspect): Record<string, number> {
  const toNumber = (name: string): number => {
    if (kind === "task" || kind === "rank") return Number(name);
    return address.test(name)
      ? name.split(".").reduce((sum, part) => sum * 256 + Number(part), 0)
      : -1 - hostHash(name);
  };
  return Object.fromEntries(names.map((name, index) => [`${kind}${index}`, toNumber(name)]));
}

/** Reverses {@link suspectNumbers}. A host is named only if it is one of the given nodes. */
export function reportedSuspect(
  { numbers = {} }: LogFinding,
  nodeIds: readonly string[],
): Suspect | undefined {
  const kind = kinds.find((each) => `${each}0` in numbers);
  if (kind === undefined) return undefined;
  const toName = (value: number): string => {
    if (kind === "task" || kind === "rank") return String(value);
    if (value >= 0) return [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join(".");
    const [node, ...others] = nodeIds.filter((id) => hostHash(id) === -1 - value);
    return node !== undefined && others.length === 0 ? node : "(`ringrift diagnose` shows its name)";
  };
  const values = Object.entries(numbers).filter(([name]) => name.slice(0, -1) === kind);
  return { kind, names: [...new Set(values.map(([, value]) => toName(value)))] };
}
