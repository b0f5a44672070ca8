// core: pure
import type { Fault } from "@ringrift/protocol";
import { busKey } from "./bus-id.ts";

/**
 * The GPU at a bus id, and what its driver wants done. `recoveryAction`: null is nothing, undefined
 * is unknown.
 */
interface RosterEntry {
  readonly index: number | null;
  readonly uuid: string;
  readonly recoveryAction: string | null | undefined;
  readonly seenAt: number;
}

/**
 * The GPUs as nvidia-smi and the kernel log know them: nvidia-smi has their numbers, the kernel log
 * only bus ids.
 */
export interface GpuRoster {
  /** What nvidia-smi says of a GPU. */
  update(gpu: { readonly busId: string } & RosterEntry): void;
  /** What the kernel log says of a GPU. */
  introduce(busId: string, uuid: string): void;
  /** Grows each time a GPU gets another number or UUID, so that faults get its present name. */
  readonly changes: number;
  /**
   * Sets the GPUs that fell off the bus by the kernel log. A change asks for a run of nvidia-smi.
   */
  setFallen(busIds: readonly string[]): void;
  hasFallen(busId: string): boolean;
  /** Notes why the driver does not use a GPU, so that all checks say the same. It holds until nvidia-smi lists the GPU. */
  refuse(fault: Fault): void;
  refusalOf(busId: string): Fault | undefined;
  /** Of one GPU, or of `all`. */
  forgetRefusal(busId: string): void;
  /** True when nvidia-smi has listed the GPU well after `lastAt`. */
  hasAnswered(busId: string, lastAt: number): boolean;
  /** The same of at least one GPU. */
  hasAnyAnswered(lastAt: number): boolean;
  /** Says that GPUs went or came back after nvidia-smi was asked. */
  requestQuery(): void;
  /** Grows with each alarm. */
  readonly queryRequests: number;
  /** The host's own libraries do not fit its driver, as after an update without a reboot. nvidia-smi sets it. */
  hasWrongLibraries: boolean;
  /** Bus ids of GPUs that do not answer, while another one of their model does. nvidia-smi sets it. */
  withWorkingTwin: readonly string[];
  labels(busId: string): { readonly gpu: string; readonly uuid: string };
  /** For people: the GPU's number, with its bus id where another GPU got that number later. */
  nameOf(busId: string): string;
  /** The number in `nameOf`; undefined for a GPU that nvidia-smi has never listed. */
  numberOf(busId: string): number | undefined;
  /** Sets the numbers that `nameOf` uses, by bus ID. */
  setNumbers(numbers: ReadonlyMap<string, number>): void;
  /**
   * True when the driver, asked well after `lastAt` and lately, wants nothing done with the GPU.
   */
  isAtPeace(busId: string, lastAt: number, nowSeconds: number): boolean;
  /** The same of every GPU, for a line that does not say which one it means. */
  areAllAtPeace(lastAt: number, nowSeconds: number): boolean;
}

const maxGpus = 64;
/** The driver may need a while to see what it wrote itself. */
const settleSeconds = 60;
const freshSeconds = 300;

export function createGpuRoster(): GpuRoster {
  const gpus = new Map<string, RosterEntry>();
  const refusals = new Map<string, Fault>();
  let changes = 0;
  let queryRequests = 0;
  let fallen = "";
  const put = (busId: string, entry: RosterEntry): void => {
    const key = busKey(busId);
    const known = gpus.get(key);
    if (known === undefined && gpus.size >= maxGpus) return;
    if (known?.index !== entry.index || known.uuid !== entry.uuid) changes += 1;
    gpus.set(key, entry);
  };
  const isAtPeace = (busId: string, lastAt: number, nowSeconds: number): boolean => {
    const gpu = gpus.get(busKey(busId));
    if (gpu === undefined || gpu.recoveryAction !== null) return false;
    return gpu.seenAt - lastAt >= settleSeconds && nowSeconds - gpu.seenAt <= freshSeconds;
  };
  let numbers: ReadonlyMap<string, number> = new Map();
  const hasAnswered = (busId: string, lastAt: number): boolean => {
    const gpu = gpus.get(busKey(busId));
    return gpu !== undefined && gpu.index !== null && gpu.seenAt - lastAt >= settleSeconds;
  };
  const numberOf = (busId: string): number | undefined => {
    const index = gpus.get(busKey(busId))?.index ?? null;
    return index === null ? undefined : (numbers.get(busKey(busId)) ?? index);
  };
  return {
    numberOf,
    hasWrongLibraries: false,
    withWorkingTwin: [],
    update: ({ busId, index, uuid, recoveryAction, seenAt }) => {
      refusals.delete(`gpu:${busKey(busId)}`);
      put(busId, { index, uuid, recoveryAction, seenAt });
    },
    introduce: (busId, uuid) => {
      if (!gpus.has(busKey(busId))) put(busId, { index: null, uuid, recoveryAction: undefined, seenAt: 0 });
    },
    get changes() {
      return changes;
    },
    setFallen: (busIds) => {
      if (busIds.join() !== fallen) queryRequests += 1;
      fallen = busIds.join();
    },
    hasFallen: (busId) => fallen.split(",").includes(busKey(busId)),
    refuse: (fault) => {
      if (refusals.size >= maxGpus && !refusals.has(fault.subject)) return;
      // Else the check of the GPUs would call it lost for half a minute more, which is an alert of its own.
      const wasListed = typeof gpus.get(fault.subject.slice("gpu:".length))?.index === "number";
      if (!refusals.has(fault.subject) && !wasListed) queryRequests += 1;
      refusals.set(fault.subject, fault);
    },
    refusalOf: (busId) => refusals.get(`gpu:${busKey(busId)}`),
    forgetRefusal: (busId) => {
      if (busId === "all") refusals.clear();
      else refusals.delete(`gpu:${busKey(busId)}`);
    },
    hasAnswered,
    hasAnyAnswered: (lastAt) => [...gpus.keys()].some((busId) => hasAnswered(busId, lastAt)),
    requestQuery: () => {
      queryRequests += 1;
    },
    get queryRequests() {
      return queryRequests;
    },
    labels: (busId) => {
      const gpu = gpus.get(busKey(busId));
      return { gpu: String(gpu?.index ?? busId), uuid: gpu?.uuid ?? "" };
    },
    nameOf: (busId) => {
      const gpu = gpus.get(busKey(busId));
      if (gpu === undefined || gpu.index === null) return busId;
      const isTaken = [...gpus.values()].some(
        ({ index, seenAt }) => index === gpu.index && seenAt > gpu.seenAt,
      );
      const number = numberOf(busId);
      return isTaken || number !== gpu.index ? `${number} (${busId})` : String(number);
    },
    setNumbers: (next) => {
      numbers = new Map([...next].map(([busId, number]) => [busKey(busId), number]));
    },
    isAtPeace,
    areAllAtPeace: (lastAt, nowSeconds) =>
      gpus.size > 0 && [...gpus.keys()].every((busId) => isAtPeace(busId, lastAt, nowSeconds)),
  };
}
