import type { SmiReport } from "./smi-parse.ts";

/** What nvidia-smi last said, for the checks that judge it beside the one that asks. */
interface DatedReport {
  /** Null when it gave no whole answer. */
  readonly report: SmiReport | null;
  /** Whether this host is one without NVIDIA hardware. */
  readonly absent: boolean;
  /** Whether the driver is not in this kernel: under WSL it is that of Windows. */
  readonly isForeignDriver?: boolean;
  /** Seconds since 1970. */
  readonly at: number;
}

/** Where the GPU probe leaves each answer, so that one call of nvidia-smi serves every check. */
export interface LatestGpuReport {
  set(entry: DatedReport): void;
  /** The newest entry; null before the first. */
  peek(): DatedReport | null;
  /** The newest entry; waits for the first. */
  read(signal: AbortSignal): Promise<DatedReport>;
  /** Registers a run of the GPU probe, whose `signal` fires at its timeout. */
  track(run: Promise<unknown>, signal: AbortSignal): void;
  /** Resolves when the first run has finished, failed or timed out; immediately if none has started. */
  firstRun(): Promise<void>;
}

export function createLatestGpuReport(): LatestGpuReport {
  let latest: DatedReport | null = null;
  let onFirst: (entry: DatedReport) => void = () => {};
  const first = new Promise<DatedReport>((resolve) => {
    onFirst = resolve;
  });
  let firstRun: Promise<void> | undefined;
  return {
    track: (run, signal) => {
      firstRun ??= new Promise((resolve) => {
        const done = (): void => resolve();
        signal.addEventListener("abort", done, { once: true });
        run.then(done, done);
      });
    },
    firstRun: async () => await firstRun,
    set: (entry) => {
      latest = entry;
      onFirst(entry);
    },
    peek: () => latest,
    read: (signal) =>
      latest === null
        ? new Promise((resolve, reject) => {
            signal.addEventListener("abort", () => reject(signal.reason), { once: true });
            void first.then(resolve);
          })
        : Promise.resolve(latest),
  };
}
