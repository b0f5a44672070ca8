// core: pure

import { NodeCondition, type SavedCondition, withoutLostGpus } from "@ringrift/node-state/internal";
import type { ProbeOutcome } from "@ringrift/probes";
import {
  type CheckReport,
  type DaemonHealth,
  type EventOccurrence,
  type Fault,
  type GpuStatus,
  HealthThresholds,
  type NodeFacts,
  type NodeJob,
  type NodeReport,
  type NodeRun,
  type OpenFault,
  type StageReport,
  type ThresholdValues,
} from "@ringrift/protocol";
import { type SomeFacts, shiftRuns, unknownFacts, withNodeName } from "@ringrift/protocol/internal";
import { eventOfFault, eventsOfGpuErrors } from "./host-events.ts";

export interface HostReportOptions {
  readonly nodeId: string;
  readonly version: string;
  /** Seconds since 1970, as every time here. */
  readonly startedAt: number;
  /**
   * How far the host's clock is ahead of the times that are given here; 0 by default. Reports carry
   * the host's time.
   */
  readonly wallAheadSeconds?: () => number;
  readonly thresholds?: ThresholdValues;
  /** Called with what happened on the host. */
  readonly onEvent: (event: EventOccurrence) => void;
  /** What an earlier start of the agent saved. */
  readonly saved?: SavedCondition | null;
}

/** What the agent knows of its host, and which part the servers do not have yet. */
export interface HostReport {
  /** Adds a saved condition that was unreadable at startup. */
  restore(saved: SavedCondition): void;
  /** Names checks that will run. Until the end of its first run, each is unknown in the report. */
  expectChecks(names: readonly string[]): void;
  addOutcome(outcome: ProbeOutcome, nowSeconds: number): void;
  /** When the check should run next because of its faults; undefined where its interval is soon enough. */
  readonly lookAgainSeconds: NodeCondition["lookAgainSeconds"];
  /** Faults of a check that were open when the agent last ended. */
  openBefore(check: string): readonly Fault[];
  /** Lets the next run of a check alone decide, however often it failed before. */
  forgetFailures(check: string): void;
  /** Removes a check that no longer runs. The next report is a full one, which shows that. */
  removeCheck(name: string): void;
  /** Takes over facts that no check finds. */
  set(facts: SomeFacts): void;
  /** Takes over the training runs of the host. */
  setRuns(runs: readonly NodeRun[], nowSeconds: number): void;
  /** Takes over all faults of one source that is no check, such as the daemons. */
  setFaults(source: string, faults: readonly Fault[], nowSeconds: number): void;
  /**
   * What changed since the last call, or everything after a check was removed; null when nothing
   * changed.
   */
  takeDelta(nowSeconds: number): NodeReport | null;
  /** Everything, for a server that has just connected. */
  full(nowSeconds: number): NodeReport;
  /** Without the readings of lost GPUs. */
  checks(): readonly CheckReport[];
  gpus(): readonly GpuStatus[];
  /** Whose work is on the GPUs, as far as that is known. */
  jobs(): readonly NodeJob[];
  runs(): readonly NodeRun[];
  faults(): readonly OpenFault[];
  /** The kernel messages that name a process. */
  processErrors(): Required<Pick<ProbeOutcome, "gpuErrors" | "oomKills">>;
  toSave(): SavedCondition;
}

/** Clocks that differ by less count as the same. */
const sameClockSeconds = 0.5;
/** Figures of daemons, ages of stages and steps of runs are never older than this, though nothing else changes. */
const figuresEverySeconds = 15;
/** Facts that have such figures. */
const figures = ["daemons", "stages", "runs"] as const;

/**
 * Facts whose figures change all the time, as the text that must change before they are sent again.
 */
