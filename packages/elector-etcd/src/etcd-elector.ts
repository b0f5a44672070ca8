import { randomUUID } from "node:crypto";
import type { AgreedView, Elector, ElectorView, Epoch, MeshLog } from "@ringrift/mesh";
import {
  type Generation,
  generationAtLeast,
  noAgreedValue,
  openGeneration,
  steadyTime,
} from "@ringrift/mesh/internal";
import { errorText } from "@ringrift/protocol/internal";
import { agreementError } from "./agreement-error.ts";
import { Connection } from "./connection.ts";
import { agreedAt, guardOf, outcomeOf } from "./core/etcd-agreed.ts";
import { type EtcdInput, step } from "./core/etcd-election.ts";
import { createEtcdElection, type EtcdElection, fresh, leaderAt, leaseHeld } from "./core/etcd-state.ts";
import { defaultEtcdTiming } from "./core/etcd-timing.ts";
import { EtcdError } from "./elector-error.ts";
import { checkEndpoints } from "./endpoints.ts";
import { type EtcdAccess, openAccess } from "./etcd-access.ts";
import { EtcdClient } from "./etcd-client.ts";
import { agreeQuestion, type EtcdKeys, keysOf, snapshotOf, watchOf, watchQuestion } from "./etcd-messages.ts";
import { EtcdRefusal, isExpiredLease } from "./etcd-refusal.ts";
import { EtcdStore } from "./etcd-store.ts";
import { type AskingEffect, questionOf } from "./question.ts";

const tickMs = 50;
/** After this without an answer the next endpoint is asked. */
const timeoutMs = 700;
/** Longest wait at a stop until etcd has removed the key. */
const handOverMs = 500;
/** A watch is renewed after this time, since its connection may be broken without a close. Reads go on meanwhile. */
const watchMs = 30_000;

export interface EtcdElectorOptions {
  /** This server's voter id, one of `voters`. */
  readonly self: string;
  /** The servers that may lead. `createMesh` replaces them with those registered in etcd. */
  readonly voters: readonly string[];
  /** Part of the keys, so that several clusters can share an etcd. */
  readonly clusterId: string;
  /** http:// or https:// URLs of etcd's clients' port. */
  readonly endpoints: readonly string[];
  /** User, certificate and authority; absent for an etcd without users and TLS. */
  readonly access?: EtcdAccess;
  /** Directory of the generation file; the same as for the mesh. */
  readonly dataDir: string;
  readonly log: MeshLog;
}

/**
 * Leadership by a key in etcd: give it to `createMesh` as `elector`.
 *
 * A server takes the key in a transaction that succeeds only while there is none. Each server reads the
 * keys twice a second, and watches them. A server that is back from a crash waits for its old lease to
 * end.
 *
 * When etcd does not answer a write in time, the outcome is unknown (`NOT_AGREED`). The write may still
 * happen, but never over a newer value.
 *
 * @throws EtcdError `ETCD_ENDPOINTS` when an endpoint is no http(s) URL
 */
export function createEtcdElector(options: EtcdElectorOptions): EtcdElector {
  return new KeyedElector({ ...options, endpoints: checkEndpoints(options.endpoints) });
}

/** An elector whose credentials for etcd can be replaced. */
export interface EtcdElector extends Elector {
  /** Uses another user, certificate and authority from now on. */
  renew(access: EtcdAccess): void;
}

/** How often a server that cannot save its epoch tries again. */
const diskRetryMs = 2_000;

class KeyedElector implements EtcdElector {
  readonly kind = "etcd";
  readonly store: EtcdStore;
  #voters: readonly string[];
  readonly #options: EtcdElectorOptions;
  readonly #keys: EtcdKeys;
  readonly #client: EtcdClient;
  readonly #ended = new AbortController();
  readonly #now = steadyTime();
  #state: EtcdElection | null = null;
  #generation: Generation | null = null;
  #timer: NodeJS.Timeout | null = null;
  /** When the disk last refused the epoch; null while it holds it. */
  #refusedAt: number | null = null;
  #refusalText = "";
  #damagedFiles: readonly string[] = [];
  /** The view at the last call of `onChange`. */
  #published = "";
  readonly #connection: Connection;
  #onChange: () => void = () => undefined;

