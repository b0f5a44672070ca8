import type {
  CheckReport,
  Fault,
  GpuError,
  GpuStatus,
  NodeJob,
  NodeResources,
  SignalState,
} from "@ringrift/protocol";
import type { OomKill } from "./oom-kill.ts";

/** What one run of one probe brings: its report and, where it knows them, parts of the node's own report. */
export interface ProbeOutcome {
  readonly report: CheckReport;
  /** What is wrong, one for each thing, the worst first. State and reason of the report follow from it. */
  readonly faults: readonly Fault[];
  /** Those of `faults` that this run did not find: they end once more runs have confirmed that. */
  readonly unseenFaults?: readonly Fault[];
  /** True for an open fault that this run cannot judge yet, so it stays open. */
  readonly isUndecided?: (fault: Fault) => boolean;
  /** @internal This run left a slow source to the next one, so open faults stay open. */
  readonly isDeferred?: boolean;
  /** The host is booting and a component is not up yet, so the check has neither passed nor failed. */
  readonly isPending?: boolean;
  /** Present when the probe speaks for the GPUs: null is unknown, `[]` is a host without any. */
  readonly gpus?: readonly GpuStatus[] | null;
  /** Whose work is on the GPUs; null is unknown. */
  readonly jobs?: readonly NodeJob[] | null;
  /** @internal How long `nvidia-smi -q -x` took, if it finished. */
  readonly querySeconds?: number | undefined;
  readonly resources?: Partial<NodeResources>;
  /** The last errors of GPUs in the kernel log, oldest first. */
  readonly gpuErrors?: readonly GpuError[];
  /** The latest OOM kills in the kernel log, oldest first. */
  readonly oomKills?: readonly OomKill[];
  /** Where one look proves nothing: the seconds until the next one, if that is sooner than the interval. */
  readonly lookAgainSeconds?: number | undefined;
}

/** In which state a check is when, and what to do then. */
export interface CheckRule {
  readonly state: SignalState;
  readonly when: string;
  readonly advice: string;
}

/** One check of this host. `run` may throw or hang; `runProbe` turns both into a report. */
export interface Probe {
  readonly name: string;
  readonly title: string;
  /** What it reads, for people. */
  readonly reads: string;
  readonly intervalSeconds: number;
  /** An agent that is told to look more often does not do so here: it changes slowly, or other hosts are asked. */
  readonly keepsInterval?: boolean;
  readonly timeoutSeconds: number;
  /** What the catalogue says of the kinds of faults that it finds. */
  readonly rules: readonly CheckRule[];
  /** What a run costs, for people. */
  readonly cost: string;
  /** Each run starts a program, which takes milliseconds of the event loop: such checks are not to run in one turn with others. */
  readonly startsProgram?: boolean;
  /** Compares the host with what it was, so that an operator who accepts its parts ends faults of it. */
  readonly comparesParts?: boolean;
  /** Runs in a row that confirm a fault, where a user said so; else the catalogue of faults does. */
  readonly confirmRuns?: number;
  /** True for a fault that the kernel or a driver said itself: it counts at once. */
  isSaidOutright?(fault: Fault): boolean;
  /** True when something has happened that the next run should not wait for. It is cheap: call it every second or so. */
  isOutdated?(): boolean;
  /** Waits for a running check that this one depends on. The wait is bounded, and does not count toward the timeout. */
  ready?(): Promise<void>;
  run(signal: AbortSignal): Promise<ProbeOutcome>;
  /** What cannot wait for the next run; null when there is nothing new. It is cheap: call it every second or so. */
  poll?(): Promise<ProbeOutcome | null>;
  /** Ends what it keeps open between runs. */
  close?(): void;
}