const essence: { readonly [Key in keyof NodeFacts]?: (value: NodeFacts[Key]) => unknown } = {
  daemons: (daemons) => daemons.map(essenceOfDaemon),
  stages: (stages) =>
    stages.map(({ stage, state, reason, failure, step, loss }: StageReport) => [
      stage,
      state,
      reason,
      failure?.text,
      !step,
      !loss,
    ]),
  faults: (faults) =>
    faults.map(({ ageSeconds, backSeconds, ...fault }: OpenFault) => [fault, backSeconds === undefined]),
  // `setRuns` says when they have changed.
  runs: (runs) => runs.length > 0,
};

/** Collects a host's report; what is sent depends only on what was added. */
export function createHostReport(options: HostReportOptions): HostReport {
  const { nodeId, version, startedAt, thresholds = HealthThresholds, onEvent, saved } = options;
  const condition = new NodeCondition(thresholds, saved?.checks);
  const { wallAheadSeconds = () => 0 } = options;
  const checks = new Map<string, CheckReport>();
  const fresh = new Set<string>();
  const pending = new Set<string>();
  /** Only what the checks found: other facts are left out. */
  let facts: SomeFacts = {};
  /** As nvidia-smi showed them last. */
  let gpus: NodeFacts["gpus"] | undefined;
  /** As it showed them when it last answered. */
  let lastListed: readonly GpuStatus[] = [];
  const changed = new Set<keyof NodeFacts>();
  const sentAt = new Map<keyof NodeFacts, number>();
  let oomKills: NonNullable<ProbeOutcome["oomKills"]> = [];
  let runsText = "[]";
  let seq = 0;
  let fullIsDue = false;

  function set(next: SomeFacts): void {
    for (const key of Object.keys(next) as (keyof NodeFacts)[]) {
      if (isSameFact(facts[key], next[key])) continue;
      if (!changed.has(key) && textOf(key, facts[key]) !== textOf(key, next[key])) changed.add(key);
      facts = { ...facts, [key]: next[key] };
    }
  }

  function renewCondition(nowSeconds: number): void {
    const faults = condition.faults(nowSeconds);
    set({ state: condition.state(nowSeconds), faults });
    if (gpus === undefined) return;
    const known = gpus ?? namedGpus(faults);
    const shown = withoutLostGpus({ gpus: known, jobs: null, resources: null, checks: [] }, faults).gpus;
    if (shown !== facts.gpus) set({ gpus: shown });
  }

  /** A lost GPU often makes nvidia-smi hang or fail. People still need to see which one it is. */
  function namedGpus(faults: readonly Fault[]): NodeFacts["gpus"] {
    const isLost = ({ busId }: GpuStatus): boolean =>
      faults.some(({ kind, subject }) => kind === "gpu_lost" && subject === `gpu:${busId}`);
    return lastListed.some(isLost) ? lastListed.map(unread) : null;
  }

  /** What to do, as it works wherever people read it. */
  const named = (faults: readonly Fault[]): readonly Fault[] =>
    faults.map((fault) => withNodeName(fault, nodeId));

  /**
   * Call this before the faults are taken over. A fault that is open already is no event, whichever
   * source found it.
   */
  function tellNew(source: string, faults: readonly Fault[], nowSeconds: number): void {
    const counting = faults.filter(counts);
    const known = counting.length === 0 ? [] : condition.faults(nowSeconds).filter(counts);
    for (const fault of counting) {
      const event = known.some((other) => isSame(other, fault)) ? null : eventOfFault(nodeId, source, fault);
      if (event !== null) onEvent(event);
    }
  }

  const compose = (nowSeconds: number, full: boolean): NodeReport => {
    seq += 1;
    const keys = full ? (Object.keys(facts) as (keyof NodeFacts)[]) : [...changed];
    // Most clocks are right, and their reports need no copy.
    const aheadSeconds = Math.abs(wallAheadSeconds()) < sameClockSeconds ? 0 : wallAheadSeconds();
    return {
      ...inWallTime(Object.fromEntries(keys.map((key) => [key, facts[key]])), aheadSeconds),
      version,
      startedAt,
      full,
      seq,
      sentAt: nowSeconds + aheadSeconds,
      checks: [...checks.values()]
        .filter((check) => full || fresh.has(check.check))
        .map((check) => checkInWallTime(check, aheadSeconds)),
    };
  };

  return {
    expectChecks: (names) => {
      for (const name of names) if (!checks.has(name)) pending.add(name);
      condition.keepOnly(new Set([...checks.keys(), ...pending]));
      set({ pendingChecks: [...pending] });
    },
    addOutcome: (outcome, nowSeconds) => {
      const { report, faults: found = [], unseenFaults, resources, gpus: listed, jobs, gpuErrors } = outcome;
      const { check, state } = report;
      const faults = named(found);
      checks.set(check, report);
      fresh.add(check);
      // While a check is pending, servers neither resolve the node's alerts nor return it to service.
      if (outcome.isPending === true) set({ pendingChecks: [...pending.add(check)] });
      else if (pending.delete(check)) set({ pendingChecks: [...pending] });
      tellNew(check, faults, nowSeconds);
      condition.observe({ check, state, faults, unseenFaults }, nowSeconds);
      if (gpuErrors !== undefined) {
        for (const event of eventsOfGpuErrors(nodeId, facts.gpuErrors ?? [], gpuErrors)) onEvent(event);
        set({ gpuErrors });
      }
      if (listed !== undefined) gpus = listed;
      lastListed = listed ?? lastListed;
      if (jobs !== undefined) set({ jobs });
      oomKills = outcome.oomKills ?? oomKills;
      if (resources !== undefined) set({ resources: { ...noResources, ...facts.resources, ...resources } });
    },
    removeCheck: (name) => {
      fresh.delete(name);
      if (pending.delete(name)) set({ pendingChecks: [...pending] });
      if (checks.delete(name)) fullIsDue = true;
      condition.keepOnly(new Set([...checks.keys(), ...pending]));
    },
    lookAgainSeconds: (check, keepsInterval) => condition.lookAgainSeconds(check, keepsInterval),
    openBefore: (check) => saved?.checks[check]?.faults.map(({ since, ...fault }) => fault) ?? [],
    restore: (late) => {
      for (const [check, history] of Object.entries(late.checks))
        if (checks.has(check) || pending.has(check)) condition.restore(check, history);
    },
    forgetFailures: (check) => condition.forgetFailures(check),
    set,
    setRuns: (runs, nowSeconds) => {
      const text = JSON.stringify(runs.map((run) => essenceOfRun(run, nowSeconds)));
      if (text !== runsText) changed.add("runs");
      runsText = text;
      set({ runs });
    },
    setFaults: (source, faults, nowSeconds) => {
      tellNew(source, faults, nowSeconds);
      condition.setFaults(source, named(faults), nowSeconds);
    },
    takeDelta: (nowSeconds) => {
      renewCondition(nowSeconds);
      for (const key of figures)
        if ((facts[key] ?? []).length > 0 && nowSeconds - (sentAt.get(key) ?? 0) >= figuresEverySeconds)
          changed.add(key);
      if (!fullIsDue && fresh.size === 0 && changed.size === 0) return null;
      const delta = compose(nowSeconds, fullIsDue);
      fullIsDue = false;
      fresh.clear();
      for (const key of figures) if (changed.has(key)) sentAt.set(key, nowSeconds);
      changed.clear();
      return delta;
    },
    full: (nowSeconds) => {
      renewCondition(nowSeconds);
      return compose(nowSeconds, true);
    },
    checks: () =>
      withoutLostGpus(
        { gpus: facts.gpus ?? null, jobs: null, resources: null, checks: [...checks.values()] },
        facts.faults ?? [],
      ).checks,
    gpus: () => facts.gpus ?? [],
    jobs: () => facts.jobs ?? [],
    runs: () => facts.runs ?? [],
    faults: () => facts.faults ?? [],
    processErrors: () => ({ gpuErrors: facts.gpuErrors ?? [], oomKills }),
    toSave: () => ({
      version: 1,
      checks: condition.save(),
      endedJobs: facts.endedJobs ?? saved?.endedJobs ?? [],
    }),
  };
}

