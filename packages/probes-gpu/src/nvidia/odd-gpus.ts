// core: pure

import { CounterHistory, nameGpu } from "@ringrift/probe-kit/internal";
import { createFault, type Fault, type NodeJob } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { alikeGpus } from "./alike-gpus.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { hasOwnLink } from "./gpu-model.ts";

/** Utilisation from which GPUs of one job should do the same. */
const loadedRatio = 0.9;
/** Parts of the middle value below which one is far from it. docs/internals/decisions/0029 has the measurements. */
const farRatio = { clock: 0.8, power: 0.5, nvlink: 0.9 } as const;
/** A GPU with more to do than the others draws more, meets its power limit, and lowers its clock so far. */
const working = { powerRatio: 1.1, clockRatio: 0.6 } as const;
/** Errors in one look from which they cost speed. Ten times those of the others are far; so are 100 times these. */
const leastErrors = { memory: 30, pcie: 50 } as const;
/** Errors are counted over at least this time, however often the agent looks. */
const countedSeconds = 25;
/** A job has pauses, in which nothing can be compared. What was odd stays so through one. */
const pauseSeconds = 120;

const remedies = {
  clock: [
    advise.task(
      "Check for locked clocks (`nvidia-smi -q -d CLOCK`, `nvidia-smi -rgc`).",
      "nvidia-smi -q -d CLOCK",
    ),
    advise.note("If there are none, drain the node when convenient and reset the GPU."),
  ],
  power: [
    advise.task("Ask the job owner whether this GPU has a lighter workload."),
    advise.note("If not, drain the node when convenient and reset the GPU."),
  ],
  memory: [
    advise.task("After the job finishes, have the GPU inspected or replaced. Job results are not affected."),
  ],
  pcie: [advise.drain("when convenient"), advise.service("Reseat the GPU or its riser.")],
  nvlink: [advise.drain("when convenient"), advise.resetGpu("Reset all the node's GPUs together.")],
} as const;

/** One answer of nvidia-smi, with what else is known at that time. */
export interface GpuLook {
  readonly gpus: readonly GpuFacts[];
  /** Null is unknown. */
  readonly jobs: readonly NodeJob[] | null;
  /** Of the slowest active NVLink of a GPU, in bytes a second; null where it has none. */
  readonly nvlinkSpeed: (uuid: string) => number | null;
  readonly now: number;
  /** A validation loads the GPUs unevenly, so their clocks and power are not comparable. */
  readonly isUnderTest?: boolean;
}

/** The faults of GPUs that are far from the others of their host, by bus id. */
export type OddGpus = ReadonlyMap<string, readonly Fault[]>;

type ErrorCounts = Readonly<Record<keyof typeof leastErrors, number | null>>;
interface CountedErrors {
  readonly at: number;
  readonly byUuid: ReadonlyMap<string, ErrorCounts>;
}

/** @returns A function that takes the looks of a host in their order. */
export function createOddGpus(): (look: GpuLook) => OddGpus {
  let counted: readonly CountedErrors[] = [];
  const history = new CounterHistory();
  let underLoad = new Map<string, { readonly faults: readonly Fault[]; readonly at: number }>();
  return (look) => {
    const { gpus, now } = look;
    const oldEnough = counted.findLastIndex(({ at }) => now - at >= countedSeconds);
    const latest = { at: now, byUuid: new Map(gpus.map((gpu) => [gpu.uuid, errorCounts(gpu)])) };
    counted = [...counted.slice(Math.max(0, oldEnough, counted.length - countedSeconds)), latest];
    const [first = latest] = counted;
    const before = underLoad;
    underLoad = new Map();
    const ofGpu = (gpu: GpuFacts): readonly Fault[] => {
      const alike = alikeGpus(gpu, gpus);
      const mates = alike.filter((other) => isLoaded(other) && haveOneJob(gpu, other, look.jobs));
      const canCompare = isLoaded(gpu) && mates.length > 0 && look.isUnderTest !== true;
      const last = canCompare ? { faults: speedFaults(gpu, mates), at: now } : before.get(gpu.uuid);
      if (last !== undefined && now - last.at <= pauseSeconds) underLoad.set(gpu.uuid, last);
      return [
        ...errorFaults(gpu, alike, first, latest, history),
        ...(underLoad.get(gpu.uuid)?.faults ?? []),
        ...nvlinkFaults(gpu, alike, look),
      ];
    };
    return new Map(gpus.filter(({ fault }) => fault === null).map((gpu) => [gpu.busId, ofGpu(gpu)]));
  };
}

function isLoaded({ utilization }: GpuFacts): boolean {
  return (utilization.value ?? 0) >= loadedRatio;
}

/** Whether the same jobs use both. Where the agent sees no process, all work counts as one job. */
function haveOneJob(a: GpuFacts, b: GpuFacts, jobs: GpuLook["jobs"]): boolean {
  const uses = ({ processes }: NodeJob, { busId }: GpuFacts) => processes.some(({ gpu }) => gpu === busId);
  const onEither = (jobs ?? []).filter((job) => uses(job, a) || uses(job, b));
  return onEither.length === 0 || onEither.some((job) => uses(job, a) && uses(job, b));
}

