import { join } from "node:path";
import {
  badInput,
  type Check,
  fieldsOf,
  type Host,
  type Judgement,
  type Measure,
  parseDecimal,
  percent,
  reading,
  readKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";

const resources = ["cpu", "memory", "io"] as const;
type Resource = (typeof resources)[number];

/** Shares of the last minute, 0-1. `full` (every task stalled) is null where the kernel does not keep it. */
export interface Stall {
  readonly some: number;
  readonly full: number | null;
}

export type Pressure = Readonly<Record<Resource, Stall | null>>;

/** Stalling all tasks for memory is thrashing; waiting for disks or cores is often plain work. */
export const fullMemoryLimit = 0.1;
export const fullIoLimit = 0.8;

/** @throws ProbeError when the text is not a file of /proc/pressure. */
export function parseStall(text: string, source: string): Stall {
  const shares = new Map<string, number>();
  for (const line of text.split("\n")) {
    const [kind, ...pairs] = fieldsOf(line);
    const minute = parseDecimal(pairs.find((pair) => pair.startsWith("avg60="))?.slice("avg60=".length));
    if (kind !== undefined && minute !== null && minute >= 0 && minute <= 100) shares.set(kind, minute / 100);
  }
  const some = shares.get("some");
  if (some === undefined) throw badInput(source, "a `some` line with avg60 from 0 to 100");
  return { some, full: shares.get("full") ?? null };
}

export function judgePressure(pressure: Pressure): Judgement {
  if (resources.every((resource) => pressure[resource] === null)) {
    return {
      faults: [],
      absence: "not_applicable",
      reason:
        "pressure stall information is disabled in this kernel (see CONFIG_PSI and the psi=1 boot option)",
    };
  }
  const memory = pressure.memory?.full ?? null;
  const io = pressure.io?.full ?? null;
  const faults: Fault[] = [];
  const summary = (what: string, ratio: number): string =>
    `All tasks were stalled on ${what} for ${percent(ratio)} of the last minute`;
  if (memory !== null && memory > fullMemoryLimit)
    faults.push(createFault("memory_pressure", "node", summary("memory", memory)));
  if (io !== null && io > fullIoLimit) faults.push(createFault("disk_pressure", "node", summary("I/O", io)));
  const shares = resources.map((resource) => `${resource} ${stallText(pressure[resource])}`).join(", ");
  return {
    faults,
    reason: `stalled in the last minute: ${shares}`,
    details: { ...pressure },
    measures: resources.flatMap((resource) => measuresOf(resource, pressure[resource])),
  };
}

function stallText(stall: Stall | null): string {
  return stall === null ? "unavailable" : percent(stall.some);
}

function measuresOf(resource: Resource, stall: Stall | null): Measure[] {
  return (["some", "full"] as const).map((kind) => ({
    name: "pressure_stalled_ratio",
    labels: { resource, kind },
    value: stall === null ? null : stall[kind],
    absence: "not_applicable",
  }));
}

export const pressureCheck: Check<Pick<Host, "procRoot">> = {
  name: "pressure",
  title: "Pressure stall",
  reads: "/proc/pressure: time that tasks were stalled on CPU, memory or I/O",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["memory_pressure", "disk_pressure"],
  readings: [
    reading(
      "pressure_stalled_ratio",
      "fraction of the last minute that tasks were stalled on a resource",
      "resource",
      "kind",
    ),
  ],
  start,
};

function start({ procRoot }: Pick<Host, "procRoot">): Started {
  const read = async (resource: Resource, signal: AbortSignal): Promise<Stall | null> => {
    const path = join(procRoot, "pressure", resource);
    const text = await readKernelFile(path, signal);
    return text === null ? null : parseStall(text, path);
  };
  return {
    async check(signal) {
      const [cpu, memory, io] = [
        await read("cpu", signal),
        await read("memory", signal),
        await read("io", signal),
      ];
      return { judgement: judgePressure({ cpu, memory, io }) };
    },
  };
}