function counts({ severity }: Fault): boolean {
  return severity !== "info";
}

function isSame(a: Fault, b: Fault): boolean {
  return a.kind === b.kind && a.subject === b.subject;
}

/** A GPU of which only the name is known, since nvidia-smi gives no answer. */
function unread(gpu: GpuStatus): GpuStatus {
  return {
    ...gpu,
    state: "unknown",
    reason: "nvidia-smi cannot query any GPU while one is lost",
    utilizationRatio: null,
    memoryUsedBytes: null,
    memoryTotalBytes: null,
    temperatureCelsius: null,
    powerWatts: null,
  };
}

/** Jobs are the only facts with times by this program's clock. */
function inWallTime(facts: SomeFacts, aheadSeconds: number): SomeFacts {
  const { endedJobs, runs, endedRuns } = facts;
  if (aheadSeconds === 0 || (endedJobs ?? runs ?? endedRuns) === undefined) return facts;
  return {
    ...facts,
    ...(endedJobs && {
      endedJobs: endedJobs.map((job) => ({ ...job, endedAt: job.endedAt + aheadSeconds })),
    }),
    ...(endedRuns && { endedRuns: shiftRuns(endedRuns, aheadSeconds) }),
    ...(runs && { runs: shiftRuns(runs, aheadSeconds) }),
  };
}

