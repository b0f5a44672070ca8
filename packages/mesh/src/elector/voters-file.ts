import { join } from "node:path";
import { changeVoters, type UsedVoters, type VotersRefusal } from "../core/voters-change.ts";
import { MeshError } from "../mesh-error.ts";
import { openBroughtValue } from "./brought-value.ts";
import { type OnDamage, openChecksumFile } from "./checksum-file.ts";

/** The file with the list of voters that a server uses. */
export interface VotersFile {
  /** A leader is known with this list. @throws when the disk refuses */
  noteInForce(): void;
}

/**
 * Takes the list into use.
 *
 * @throws MeshError `VOTERS_CHANGED` when it differs too much from the one used last, or that one never had a leader;
 *   other errors when the disk refuses
 */
export function openVotersFile(dataDir: string, voters: readonly string[], onDamage: OnDamage): VotersFile {
  // The same file under every voter id: with a new id this is still the server that used the old list.
  const file = openChecksumFile(join(dataDir, "voters.json"), asUsed, onDamage);
  const before = file.read();
  const now = changeVoters(before, voters);
  if (typeof now === "string") throw refusal(now, before?.voters ?? [], voters, file.path);
  const [alone, ...others] = before?.voters ?? [];
  if (alone !== undefined && others.length === 0 && now !== before)
    openBroughtValue(dataDir, onDamage).keep(alone);
  // Also where it is the same: this shows whether the disk takes a file.
  file.write({ format: 1, ...now });
  let { inForce } = now;
  return {
    noteInForce: () => {
      if (inForce) return;
      file.write({ format: 1, voters: now.voters, inForce: true, before: null });
      inForce = true;
    },
  };
}

function asUsed({ format, voters, inForce, before }: Readonly<Record<string, unknown>>): UsedVoters | null {
  if (format !== 1 || typeof inForce !== "boolean" || !isList(voters)) return null;
  return before === null || isList(before) ? { voters, inForce, before } : null;
}

function isList(voters: unknown): voters is string[] {
  return Array.isArray(voters) && voters.every((id) => typeof id === "string");
}

function refusal(
  problem: VotersRefusal,
  before: readonly string[],
  voters: readonly string[],
  path: string,
): MeshError {
  const lists = `Old list: ${before.join(", ")}. New list: ${voters.join(", ")}.`;
  const anew = `If the servers of the old list are gone for good, remove ${path}.`;
  const refuse = (what: string, nextStep: string): MeshError =>
    new MeshError(`${what} ${lists}`, { code: "VOTERS_CHANGED", nextStep: `${nextStep} ${anew}` });
  switch (problem) {
    case "alone":
      return refuse(
        `This server was one of ${before.length}, and the new list of servers names only one.`,
        "The cluster could get two leaders. Name all servers in RINGRIFT_SERVERS.",
      );
    case "too_far":
      return refuse(
        "The new list of servers differs by more than one server.",
        "The cluster could get two leaders. Add or remove one server on all servers, wait for a leader, then do the next.",
      );
    case "too_soon":
      return refuse(
        "The list of servers changes again, but the cluster had no leader yet with the old list.",
        "Put the old list on all servers and wait for a leader first, or go back to the list before it.",
      );
  }
}
