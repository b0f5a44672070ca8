import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "@ringrift/program/internal";
import { errorText } from "@ringrift/protocol/internal";
import { type BudgetStep, budgetOf, type DiskFacts, planBudget, roomOf } from "./budget-plan.ts";
import { type BudgetStatus, budgetAdvice, details, withinRetention } from "./budget-status.ts";
import type { ServerDisk } from "./server-storage.ts";

const daySeconds = 86_400;
/** Writes and queries run between two steps. */
const pauseMs = 5;

interface DiskBudgetOptions {
  readonly disk: ServerDisk;
  readonly settingBytes: number;
  readonly wallSeconds: () => number;
  readonly log: Pick<Logger, "warn">;
}

/** Keeps history, usage and the audit log within one budget, by dropping detail from the first two. */
export class DiskBudget {
  /** Null until the files have been measured. */
  status: BudgetStatus | null = null;
  /** How much dropped detail may be downloaded again. */
  roomBytes = 0;
  readonly #options: DiskBudgetOptions;
  readonly #doneAt = new Map<string, number>();
  #isStopped = false;

  constructor(options: DiskBudgetOptions) {
    this.#options = options;
  }

  /** Resolves once the files fit, or nothing more may be dropped. @throws if they are unusable */
  async enforce(): Promise<void> {
    const exhausted = new Set<string>();
    while (!this.#isStopped) {
      const step = planBudget(await this.#measure()).find((each) => !exhausted.has(JSON.stringify(each)));
      if (step === undefined || this.#isStopped) return;
      if (!(await this.#take(step))) exhausted.add(JSON.stringify(step));
      await sleep(pauseMs);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #measure(): Promise<DiskFacts> {
    const { disk, settingBytes, wallSeconds } = this.#options;
    const [history, usage, dropped, jobUsage] = await Promise.all([
      disk.history.size(),
      disk.usage.size(),
      disk.history.dropped(),
      disk.usage.foldedUntil(),
    ]);
    const [space, stored] = [await disk.volume.space(), await disk.volume.stored()];
    const facts = { ...space, history, usage, settingBytes, auditBytes: stored.audit, badBytes: stored.bad };
    this.roomBytes = roomOf(facts);
    this.status = {
      measuredAt: wallSeconds(),
      budgetBytes: budgetOf(facts),
      isLimitedByVolume: budgetOf(facts) < settingBytes,
      stored,
      dropped: withinRetention({ ...dropped, jobUsage }, wallSeconds()),
    };
    return facts;
  }

  /** Returns whether repeating the step can help. */
  async #take(step: BudgetStep): Promise<boolean> {
    const { disk, log, wallSeconds } = this.#options;
    switch (step.type) {
      case "shrink":
        await disk[step.database].shrink();
        return true;
      case "rebuild":
        if (this.#isFirstToday(step.database))
          await disk[step.database]
            .rebuild()
            .catch((error) => log.warn(`Failed to compact ${step.database}.db: ${errorText(error)}`));
        return false;
      case "deleteBadCopy": {
        const path = await disk.volume.deleteBadCopy();
        if (path !== null) log.warn(`Deleted the unusable database ${path} to stay within the disk budget.`);
        return path !== null;
      }
      case "drop": {
        const { detail, keptDays } = step;
        const before = wallSeconds() - keptDays * daySeconds;
        const hasDropped = await (detail === "jobUsage"
          ? disk.usage.foldJobs(before, wallSeconds())
          : disk.history.drop(detail, before));
        if (hasDropped && this.status !== null && this.#isFirstToday(detail))
          log.warn(
            `Dropping the oldest ${details[detail].name} to stay within the disk budget. ${budgetAdvice(this.status)}`,
          );
        return hasDropped;
      }
    }
  }

  #isFirstToday(key: string): boolean {
    const now = this.#options.wallSeconds();
    if (now - (this.#doneAt.get(key) ?? 0) < daySeconds) return false;
    this.#doneAt.set(key, now);
    return true;
  }
}
