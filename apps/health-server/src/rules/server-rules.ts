import type { EventLog } from "@ringrift/history";
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { completeReceiver } from "@ringrift/notify";
import type { Clock } from "@ringrift/program";
import type { RecordedEvent } from "@ringrift/protocol";
import type { AlertRules, NodeEvent } from "@ringrift/rules/internal";
import { loadRulesFile, noRules } from "@ringrift/rules/internal";

export interface ServerRulesOptions {
  /** Null where the user has no rules. */
  readonly file: string | null;
  readonly orchestrator: HealthCheckOrchestrator;
  readonly events: Pick<
    EventLog,
    "opened" | "lastSeq" | "newest" | "query" | "subscribe" | "onBackfilled" | "coverage"
  >;
  readonly clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
  readonly warn: (text: string) => void;
}

/** Rules count to 100, so more events than these hardly change anything. */
const mostPastEvents = 10_000;

/**
 * The alert rules of a server: it reads their file, and brings them the events that they count. Every server judges by its own file,
 * so that the next leader knows at once what holds; only the leader makes alerts of it.
 */
export class ServerRules {
  readonly #options: ServerRulesOptions;
  #rules: AlertRules = noRules;
  /** `seq` up to which events have been counted; null while those of the past are read. */
  #countedSeq: number | null = null;
  #loads = 0;
  /** Until then, an alert of a rule can depend on events that have yet to be restored. */
  #awaitsHistoryUntil: number | null = null;

  /** @throws RulesError */
  constructor(options: ServerRulesOptions) {
    this.#options = options;
    this.load();
    options.events.subscribe(() => this.#countNew());
    options.events.onBackfilled((events) => this.#count(events));
  }

  get current(): AlertRules {
    return this.#rules;
  }

  /** Reads the file again. @throws RulesError when it is bad; then the rules stay as they were */
  load(): void {
    const { file, orchestrator, warn } = this.#options;
    if (file === null) return;
    this.#rules = loadRulesFile(file, completeReceiver, warn);
    orchestrator.setRules(this.#rules);
    this.#countedSeq = null;
    this.#awaitsHistoryUntil = null;
    this.#loads += 1;
    void this.#countPast(this.#loads);
  }

  async #countPast(load: number): Promise<void> {
    const { events, orchestrator, clock } = this.#options;
    const wanted = orchestrator.rules.requiredEvents;
    if (wanted === null) return;
    await events.opened;
    const seq = events.lastSeq;
    const { names, withinSeconds } = wanted;
    const since = clock.wallSeconds() - withinSeconds;
    const past = await events.query({ names, since, limit: mostPastEvents });
    // The file may have been read again meanwhile.
    if (load !== this.#loads) return;
    this.#count(past.filter((event) => event.seq <= seq));
    this.#countedSeq = seq;
    this.#countNew();
    this.#awaitsHistoryUntil = clock.nowSeconds() + withinSeconds;
    this.checkHistory();
  }

  /** Lets the alerts of event rules resolve once the history is complete. Otherwise a repair would raise them again. */
  checkHistory(): void {
    const { events, orchestrator, clock } = this.#options;
    if (this.#awaitsHistoryUntil === null) return;
    if (clock.nowSeconds() < this.#awaitsHistoryUntil && events.coverage.incomplete(clock.wallSeconds()))
      return;
    this.#awaitsHistoryUntil = null;
    orchestrator.rules.replayEvents([]);
  }

  #countNew(): void {
    const after = this.#countedSeq;
    if (after === null) return;
    const { events } = this.#options;
    this.#countedSeq = events.lastSeq;
    this.#count(events.newest.filter(({ seq }) => seq > after));
  }

  #count(events: readonly RecordedEvent[]): void {
    const { orchestrator, clock } = this.#options;
    const aheadSeconds = clock.wallSeconds() - clock.nowSeconds();
    orchestrator.rules.replayEvents(
      events.flatMap(({ name, data: { nodeId }, time }): NodeEvent[] =>
        typeof nodeId === "string" ? [{ name, node: nodeId, time: time - aheadSeconds }] : [],
      ),
      false,
    );
  }
}
