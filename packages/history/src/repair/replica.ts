import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { errorText, type HistoryState, maxSentEvents } from "@ringrift/protocol/internal";
import { eventsIn, ofStartStep } from "../store/event-table.ts";
import { HistoryError } from "../store/history-error.ts";
import type { HistoryFile } from "../store/history-file.ts";
import type { HistoryWriter } from "../store/history-writer.ts";
import type { RecentEvents } from "../store/recent-events.ts";
import {
  boundsStep,
  distrustBoundsStep,
  type Inventory,
  inspectStep,
  inventoryIn,
  inventoryStep,
  saveStateSteps,
  stateIn,
  stateStep,
} from "./repair-table.ts";

export interface ReplicaOptions {
  /** True if the database should exist, so that its absence is a loss. */
  readonly isExpected: boolean;
}

interface ReplicaParts extends ReplicaOptions {
  readonly file: HistoryFile;
  readonly recent: RecentEvents;
  readonly writer: () => HistoryWriter;
}

/** Longer than a write can be queued. */
const queuedSeconds = 60;

/**
 * A server's database as one copy of the cluster's history. It stores whether events are missing before it stores any
 * further event. While they are, bounds rise only over consecutive events, so a repair resumes after a restart.
 */
export class Replica {
  readonly #parts: ReplicaParts;
  #state: HistoryState | null = null;
  #saved: HistoryState | null = null;
  #replacedAt: number | null = null;
  #hasEarlyGap = false;
  /** Counts the gaps. A comparison is valid only if it stays the same. */
  generation = 0;
  /** The last loss in this process. */
  damage: { readonly at: number; readonly description: string } | null = null;

  constructor(parts: ReplicaParts) {
    this.#parts = parts;
  }

  /** Null until the database has been read. */
  get state(): HistoryState | null {
    return this.#state;
  }

  get isPending(): boolean {
    return this.#state?.isPending ?? true;
  }

  problem(): string | null {
    return this.#parts.writer().problem();
  }

  onReplaced(description: string): void {
    this.#replacedAt = Date.now() / 1000;
    this.damage = { at: this.#replacedAt, description };
    this.onLoss();
  }

  onLoss(): void {
    this.generation += 1;
    this.#state = { since: Date.now() / 1000, isLoss: true, isPending: true };
  }

  /** Events were skipped that their sender still has. */
  onGap(): void {
    this.generation += 1;
    if (this.#state === null) this.#hasEarlyGap = true;
    else this.#state = { ...this.#state, isPending: true };
  }

  /** @throws HistoryError */
  async load(): Promise<HistoryState> {
    if (this.#state !== null) return this.#state;
    const { file, isExpected } = this.#parts;
    const [found] = await file.run([inspectStep]);
    const stored = found?.hasState?.[0] === 1 ? stateIn((await file.run([stateStep]))[0]) : undefined;
    const isEmpty = stored === undefined && found?.hasEvents?.[0] !== 1;
    if (this.#state === null && isEmpty && isExpected)
      this.onReplaced("history.db was missing or empty at startup.");
    const state = stored ?? { since: isEmpty ? Date.now() / 1000 : 0, isLoss: false, isPending: isEmpty };
    if (!isEmpty) this.#saved = state;
    this.#state ??= this.#hasEarlyGap ? { ...state, isPending: true } : state;
    return this.#state;
  }

  /** The writer calls it before each write. @throws HistoryError */
  async save(): Promise<void> {
    const state = await this.load();
    if (state === this.#saved) return;
    const replacedAt = this.#replacedAt;
    await this.#parts.file.run([
      ...saveStateSteps(state),
      ...(replacedAt === null ? [] : [distrustBoundsStep(replacedAt - queuedSeconds)]),
    ]);
    this.#saved = state;
    if (replacedAt === this.#replacedAt) this.#replacedAt = null;
  }

  /** Resolves once everything is stored. @throws HistoryError */
  async flush(): Promise<HistoryState> {
    const writer = this.#parts.writer();
    if (this.isPending) this.#parts.recent.forgetGaps();
    writer.append([], []);
    await writer.written();
    const problem = writer.problem();
    if (problem !== null)
      throw new HistoryError(problem, { code: "HISTORY_UNAVAILABLE", nextStep: "Check the disk." });
    return await this.load();
  }

  /** After copying all events of a peer, this history reaches as far back as the peer's. */
  inherit({ since, isLoss }: HistoryState): void {
    if (this.#state === null || since >= this.#state.since) return;
    this.#state = { ...this.#state, since, isLoss };
    this.#parts.writer().append([], []);
  }

  /** Ends the repair. The gaps that remain below these bounds are not requested again. */
  settle(bounds: readonly KnownStart[]): void {
    if (this.#state === null) return;
    this.#state = { ...this.#state, isPending: false };
    this.#parts.recent.forgetGaps();
    this.#parts.writer().append([], bounds);
  }

  async inventory(beforeId: number): Promise<Inventory> {
    return inventoryIn((await this.#parts.file.run([inventoryStep(beforeId)]))[0]);
  }

  async bounds(starts: readonly KnownStart[]): Promise<readonly number[]> {
    const [columns] = await this.#parts.file.run([boundsStep(starts, this.isPending)]);
    return (columns?.upTo ?? []).map(Number);
  }

  /** When the oldest stored event arrived. Anything older may have been trimmed. */
  async oldest(): Promise<number> {
    const [found] = await this.#parts.file.run([inspectStep]);
    return Number(found?.oldest?.[0] ?? Date.now() / 1000);
  }

  /** One page of events, including those behind a gap and those of old starts. */
  async eventsAfter({ emitter, start, upTo }: KnownStart): Promise<readonly ListedEvent[]> {
    const { file } = this.#parts;
    const [columns] = await file.run([ofStartStep(emitter, start, upTo, maxSentEvents, "stored")]);
    try {
      return eventsIn(columns);
    } catch (error) {
      throw await file.damaged(errorText(error));
    }
  }
}
