// core: pure
import type { Measure } from "@ringrift/probe-kit/internal";

/**
 * Counters as `nvidia-smi nvlink -e` names them: three on GPUs up to Hopper, the others from NVLink
 * 5 (Blackwell) on.
 */
const kinds = {
  "replay errors": "replay",
  "recovery errors": "recovery",
  "crc errors": "crc",
  "malformed packet errors": "malformed_packet",
  "buffer overrun errors": "buffer_overrun",
  "rx errors": "receive",
  "rx remote errors": "receive_remote",
  "rx general errors": "receive_general",
  "local link integrity errors": "link_integrity",
  "tx discards": "transmit_discard",
  "link recovery successful events": "recovery_successful",
  "link recovery failed events": "recovery_failed",
  "effective errors": "effective",
  "symbol errors": "symbol",
} as const;
export type NvlinkErrorKind = (typeof kinds)[keyof typeof kinds];

/** Whether a kind means damaged data, or a link that went away for a while. Links that stay away are another fault. */
export function isDamage(kind: NvlinkErrorKind): boolean {
  return !/remote|transmit|failed/.test(kind);
}

/** Errors of each link of a GPU by kind. */
export type LinkErrors = ReadonlyMap<number, Readonly<Partial<Record<NvlinkErrorKind, number>>>>;

const maxGpus = 64;
const maxLinks = 64;
const gpuLine = /^GPU \d+: .*\(UUID: (GPU-[0-9a-f-]+)\)/;
const counterLine = /^\s*Link (\d{1,2}): ([A-Za-z][A-Za-z ]{1,40}): (\d{1,15})\s*$/;

/**
 * Counters of each GPU's links, by UUID. It leaves out unknown names, sums of other counters, and
 * the buckets of forward error correction, the first of which counts correct data.
 */
export function parseNvlinkErrors(output: string): ReadonlyMap<string, LinkErrors> {
  const gpus = new Map<string, Map<number, Partial<Record<NvlinkErrorKind, number>>>>();
  let links: Map<number, Partial<Record<NvlinkErrorKind, number>>> | undefined;
  for (const line of output.split(/\r?\n/)) {
    const uuid = gpuLine.exec(line)?.[1];
    if (uuid !== undefined) {
      links = gpus.size < maxGpus ? new Map() : undefined;
      if (links !== undefined) gpus.set(uuid, links);
      continue;
    }
    const [, number, name = "", count] = counterLine.exec(line) ?? [];
    const kind = kindOf(name.toLowerCase());
    if (links === undefined || number === undefined || kind === null) continue;
    const link = Number(number);
    if (links.size >= maxLinks && !links.has(link)) continue;
    links.set(link, { ...links.get(link), [kind]: Number(count) });
  }
  return gpus;
}

function kindOf(name: string): NvlinkErrorKind | null {
  return Object.hasOwn(kinds, name) ? kinds[name as keyof typeof kinds] : null;
}

/**
 * One series for each kind, the sum over the GPU's links: a GPU with 18 links would have two
 * hundred.
 */
export function nvlinkErrorMeasures(
  links: LinkErrors,
  labels: Readonly<Record<string, string>>,
  observedAt: number,
): Measure[] {
  const sums = new Map<NvlinkErrorKind, number>();
  for (const { kind, count } of countersOf(links)) sums.set(kind, (sums.get(kind) ?? 0) + count);
  return [...sums].map(([kind, value]) => ({
    name: "gpu_nvlink_errors_total",
    labels: { ...labels, kind },
    value,
    observedAt,
  }));
}

/** The errors of one kind on one link. */
export interface LinkFinding {
  readonly link: number;
  readonly text: string;
}

/** The counters that grew between two samples. A counter that decreased was reset, and is omitted. */
export function grownErrors(
  before: LinkErrors,
  after: LinkErrors,
  isMeant: (kind: NvlinkErrorKind) => boolean,
): LinkFinding[] {
  return countersOf(after).flatMap(({ link, kind, count }) => {
    const more = count - (before.get(link)?.[kind] ?? count);
    return more > 0 && isMeant(kind) ? { link, text: `${more} ${kind.replaceAll("_", " ")}` } : [];
  });
}

export function countersOf(links: LinkErrors): { link: number; kind: NvlinkErrorKind; count: number }[] {
  return [...links].flatMap(([link, counters]) =>
    Object.entries(counters).map(([kind, count]) => ({ link, kind: kind as NvlinkErrorKind, count })),
  );
}

const maxListed = 8;

export function findingsText(findings: readonly LinkFinding[]): string {
  return findings
    .slice(0, maxListed)
    .map(({ link, text }) => `NVLink ${link}: ${text}`)
    .join(", ");
}
