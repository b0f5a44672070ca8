import { syncBuiltinESMExports } from "node:module";
import type { Clock } from "@ringrift/program";
import FakeTimers from "@sinonjs/fake-timers";

/** Seconds since 1970. Virtual while a `VirtualClock` is installed. */
export const now = (): number => Date.now() / 1000;

export const clock: Clock = {
  nowSeconds: now,
  wallSeconds: now,
  read: () => ({ now: now(), wall: now(), uptime: now(), boot: "server-boot" }),
};

export function after(seconds: number, action: () => void): void {
  setTimeout(action, seconds * 1000);
}

export function sleep(seconds: number): Promise<void> {
  return new Promise((resolve) => after(seconds, resolve));
}

/** Replaces the process's clocks and timers until it is uninstalled. */
export class VirtualClock {
  readonly #timers = FakeTimers.install({
    now: 1_800_000_000_000,
    toFake: [
      "setTimeout",
      "clearTimeout",
      "setInterval",
      "clearInterval",
      "setImmediate",
      "Date",
      "performance",
    ],
    shouldClearNativeTimers: true,
  });

  constructor() {
    syncBuiltinESMExports();
  }

  /** Runs every timer in order, and stops early when `isDone` holds. */
  async run(seconds: number, isDone: () => boolean = () => false): Promise<void> {
    let isOver = false;
    const end = setTimeout(() => {
      isOver = true;
    }, seconds * 1000);
    await settle();
    while (!isOver && !isDone()) {
      this.#timers.next();
      await settle();
    }
    clearTimeout(end);
  }

  /** Advances in one step, in which each due timer fires once. */
  async jump(seconds: number): Promise<void> {
    this.#timers.jump(seconds * 1000);
    await settle();
  }

  uninstall(): void {
    this.#timers.uninstall();
    syncBuiltinESMExports();
  }
}

/** Waits for pending promise callbacks without yielding to real I/O, whose order would differ between runs. */
function settle(): Promise<void> {
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
}
