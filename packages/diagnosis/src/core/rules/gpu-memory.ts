/** What PyTorch's out-of-memory message says about the whole GPU. */
export interface GpuMemory {
  readonly totalBytes: number;
  /** Present if the allocation failed because of memory outside the failing process. */
  readonly otherBytes?: number;
  /** The device index, as the process sees it. */
  readonly gpu?: number;
  /** The largest other process. */
  readonly holderPid?: number;
}

/** The other ranks' contexts and a display server stay below both. */
const minOtherRatio = 0.25;
const minOtherBytes = 2 ** 30;
/** The context, NCCL and cuDNN take up to about this share of a GPU outside PyTorch's allocator. */
const overheadRatio = 0.12;

const size = String.raw`(\d{1,20}(?:\.\d{1,6})?) ([KMGT]iB|bytes)`;
const patterns = (...sources: readonly string[]): RegExp[] =>
  sources.map((source) => new RegExp(source.replace("SIZE", size)));
const figures = {
  // PyTorch 2.1 misspells the word.
  total: patterns("total capaci?ty of SIZE", "; SIZE total capacity"),
  free: patterns("of which SIZE is free", "; SIZE free"),
  own: patterns("this process has SIZE"),
  allocated: patterns("allocated memory,? SIZE is allocated", "; SIZE already allocated"),
  cached: patterns("and SIZE is reserved", "; SIZE cached"),
  reserved: patterns("; SIZE reserved in total"),
  allowed: patterns(" SIZE allowed"),
};
const listedProcess = new RegExp(String.raw`Process (\d{1,10}) has ${size}`, "g");

export function toBytes(amount: string, unit: string): number {
  return Math.round(Number(amount) * 1024 ** ("KMGT".indexOf(unit.charAt(0).toUpperCase()) + 1));
}

/** Whether other processes hold enough of a GPU to explain an out-of-memory error. */
export function isOccupied(otherBytes: number, totalBytes: number): boolean {
  return otherBytes >= Math.max(minOtherBytes, totalBytes * minOtherRatio);
}

function figure(text: string, name: keyof typeof figures): number | undefined {
  const [, amount, unit] = figures[name].map((pattern) => pattern.exec(text)).find(Boolean) ?? [];
  return amount === undefined || unit === undefined ? undefined : toBytes(amount, unit);
}

function reservedBytes(text: string): number | undefined {
  const [allocated, cached] = [figure(text, "allocated"), figure(text, "cached")];
  return (
    figure(text, "reserved") ??
    (allocated === undefined || cached === undefined ? undefined : allocated + cached)
  );
}

/** Reads the CUDA and HIP messages of PyTorch 1.0 and later. Null if the figures are missing or cut off. */
export function readGpuMemory(text: string, requestedBytes: number): GpuMemory | null {
  const [totalBytes, free, reserved] = [figure(text, "total"), figure(text, "free"), reservedBytes(text)];
  if (totalBytes === undefined || free === undefined) return null;
  const used = totalBytes - free;
  const listed = Array.from(text.matchAll(listedProcess), ([, pid, amount = "", unit = ""]) => ({
    pid: Number(pid),
    bytes: toBytes(amount, unit),
  })).sort((a, b) => a.bytes - b.bytes);
  const measured =
    figure(text, "own") ??
    findOwn(
      listed.map(({ bytes }) => bytes),
      used,
      reserved,
    );
  const own = measured ?? reserved;
  if (own === undefined) return null;
  const otherBytes = used - own;
  const overhead = measured === undefined ? totalBytes * overheadRatio : 0;
  const wouldFit = own + requestedBytes <= (figure(text, "allowed") ?? totalBytes);
  if (!wouldFit || !isOccupied(otherBytes - overhead, totalBytes)) return { totalBytes };
  const gpu = /\bGPU (\d{1,3})\b/.exec(text)?.[1];
  const holder = listed.findLast(({ bytes }) => bytes !== own && bytes >= otherBytes / 8);
  return {
    totalBytes,
    otherBytes,
    ...(gpu && { gpu: Number(gpu) }),
    ...(holder && { holderPid: holder.pid }),
  };
}

/** In a container, PyTorch does not recognize its own PID. Its entry is the smallest that can hold its allocations. */
function findOwn(listed: readonly number[], used: number, reserved: number | undefined): number | undefined {
  if (reserved === undefined || listed.length === 0) return undefined;
  const unlisted = listed.reduce((rest, bytes) => rest - bytes, used);
  const candidates = unlisted < minOtherBytes ? listed : [...listed, unlisted];
  // The figures are rounded.
  return candidates.toSorted((a, b) => a - b).find((bytes) => bytes >= reserved * 0.99);
}
