import { renameSync } from "node:fs";
import { type Epoch, kindOf, noCopy, votersOf } from "@ringrift/consensus/internal";
import { keptEpoch, openGeneration } from "../elector/generation.ts";
import { openVoteFile } from "../elector/vote-file.ts";
import { kindOfList, readLastVote } from "../elector/voter-files.ts";
import type { MeshOptions } from "../mesh.ts";
import { readBackendFile, removeBackendFile, writeBackendFile } from "./backend-file.ts";
import { type ClusterState, type Commitment, isBehind } from "./cluster-state.ts";

type Options = Pick<MeshOptions, "dataDir" | "servers" | "elector" | "log" | "confirmSelf">;

/** A server's state on disk while it is not voting in the built-in election. Methods throw if the disk fails. */
export class LocalState {
  readonly #self: string;
  readonly #options: Options;
  #isLoaded = false;
  #isDirty = false;
  /** The copy of etcd, or the content of the vote file before the first use of etcd. */
  state: ClusterState | null = null;
  commitment: Commitment | null = null;
  /** As of startup. */
  epoch: Epoch = { generation: 0, term: 0 };
  /** Whether the server had used etcd, or committed to it, before this start. */
  hasUsedEtcd = false;
  /** Servers that were deleted from the `servers` setting since the previous start. */
  unconfigured: readonly string[] = [];
  damagedFiles: readonly string[] = [];

  constructor(self: string, options: Options) {
    this.#self = self;
    this.#options = options;
  }

  readonly #onDamage = (problem: string): void => {
    this.damagedFiles = [problem];
    this.#options.log("error", problem);
  };

  /** Does nothing after it has succeeded once. */
  load(): void {
    if (this.#isLoaded) return;
    const { dataDir, servers, elector, confirmSelf } = this.#options;
    confirmSelf?.();
    const record = readBackendFile(dataDir, this.#onDamage);
    this.epoch = keptEpoch(dataDir);
    this.hasUsedEtcd = record !== null || kindOf(this.epoch.generation) === "etcd";
    this.commitment = record?.commitment ?? null;
    this.unconfigured = record?.configured.filter((voter) => !votersOf({ servers }).includes(voter)) ?? [];
    if (record?.state) this.state = this.#renamed(record.state, record.voter);
    else if (record !== null || (elector !== undefined && !this.hasUsedEtcd)) this.state = this.lastVote();
    this.#isLoaded = true;
  }

  lastVote(): ClusterState | null {
    const { dataDir, servers } = this.#options;
    const vote = readLastVote(dataDir, this.#self, servers, this.#onDamage);
    return vote && this.#renamed({ from: "builtin", list: vote.list, copy: vote.copy ?? noCopy }, vote.voter);
  }

  commit(commitment: Commitment): void {
    this.#write(this.state, commitment);
  }

  /** Completes a move to etcd. */
  join(state: ClusterState): void {
    this.#write(state, null);
  }

  /** Takes the current content of etcd. `flush` saves it. */
  update(state: ClusterState): void {
    if (this.state !== null && !isBehind(this.state, state)) return;
    this.state = state;
    this.#isDirty = true;
  }

  flush(): void {
    if (this.#isDirty) this.#write(this.state, this.commitment);
  }

  /** Writes the unchanged state, to test the disk. */
  probe(): void {
    this.#write(this.state, this.commitment);
  }

  /** Completes a move to the built-in election, in an order that can be repeated after a crash. Null keeps the vote file. */
  leave(state: ClusterState | null): void {
    const { dataDir } = this.#options;
    if (state !== null) {
      const { list, copy } = state;
      const file = openVoteFile(dataDir, this.#self, this.#onDamage);
      const last = readLastVote(dataDir, this.#self, list.servers, this.#onDamage);
      const term = Math.max(list.term, copy.term, last?.term ?? 0);
      file.write({ term, votedFor: this.#self, list, ...(copy.term > 0 && { copy }) });
      // A later start could otherwise resume the former ID, with its outdated state.
      const former = openVoteFile(dataDir, last?.voter ?? this.#self, this.#onDamage).path;
      if (former !== file.path) renameSync(former, `${former}.old`);
      openGeneration(dataDir, kindOfList(list), this.#onDamage);
    }
    removeBackendFile(dataDir);
    this.commitment = null;
  }

  #write(state: ClusterState | null, commitment: Commitment | null): void {
    writeBackendFile(this.#options.dataDir, {
      voter: this.#self,
      configured: votersOf(this.#options),
      state: state?.from === "etcd" ? state : null,
      commitment,
    });
    this.state = state;
    this.commitment = commitment;
    this.#isDirty = false;
  }

  /** A standalone server keeps its state when its address, and with it its voter ID, changes. */
  #renamed(state: ClusterState, previous: string): ClusterState {
    const own = this.#options.servers.find(({ voter }) => voter === this.#self);
    if (own === undefined || previous === own.voter || votersOf(state.list).join() !== previous) return state;
    return { ...state, list: { ...state.list, servers: [own], version: state.list.version + 1 } };
  }
}
