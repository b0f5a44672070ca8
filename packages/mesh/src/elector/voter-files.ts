import { renameSync } from "node:fs";
import { join } from "node:path";
import type { PersistedVote } from "@ringrift/consensus";
import {
  changeVoters,
  difference,
  type ElectorKind,
  isLed,
  startList,
  type UsedVoters,
  votersOf,
} from "@ringrift/consensus/internal";
import { allocateReserveSync, wasReplaced } from "@ringrift/files/internal";
import type { ServerList } from "@ringrift/protocol";
import { type BroughtValue, openBroughtValue } from "./brought-value.ts";
import {
  type ChecksumFile,
  type OnDamage,
  openChecksumFile,
  peekChecksumFile,
  reserveIn,
} from "./checksum-file.ts";
import { type Generation, openGeneration } from "./generation.ts";
import { openVoteFile, type VoteFile } from "./vote-file.ts";

export interface VoterFilesOptions {
  readonly self: string;
  readonly dataDir: string;
  /** The list of the start command. */
  readonly started: ServerList;
  readonly onDamage: OnDamage;
}

/** What a voter keeps on disk. Each method throws when the disk refuses. */
export class VoterFiles {
  readonly generation: Generation;
  /** The list with which a voter without a vote begins to ask. */
  readonly firstList: ServerList;
  readonly #options: VoterFilesOptions;
  readonly #voteFile: VoteFile;
  /** The voters that this server used last. They count until a leader has written a list. */
  readonly #votersFile: ChecksumFile<UsedVoters>;
  readonly #brought: BroughtValue;
  #vote: PersistedVote | null;
  #used: UsedVoters | null;

