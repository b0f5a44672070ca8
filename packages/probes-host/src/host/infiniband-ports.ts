import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { type HostParts, ProbeError } from "@ringrift/probe-kit";
import {
  listKernelFolder,
  orProblem,
  parseCount,
  readIfPossible,
  readWaitingRecord,
} from "@ringrift/probe-kit/internal";
import { type InfinibandPort, isFallback, parsePortRate, parsePortState } from "./infiniband.ts";
import { type FaultCounter, faultNames } from "./infiniband-counters.ts";
import { readTraffic } from "./infiniband-traffic.ts";
import { knownPorts } from "./known-ports.ts";
import { isEfa, isSwitchedOn, isVirtual, portsOfCard } from "./rdma-devices.ts";
import { readTransportCounts } from "./transport-counters.ts";

const maxPorts = 64;
const maxSpares = 4096;
const spareSeconds = 300;

type Adapter = Pick<InfinibandPort, "model" | "address" | "isEfa">;

/** Adapter, its place and kind of link, which do not change. */
async function readAdapter(device: string, port: string, signal: AbortSignal): Promise<Adapter> {
  const files = ["hca_type", "board_id", `ports/${port}/link_layer`];
  const texts = await Promise.all(files.map((file) => readIfPossible(join(device, file), signal)));
  const card = join(device, "device");
  const address = isPresent(card) ? /[\da-f]+:..:..\.\d+$/.exec(realpathSync(card))?.[0] : undefined;
  return { model: texts.map((text) => text?.trim() ?? "").join(" "), address, isEfa: isEfa(device) };
}

/** The device's firmware answers these files. A broken device may never answer, so they are read in a thread. */
async function readPort(
  device: string,
  name: string,
  before: InfinibandPort | undefined,
  signal: AbortSignal,
): Promise<InfinibandPort> {
  const port = basename(name);
  let problem: string | null = null;
  const read = async (file: string): Promise<string | null | ProbeError> => {
    const answer = await orProblem(readWaitingRecord(`${device}/ports/${port}/${file}`, signal));
    if (answer instanceof ProbeError) problem ??= answer.message;
    return answer;
  };
  const textOf = (answer: string | null | ProbeError): string => (typeof answer === "string" ? answer : "");
  const state = parsePortState(textOf(await read("state")));
  const faults: Partial<Record<FaultCounter, number>> = {};
  // An adapter that is being reset has no counters for a while. Its state changes with that.
  const same = before?.state === state ? before : undefined;
  const withoutCounters = [...(same?.withoutCounters ?? [])];
  for (const counter of faultNames) {
    if (withoutCounters.includes(counter)) continue;
    const answer = await read(`counters/${counter}`);
    const value = parseCount(textOf(answer).trim());
    if (value !== null) faults[counter] = value;
    else if (!(answer instanceof ProbeError)) withoutCounters.push(counter);
  }
  const adapter = before ?? (await readAdapter(device, port, signal));
  const { model, address } = adapter;
  // The link of an active port is up, and each question to the firmware costs time.
  const physicalState =
    state === "ACTIVE" && same?.physicalState === "LinkUp"
      ? "LinkUp"
      : parsePortState(textOf(await read("phys_state")));
  const lacksLink = physicalState === "Disabled" && model.endsWith("Ethernet") && isSwitchedOn(device);
  const rate = textOf(await read("rate"));
  return {
    name,
    model,
    address,
    isEfa: adapter.isEfa === true,
    state,
    physicalState: lacksLink ? "no link" : physicalState,
    gigabitsPerSecond: parsePortRate(rate),
    ...(state === "ACTIVE" && isFallback(rate, model) ? { isCrawling: true } : {}),
    faults,
    withoutCounters,
    traffic: await readTraffic(join(device, "ports", port), same?.traffic, signal),
    transport: await readTransportCounts(join(device, "ports", port), signal),
    problem,
  };
}

/** Whether a port of a device with many is one that is never used. */
type IsSpare = (name: string, signal: AbortSignal) => Promise<boolean>;

/** Such ports are asked again only now and then: there may be more of them than of all others. */
export function createSpareFinder(sysRoot: string, parts: HostParts, nowSeconds: () => number): IsSpare {
  const spareUntil = new Map<string, number>();
  return async (name, signal) => {
    if (knownPorts(parts).some(({ id, size }) => id === name && size > 0)) return false;
    if ((spareUntil.get(name) ?? 0) > nowSeconds()) return true;
    const file = join(sysRoot, "class/infiniband", dirname(name), "ports", basename(name), "phys_state");
    const text = await orProblem(readWaitingRecord(file, signal));
    if (typeof text !== "string" || parsePortState(text) !== "Disabled") return false;
    if (spareUntil.size >= maxSpares) spareUntil.clear();
    spareUntil.set(name, nowSeconds() + spareSeconds);
    return true;
  };
}

/** `unreached` names the ports that lie beyond the limit where spare ones count, too. */
export async function readPorts(
  sysRoot: string,
  before: readonly InfinibandPort[],
  isSpare: IsSpare,
  signal: AbortSignal,
): Promise<{ readonly ports: readonly InfinibandPort[]; readonly unreached: ReadonlySet<string> }> {
  const root = join(sysRoot, "class/infiniband");
  const known = new Map(before.map((port) => [port.name, port]));
  const ports: InfinibandPort[] = [];
  const names: string[] = [];
  for (const device of (await listKernelFolder(root, signal)) ?? []) {
    if (isVirtual(join(root, device))) continue;
    const listed = await orProblem(listKernelFolder(join(root, device, "ports"), signal));
    // Each adapter has a first port. Where they cannot be listed, it shows as one that cannot be read.
    const numbers = listed instanceof ProbeError ? ["1"] : (listed ?? []);
    for (const port of numbers) {
      const name = `${device}/${port}`;
      names.push(name);
      if (ports.length >= maxPorts || (numbers.length > portsOfCard && (await isSpare(name, signal))))
        continue;
      ports.push(await readPort(join(root, device), name, known.get(name), signal));
    }
  }
  return { ports, unreached: new Set(names.slice(maxPorts)) };
}

/** Where ports have come or gone, a name may be that of another adapter now. */
export async function withFreshAdapters(
  sysRoot: string,
  ports: readonly InfinibandPort[],
  before: readonly InfinibandPort[],
  signal: AbortSignal,
): Promise<readonly InfinibandPort[]> {
  const namesOf = (all: readonly InfinibandPort[]): string => all.map(({ name }) => name).join(" ");
  if (before.length === 0 || namesOf(ports) === namesOf(before)) return ports;
  const read = ({ name }: InfinibandPort): Promise<Adapter> =>
    readAdapter(join(sysRoot, "class/infiniband", dirname(name)), basename(name), signal);
  return Promise.all(ports.map(async (port) => ({ ...port, ...(await read(port)) })));
}