function speedFaults(gpu: GpuFacts, mates: readonly GpuFacts[]): Fault[] {
  const compare = (read: (each: GpuFacts) => number | null) => compared(gpu, mates, read);
  const clock = compare(({ smClockHertz }) => smClockHertz.value);
  const memoryClock = compare(({ memoryClockHertz }) => memoryClockHertz.value);
  const power = compare(({ powerWatts }) => powerWatts.value);
  const generation = hasOwnLink(gpu) ? null : compare(({ linkGeneration }) => linkGeneration.value);
  const works = (power?.ratio ?? 0) >= working.powerRatio;
  const faults: Fault[] = [];
  const add = (outlier: keyof typeof remedies, text: string) => faults.push(odd(gpu, outlier, text));
  if (clock !== null && clock.ratio < (works ? working.clockRatio : farRatio.clock))
    add("clock", `is running at ${figure(clock.own / 1e6)} MHz (peers: ${figure(clock.middle / 1e6)} MHz)`);
  if (memoryClock !== null && memoryClock.ratio < farRatio.clock) {
    const { own, middle } = memoryClock;
    add("clock", `has a memory clock of ${figure(own / 1e6)} MHz (peers: ${figure(middle / 1e6)} MHz)`);
  }
  // Where several draw little, the job gives them other work.
  const drawLittle = mates.filter(
    ({ powerWatts }) => (powerWatts.value ?? 0) < (power?.middle ?? 0) * farRatio.power,
  );
  if (power !== null && power.ratio < farRatio.power && mates.length > 1 && drawLittle.length === 0)
    add("power", `is drawing ${figure(power.own)} W (peers: ${figure(power.middle)} W)`);
  // A slot of an older generation is a setting, which `differences` tells.
  const isAtItsBest = gpu.linkGeneration.value === gpu.linkGenerationMax.value;
  if (generation !== null && generation.ratio < 1 && !isAtItsBest)
    add("pcie", `is at PCIe generation ${generation.own} (peers: ${generation.middle})`);
  return faults;
}

/** Errors count at any load: no job causes them. */
function errorFaults(
  gpu: GpuFacts,
  alike: readonly GpuFacts[],
  first: CountedErrors,
  latest: CountedErrors,
  history: CounterHistory,
): Fault[] {
  const seconds = Math.max(1, Math.round(latest.at - first.at));
  const units = { memory: "correctable ECC errors", pcie: "PCIe replays" };
  return (["memory", "pcie"] as const).flatMap((kind) => {
    const grown = ({ uuid }: GpuFacts): number | null => {
      const [from = null, to = null] = [first, latest].map(({ byUuid }) => byUuid.get(uuid)?.[kind]);
      return from === null || to === null || to < from ? null : to - from;
    };
    const own = grown(gpu) ?? 0;
    const middle = middleOf(alike.map(grown));
    const least = leastErrors[kind] * Math.max(1, seconds / 30);
    const isExcessive = own >= least && (own >= (middle ?? 0) * 10 || own >= least * 100);
    const key = `${gpu.uuid}/${kind}`;
    if (grown(gpu) !== null) history.observeBurst(key, isExcessive, latest.at);
    const bursts = history.recurring(key, `bursts of ${units[kind]}`, latest.at);
    if (!isExcessive) return bursts === null ? [] : [odd(gpu, kind, `had ${bursts}`)];
    const others = middle === null ? "" : ` (peers: ${figure(middle)})`;
    return [odd(gpu, kind, `had ${figure(own)} ${units[kind]} in ${seconds} s${others}`)];
  });
}

function errorCounts({ ecc, readings }: GpuFacts): ErrorCounts {
  const sum = (scope: "volatile" | "aggregate"): number | null => {
    const counters = ecc.filter((counter) => counter.kind === "corrected" && counter.scope === scope);
    const counts = counters.flatMap(({ count }) => count.value ?? []);
    return counts.length === 0 ? null : counts.reduce((total, count) => total + count);
  };
  const replays = readings.find(({ name }) => name === "gpu_pcie_replays_total");
  return { memory: sum("volatile") ?? sum("aggregate"), pcie: replays?.cell.value ?? null };
}

function nvlinkFaults(gpu: GpuFacts, alike: readonly GpuFacts[], { nvlinkSpeed }: GpuLook): Fault[] {
  const speed = compared(gpu, alike, ({ uuid }) => nvlinkSpeed(uuid));
  if (speed === null || speed.ratio >= farRatio.nvlink) return [];
  const [own, middle] = [speed.own, speed.middle].map((bytes) => Number((bytes / 1e9).toFixed(1)));
  return [odd(gpu, "nvlink", `has an NVLink at ${own} GB/s (peers: ${middle} GB/s)`)];
}

/** Null where one of the two values is unknown. */
function compared(
  gpu: GpuFacts,
  others: readonly GpuFacts[],
  read: (gpu: GpuFacts) => number | null,
): { readonly own: number; readonly middle: number; readonly ratio: number } | null {
  const [own, middle] = [read(gpu), middleOf(others.map(read))];
  return own === null || middle === null || middle === 0 ? null : { own, middle, ratio: own / middle };
}

/** Of an even number the lower one, so that one fast GPU does not make two others slow. */
function middleOf(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null).sort((a, b) => a - b);
  return known[Math.floor((known.length - 1) / 2)] ?? null;
}

function odd(gpu: GpuFacts, outlier: keyof typeof remedies, text: string): Fault {
  const { subject, name } = nameGpu(gpu);
  return createFault("gpu_odd", subject, `${name} ${text}`, { remedy: remedies[outlier] });
}

/** "1,755". `toLocaleString` would load megabytes of locale data. */
function figure(value: number): string {
  return String(Math.round(value)).replace(/\B(?=(?:\d{3})+$)/g, ",");
}
