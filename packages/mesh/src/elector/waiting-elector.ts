import { setTimeout as sleep } from "node:timers/promises";
import type { ElectorKind, Epoch } from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import { errorText } from "@ringrift/protocol/internal";
import { type AgreedView, noAgreedValue } from "../agreed.ts";
import type { Elector, ElectorView } from "../elector.ts";
import type { MeshOptions } from "../mesh.ts";
import { keptKind } from "./generation.ts";

/** What a server says whose elector has not begun. */
const waitsForOthers = "Waiting for a majority of servers to use the same elector.";

/** Servers that run have connected by then. */
const hearOthersMs = 1_000;

interface WaitingOptions extends Pick<MeshOptions, "dataDir" | "log"> {
  /** Whether most servers have this elector, and whether any has another. */
  readonly electors: () => { readonly isShared: boolean; readonly isDisputed: boolean };
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

/**
 * Holds a custom elector back. Its start begins a higher generation, which ends the leadership of all servers with
 * the old back end. One server that is set wrongly must not do that.
 */
export class WaitingElector implements Elector {
  readonly kind: ElectorKind;
  readonly #inner: Elector;
  readonly #options: WaitingOptions;
  #onChange: () => void = () => undefined;
  #starting: Promise<void> | null = null;
  #isStarted = false;
  #isStopped = false;
  /** From then on it may begin without a majority; never after a start with another back end. */
  #aloneFrom = Number.POSITIVE_INFINITY;

  constructor(inner: Elector, options: WaitingOptions) {
    this.kind = inner.kind;
    this.#inner = inner;
    this.#options = options;
  }

  async start(onChange: () => void): Promise<void> {
    const { dataDir, now, log } = this.#options;
    this.#onChange = onChange;
    try {
      if ((keptKind(dataDir) ?? this.kind) === this.kind) this.#aloneFrom = now() + hearOthersMs;
    } catch (error) {
      log("error", "failed to read the previous election backend; waiting for a majority", {
        error: errorText(error),
      });
    }
  }

  /** Waits a moment for the other servers, and begins where it may. @throws as `start` of the elector */
  async hearOthers(): Promise<void> {
    const { now } = this.#options;
    for (const end = now() + hearOthersMs; !this.#mayBegin() && now() <= end; ) await sleep(10);
    if (this.#mayBegin()) await this.#begin();
  }

  tick(): void {
    if (!this.#mayBegin()) return;
    const { log } = this.#options;
    this.#begin().catch((error: unknown) =>
      log("error", "failed to start the elector", { error: errorText(error) }),
    );
  }

  #mayBegin(): boolean {
    if (this.#starting !== null || this.#isStopped) return false;
    const { isShared, isDisputed } = this.#options.electors();
    return isShared || (!isDisputed && this.#options.now() >= this.#aloneFrom);
  }

  async #begin(): Promise<void> {
    this.#starting = this.#inner.start(this.#onChange);
    await this.#starting;
    this.#isStarted = true;
  }

  view(): ElectorView {
    if (this.#isStarted) return this.#inner.view();
    const quorum = { configured: true, held: false, have: 0, need: 1 };
    return {
      leader: null,
      epoch: { generation: 0, term: 0 },
      quorum,
      leaseAgeMs: null,
      detail: waitsForOthers,
    };
  }

  leaseHeld(): boolean {
    return this.#isStarted && this.#inner.leaseHeld();
  }

  agreed(): AgreedView {
    return this.#isStarted ? this.#inner.agreed() : noAgreedValue;
  }

  async agree(value: string, over: string): Promise<AgreedView> {
    if (this.#isStarted) return await this.#inner.agree(value, over);
    throw new MeshError(waitsForOthers, { code: "NO_LEADER" });
  }

  hearEpoch(epoch: Epoch): void {
    if (this.#isStarted) this.#inner.hearEpoch(epoch);
  }

  async resign(): Promise<void> {
    if (this.#isStarted) await this.#inner.resign();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    if (this.#starting === null) return;
    await this.#starting.catch(() => undefined);
    await this.#inner.stop();
  }
}
