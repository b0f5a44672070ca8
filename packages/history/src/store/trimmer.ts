import { forgetOldEmitters } from "./event-table.ts";
import { hasHours, type Layout, layoutIn, layoutStep } from "./growth.ts";
import type { HistoryFile } from "./history-file.ts";
import { averageOrders, dueHoursStep } from "./hour-averages.ts";
import type { SqlColumns } from "./sqlite-worker.ts";
import { beginningsStep, dropStartsSteps, trimStep, usageStep } from "./trim.ts";

/** Makes hours of minutes and deletes old rows, slice by slice, with pauses in which writes and questions have their turn. */
export interface Trimmer {
  /** Begins if the last time was more than a minute ago. */
  startIfDue(): void;
  stop(): void;
}

const everyMs = 60_000;
const pauseMs = 50;

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
}

export function createTrimmer(file: HistoryFile, maxBytes: number): Trimmer {
  let dueAt = 0;
  let isRunning = false;
  let isStopped = false;
  let lastStartId = 0;

  async function trim(): Promise<void> {
    isRunning = true;
    dueAt = performance.now() + everyMs;
    try {
      const layout = layoutIn((await file.run([layoutStep]))[0]);
      // A full disk takes no averages, and old rows must go all the same.
      if (hasHours(layout) && !isStopped) await averageHours().catch(() => {});
      if (!isStopped) await deleteOldRows(layout);
    } catch {
      // The next write says what is wrong with the file.
    }
    isRunning = false;
  }
  async function averageHours(): Promise<void> {
    const [due] = await file.run([dueHoursStep]);
    for (const steps of averageOrders(due)) {
      if (isStopped) return;
      await file.run(steps);
      await pause();
    }
  }
  async function deleteOldRows(layout: Layout): Promise<void> {
    const [beginnings] = await file.run([beginningsStep(layout), forgetOldEmitters]);
    while (!isStopped && (await trimSlice(beginnings, layout))) await pause();
  }
  /** False when there is no more to delete. */
  async function trimSlice(beginnings: SqlColumns | undefined, layout: Layout): Promise<boolean> {
    const [usage] = await file.run([usageStep(layout)]);
    const step = trimStep(beginnings, usage, maxBytes);
    const [looked] = await file.run(step === null ? dropStartsSteps(lastStartId) : [step]);
    if (step === null) lastStartId = Number(looked?.lastId?.[0] ?? 0);
    return step !== null;
  }

  return {
    startIfDue: () => {
      if (!isRunning && !isStopped && performance.now() >= dueAt) void trim();
    },
    stop: () => {
      isStopped = true;
    },
  };
}