  constructor(options: EtcdElectorOptions) {
    this.#options = options;
    this.#keys = keysOf(options.clusterId);
    const { endpoints, access = openAccess } = options;
    this.#client = new EtcdClient({ endpoints, access, timeoutMs, now: this.#now });
    this.#connection = new Connection(endpoints, this.#now());
    this.#voters = options.voters;
    this.store = new EtcdStore({
      keys: this.#keys,
      latest: () => (this.#state !== null && fresh(this.#state, this.#now()) ? this.#state.latest : null),
      transact: (request) => this.#client.post("/v3/kv/txn", request, this.#ended.signal),
      onSnapshot: (snapshot, sentAt) => this.#step({ type: "snapshot", call: "agree", snapshot, sentAt }),
      setVoters: (voters) => {
        this.#voters = voters;
      },
    });
  }

  renew(access: EtcdAccess): void {
    this.#client.renew(access);
  }

  async start(onChange: () => void): Promise<void> {
    this.#onChange = onChange;
    this.#state = this.#createElection(generationAtLeast(0, this.kind), 0);
    this.#timer = setInterval(() => this.#tick(), tickMs);
    this.#tick();
    void this.#watch();
  }

  /** Takes up the epoch from the disk, as after each restart. @throws when the disk refuses */
  #open(): void {
    const { dataDir } = this.#options;
    const generation = openGeneration(dataDir, this.kind, (problem) => this.#noteDamage(problem));
    generation.save();
    this.#generation = generation;
    this.#state = this.#createElection(generation.value, generation.term);
  }

  #createElection(generation: number, term: number): EtcdElection {
    const { self } = this.#options;
    return createEtcdElection({ self, voters: [], timing: defaultEtcdTiming, generation, term }, this.#now());
  }

  #tick(): void {
    const refusedAt = this.#refusedAt;
    // The generation file marks the data directory as using etcd, so it is not written while the elector only reads.
    const isDue =
      refusedAt === null
        ? this.#generation === null && this.#voters.length > 0
        : this.#now() - refusedAt >= diskRetryMs;
    if (isDue) {
      try {
        this.#open();
        this.#refusedAt = null;
        if (refusedAt !== null) this.#options.log("info", "epoch saved to disk after earlier failures");
      } catch (error) {
        if (refusedAt === null) this.#refuse(error);
        else this.#noteRefusal(error);
      }
    }
    this.#step({ type: "voters", voters: this.#able() ? this.#voters : [] });
  }