  constructor(options: VoterFilesOptions) {
    const { self, dataDir, started, onDamage } = options;
    this.#options = options;
    this.#voteFile = openVoteFile(dataDir, self, onDamage);
    this.#votersFile = openChecksumFile(join(dataDir, "voters.json"), asUsed, onDamage, "voters");
    this.#brought = openBroughtValue(dataDir, onDamage);
    this.#used = this.#votersFile.read();
    const vote = this.#voteFile.read();
    this.firstList = vote === null ? this.#takeOverFolder() : started;
    this.#vote = vote && (vote.list !== undefined && isLed(vote.list) ? vote : this.#withStartList(vote));
    const list = this.#vote?.list ?? this.firstList;
    this.generation = openGeneration(dataDir, kindOfList(list), onDamage);
    // Shows before the next election whether the disk takes a file.
    if (this.#vote !== null) this.save(this.#vote);
    else if (list === started) this.#use({ voters: votersOf(started), inForce: false, before: null });
    else if (this.#used !== null) this.#use(this.#used);
    // These are rarely written, and may date from a version without a reserve.
    for (const file of ["voters", "generation"] as const) allocateReserveSync(reserveIn(dataDir, file));
  }

  /** Null for a voter that has to join. */
  get vote(): PersistedVote | null {
    return this.#vote;
  }

  save(vote: PersistedVote): void {
    const { list } = vote;
    if (list !== undefined) this.#bringTo(list);
    this.#voteFile.write(vote);
    this.#vote = vote;
    if (list === undefined) return;
    this.generation.moveTo(kindOfList(list));
    const voters = votersOf(list);
    if (this.#used === null || difference(this.#used.voters, voters) > 0)
      this.#use({ voters, inForce: isLed(list), before: null });
  }

  /** Whether `save(vote)` certainly left the vote file as it was when it threw this error. */
  isUnchangedBy(vote: PersistedVote, error: unknown): boolean {
    return this.#vote !== vote && !wasReplaced(error);
  }

  /** A leader is known with the list. */
  noteInForce(): void {
    if (this.#used?.inForce === false) this.#use({ ...this.#used, inForce: true, before: null });
  }

  /** Gives up the vote for the cluster with this list. The file stays as `FILE.old`. */
  giveUp(list: ServerList): void {
    this.#bringTo(list);
    renameSync(this.#voteFile.path, `${this.#voteFile.path}.old`);
    this.#vote = null;
  }

  #use(used: UsedVoters): void {
    this.#votersFile.write({ format: 1, ...used });
    this.#used = used;
  }

  /** No leader has written a list yet, so the start command counts, unless two leaders could follow from it. */
  #withStartList(vote: PersistedVote): PersistedVote {
    const { started } = this.#options;
    const before = this.#used;
    const now = changeVoters(before, votersOf(started));
    if (now === null) return { ...vote, list: this.#usedList(vote.list) };
    // New servers may have begun without it.
    if (before?.voters.length === 1 && now !== before) this.#brought.keep(vote.copy, "always");
    this.#use(now);
    return { ...vote, list: started };
  }

  /** The voters that it used last, with the best addresses that it has. */
  #usedList(kept: ServerList | undefined): ServerList {
    return listOfVoters(this.#used?.voters ?? [], this.#options.started, kept);
  }

  /**
   * The folder may be that of a server with another name: a moved one, or a backup. Keeps its decisions, and gives the list to begin
   * with. One of several servers does not go on alone, since the others may still have a leader.
   */
  #takeOverFolder(): ServerList {
    const { self, dataDir, started, onDamage } = this.#options;
    const { voters = [], inForce = false } = this.#used ?? {};
    const votes = voters.flatMap((id) =>
      id === self ? [] : (openVoteFile(dataDir, id, onDamage).read() ?? []),
    );
    for (const { copy } of votes) this.#brought.keep(copy, voters.length === 1 ? "always" : "if_younger");
    const wouldLeadAlone = votersOf(started).join() === self && voters.length > 1 && inForce;
    if (!wouldLeadAlone) return started;
    const kept = votes[0]?.list;
    return kept !== undefined && isLed(kept) ? kept : this.#usedList(kept);
  }

  #bringTo({ origin, born }: ServerList): void {
    const { list, copy } = this.#vote ?? {};
    if (list === undefined || copy === undefined || list.origin === origin) return;
    const wasAlone = isLed(list) && votersOf(list).join() === this.#options.self;
    if (wasAlone || copy.term < born) this.#brought.keep(copy, "always");
  }
}

/** The vote in this data directory, also if it was cast under another ID or by a version that stored no list. */
export function readLastVote(
  dataDir: string,
  self: string,
  configured: ServerList["servers"],
  onDamage: OnDamage,
): (PersistedVote & { readonly voter: string; readonly list: ServerList }) | null {
  const voters =
    peekChecksumFile(join(dataDir, "voters.json"), asUsed)?.voters ?? votersOf({ servers: configured });
  for (const voter of [self, ...voters]) {
    const vote = openVoteFile(dataDir, voter, onDamage).read();
    if (vote !== null)
      return { ...vote, voter, list: vote.list ?? listOfVoters(voters, startList(configured)) };
  }
  return null;
}

function listOfVoters(voters: readonly string[], started: ServerList, kept?: ServerList): ServerList {
  const known = [...started.servers, ...(kept?.servers ?? [])];
  return startList(
    voters.map((id) => known.find(({ voter }) => voter === id) ?? { voter: id, url: likelyUrl(id, started) }),
  );
}

export function kindOfList({ servers }: ServerList): ElectorKind {
  return servers.length === 1 ? "standalone" : "mesh";
}

/** An older version kept only the ids. Where this is wrong, the other server connects to this one. */
function likelyUrl(voter: string, { servers }: ServerList): string {
  const { protocol, port } = new URL(servers[0]?.url ?? "");
  const url = `${protocol}//${/:\d+$/.test(voter) ? voter : `${voter}:${port}`}/mesh`;
  return URL.canParse(url) ? url : `${protocol}//unknown.invalid/${voter}`;
}

function asUsed({ format, voters, inForce, before }: Readonly<Record<string, unknown>>): UsedVoters | null {
  if (format !== 1 || typeof inForce !== "boolean" || !isList(voters)) return null;
  return before === null || isList(before) ? { voters, inForce, before } : null;
}

function isList(voters: unknown): voters is string[] {
  return Array.isArray(voters) && voters.every((id) => typeof id === "string");
}