function checkInWallTime(check: CheckReport, aheadSeconds: number): CheckReport {
  if (aheadSeconds === 0) return check;
  const observedAt = check.observedAt + aheadSeconds;
  const readings = check.readings.map((each) => ({ ...each, observedAt: each.observedAt + aheadSeconds }));
  return { ...check, observedAt, readings };
}

const noResources = {
  cpuCores: null,
  cpuUtilizationRatio: null,
  memoryUsedRatio: null,
  gpuUtilizationRatio: null,
};

/** Most facts are set each second, and are the same object or an empty list. */
function isSameFact(a: unknown, b: unknown): boolean {
  return a === b || (Array.isArray(a) && Array.isArray(b) && a.length + b.length === 0);
}

function textOf<Key extends keyof NodeFacts>(
  key: Key,
  value: NodeFacts[Key] | undefined,
): string | undefined {
  const known = value === undefined ? unknownFacts[key] : value;
  return value === undefined && known === null ? undefined : JSON.stringify(essence[key]?.(known) ?? known);
}

/** What of a run is worth a report at once: how each rank works, and whether it stands still. */
function essenceOfRun({ kind, id, ranks, log, ras }: NodeRun, now: number): unknown {
  return [
    kind,
    id,
    ras?.finding,
    [log?.step, log?.stepSeconds, log?.loss].map((value) => typeof value),
    ranks.map(({ pid, process, end, load, progress, work, stack }) => {
      const { phase = "step", stepAt = null, loss = null } = progress ?? {};
      const stillFor = stepAt === null ? 0 : Math.floor((now - stepAt) / figuresEverySeconds);
      const doing = phase === "data" ? "step" : phase;
      const isAtWork = now - (work?.at ?? 0) < figuresEverySeconds;
      return [pid, process, end, load?.kind, doing, typeof loss, Math.max(0, stillFor), isAtWork, stack];
    }),
  ];
}

/** What of a daemon is worth a report at once; CPU and memory only where they moved by much. */
function essenceOfDaemon(daemon: DaemonHealth): unknown {
  const { uptimeSeconds, lastExitAgeSeconds, cpuCores, memoryBytes, ...rest } = daemon;
  return [
    rest,
    cpuCores === null ? null : Math.round(cpuCores * 4),
    memoryBytes === null ? null : Math.round(Math.log2(memoryBytes + 1) * 10),
  ];
}