  #noteDamage(problem: string): void {
    this.#damagedFiles = [problem];
    this.#options.log("error", problem);
  }

  view(): ElectorView {
    const state = this.#state;
    const at = this.#now();
    const able = state !== null && this.#able();
    const leader = able ? leaderAt(state, at) : null;
    const lease = state?.lease ?? null;
    const answers = state !== null && fresh(state, at);
    return {
      leader,
      epoch: { generation: this.#generation?.value ?? 0, term: this.#generation?.term ?? 0 },
      quorum: { configured: true, held: answers, have: answers ? 1 : 0, need: 1 },
      leaseAgeMs: leader === this.#options.self && lease !== null ? at - lease.keptAt : null,
      detail: this.#detail(at),
      cannotSave: this.#refusedAt !== null,
      damagedFiles: this.#damagedFiles,
      etcd: this.#connection.view(at),
    };
  }

  leaseHeld(): boolean {
    return this.#state !== null && this.#able() && leaseHeld(this.#state, this.#now());
  }

  agreed(): AgreedView {
    if (this.#state === null) return noAgreedValue;
    const view = agreedAt(this.#state, this.#now());
    return this.#able() ? view : { ...view, confirmed: false };
  }

  async agree(value: string, over: string): Promise<AgreedView> {
    const state = this.#state;
    if (state === null || !this.#able()) throw agreementError("not_leader");
    const guard = guardOf(state, over, this.#now());
    if (typeof guard === "string") throw agreementError(guard);
    const id = randomUUID();
    const question = agreeQuestion(this.#keys, guard, { id, value });
    const { snapshot, sentAt, unanswered } = await this.#client
      .post("/v3/kv/txn", question, this.#ended.signal)
      .then(({ body, ...answer }) => ({ ...answer, snapshot: snapshotOf(body, true) }))
      .catch((error: unknown) => {
        throw agreementError("unknown", errorText(error));
      });
    this.#step({ type: "snapshot", call: "agree", snapshot, sentAt });
    const outcome = outcomeOf(snapshot, { guard, id, doubtful: unanswered > 0 });
    if (typeof outcome === "string") throw agreementError(outcome);
    return { value, stamp: `${state.generation}.${outcome}`, confirmed: true };
  }

  hearEpoch({ generation }: Epoch): void {
    const own = this.#generation;
    if (own === null || this.#refusedAt !== null) return;
    try {
      if (!own.hear(generation)) return;
    } catch (error) {
      this.#refuse(error);
      return;
    }
    if (own.overtakenBy === null) this.#step({ type: "generation_seen", generation });
    else {
      this.#options.log(
        "error",
        "Other servers use a different elector. This server can no longer be the leader.",
        {
          elector: this.kind,
          others: own.overtakenBy,
          nextStep: "Set the same RINGRIFT_ELECTOR on every server and restart this one.",
        },
      );
      this.#tick();
    }
  }

  async resign(): Promise<void> {
    const leads = this.leaseHeld();
    this.#step({ type: "resign" });
    const deadline = this.#now() + handOverMs;
    // Another leader shows that etcd has removed the key. Without one the wait ends at the deadline.
    while (leads && this.#state?.latest?.leader?.voter === this.#options.self && this.#now() < deadline)
      await pause(5);
  }

  async stop(): Promise<void> {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#ended.abort();
    this.#client.close();
    this.#state = null;
  }

  #able(): boolean {
    return this.#refusedAt === null && this.#generation?.overtakenBy === null;
  }

  #step(input: EtcdInput): void {
    const state = this.#state;
    if (state === null) return;
    if (input.type === "snapshot") this.#connection.answered(input.sentAt, this.#now());
    for (const effect of step(state, input, this.#now())) {
      if (effect.type === "revoke") this.#revoke(effect.lease);
      else if (effect.type !== "persist") this.#ask(effect);
      else if (!this.#persist(effect.generation, effect.term)) {
        state.pending.clear();
        return;
      }
    }
    if (input.type === "snapshot") this.store.see(input.snapshot, state.latest);
    const { leader, epoch } = this.view();
    const { stamp, confirmed } = this.agreed();
    const view = `${leader} ${epoch.generation}.${epoch.term} ${stamp} ${confirmed} ${state.latest?.servers?.modRevision}`;
    if (view === this.#published) return;
    this.#published = view;
    this.#onChange();
  }

  #persist(generation: number, term: number): boolean {
    if (this.#refusedAt !== null) return true;
    try {
      this.#generation?.raise(generation);
      this.#generation?.noteTerm(term);
      return true;
    } catch (error) {
      this.#refuse(error);
      return false;
    }
  }

  #noteRefusal(error: unknown): void {
    this.#refusedAt = this.#now();
    // After the comma, Node names the system call and the path again.
    this.#refusalText = `This server cannot save its epoch to disk in ${this.#options.dataDir} (${errorText(error).split(",")[0]}).`;
  }

  #refuse(error: unknown): void {
    this.#noteRefusal(error);
    this.#step({ type: "voters", voters: [] });
    this.#options.log("error", this.#refusalText, {
      dataDir: this.#options.dataDir,
      error: errorText(error),
      nextStep: "Free up disk space for the data directory, or make it writable.",
    });
    this.#onChange();
  }

  #ask(effect: AskingEffect): void {
    const { call, path, body, read } = questionOf(effect, this.#keys, this.#options.self);
    void this.#client
      .post(path, body, this.#ended.signal)
      .then((answer) => {
        this.#noteFailure(null);
        return read(answer.body, answer.sentAt);
      })
      .catch((error: unknown): EtcdInput => {
        this.#noteFailure(error);
        return { type: "failed", call, reason: errorText(error) };
      })
      .then((input) => this.#step(input));
  }

  /** Logs each kind of failure once, and that it is over. */
  #noteFailure(error: unknown): void {
    if (this.#ended.signal.aborted) return;
    const failed = error instanceof EtcdError ? error : null;
    const previous = this.#connection.failure;
    this.#connection.failure = failed;
    if (failed?.code === previous?.code) return;
    const { log } = this.#options;
    if (failed === null) log("info", "etcd connection restored", { endpoint: this.#client.endpoint });
    else
      log("error", "etcd request failed", {
        error: failed.message,
        code: failed.code,
        nextStep: failed.nextStep,
      });
  }

  /** A failure only needs a log line: the lease ends by itself. */
  #revoke(lease: string): void {
    this.#client.post("/v3/lease/revoke", { ID: lease }, this.#ended.signal).catch((error: unknown) => {
      if (isExpiredLease(error)) return;
      this.#options.log("warn", "Failed to revoke the lease. It will expire automatically.", {
        error: errorText(error),
      });
    });
  }

  /** Notices changes at once. What it misses, the regular reads find. */
  async #watch(): Promise<void> {
    const { signal } = this.#ended;
    while (!signal.aborted) {
      const one = new AbortController();
      const signals = [signal, one.signal, AbortSignal.timeout(watchMs)];
      await this.#client
        .stream("/v3/watch", watchQuestion(this.#keys), AbortSignal.any(signals), (line) => {
          const { began, over, change, agreed } = watchOf(line, this.#keys);
          if (began || agreed) this.#step({ type: "watching" });
          if (change !== null) this.#step({ type: "watched", ...change });
          if (over) one.abort();
        })
        .catch((error: unknown) => {
          if (!signal.aborted)
            this.#options.log("debug", "watch on the leader key closed", { error: errorText(error) });
        });
      await pause(defaultEtcdTiming.retryMs);
    }
  }

  #detail(at: number): string {
    const state = this.#state;
    if (this.#refusedAt !== null) return this.#refusalText;
    const overtakenBy = this.#generation?.overtakenBy ?? null;
    if (overtakenBy !== null) return `other servers have switched to the ${overtakenBy} elector`;
    if (state === null) return "not started";
    const { failure } = this.#connection;
    if (!fresh(state, at) && failure instanceof EtcdRefusal)
      return `etcd rejected this server: ${failure.message}`;
    if (!fresh(state, at)) {
      const age = Number.isFinite(state.answeredAt)
        ? `for ${((at - state.answeredAt) / 1000).toFixed(1)} s`
        : "yet";
      return `etcd has not responded ${age}${state.failure === null ? "" : `: ${state.failure}`}`;
    }
    const named = state.latest?.leader?.voter ?? null;
    if (state.latest?.agreed?.stored === "unreadable")
      return `The etcd key /ringrift/${this.#options.clusterId}/agreed contains a value that was not written by a server. Delete the key. The servers then restore their copy of it.`;
    if (named !== null && named !== state.self && state.voters.length > 0 && !state.voters.includes(named))
      return `The leader recorded in etcd, "${named}", is not in the server list.`;
    return `etcd is reachable at ${this.#client.endpoint}`;
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
