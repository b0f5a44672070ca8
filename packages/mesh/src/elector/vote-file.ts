import { join } from "node:path";
import type { PersistedVote } from "@ringrift/consensus";
import type { AgreedCopy } from "@ringrift/protocol";
import { maxAgreedLength, serverListSchema } from "@ringrift/protocol/internal";
import { type OnDamage, openChecksumFile } from "./checksum-file.ts";

/** The file with one voter's term, vote, list of servers and copy of the agreed value. One file, so that none is older than the others. */
export interface VoteFile {
  readonly path: string;
  /** Null when there is none, or it is damaged: a voter without a vote joins the others anew. @throws when the disk gives no answer */
  read(): PersistedVote | null;
  /** On disk when it returns. @throws when the disk refuses */
  write(vote: PersistedVote): void;
}

export function openVoteFile(dataDir: string, voter: string, onDamage: OnDamage): VoteFile {
  // Named after the voter: a server with a new address is another voter, and must not use the old vote.
  const path = join(dataDir, `vote-${encodeURIComponent(voter)}.json`);
  const file = openChecksumFile(path, (fields) => asVote(fields, voter), onDamage, "vote");
  return {
    path,
    read: file.read,
    write: ({ term, votedFor, copy, list }) => file.write({ format: 1, voter, term, votedFor, copy, list }),
  };
}

function asVote(fields: Readonly<Record<string, unknown>>, own: string): PersistedVote | null {
  const { format, voter, term, votedFor, copy } = fields;
  if (format !== 1 || voter !== own || !isCount(term)) return null;
  if (votedFor !== null && typeof votedFor !== "string") return null;
  if (copy !== undefined && !isCopy(copy)) return null;
  const { success, data: list } = serverListSchema.optional().safeParse(fields.list);
  return success ? { term, votedFor, ...(copy && { copy }), ...(list && { list }) } : null;
}

function isCopy(copy: unknown): copy is AgreedCopy {
  if (typeof copy !== "object" || copy === null) return false;
  const { term, version, value } = copy as Readonly<Record<string, unknown>>;
  return isCount(term) && isCount(version) && typeof value === "string" && value.length <= maxAgreedLength;
}

export function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
