// core: pure

import type { HostParts } from "@ringrift/probe-kit";
import type { Measure, Part, ShortPart } from "@ringrift/probe-kit/internal";
import { isModule } from "./gpu-model.ts";
import {
  findingsText,
  grownErrors,
  isDamage,
  type LinkErrors,
  type LinkFinding,
  nvlinkErrorMeasures,
  parseNvlinkErrors,
} from "./nvlink-errors.ts";
import { NvlinkHistory } from "./nvlink-history.ts";
import { absent, isFailedRead } from "./smi-value.ts";

interface Nvlink {
  readonly link: number;
  /** Null where nvidia-smi prints something else, such as an error. */
  readonly active: boolean | null;
  readonly bytesPerSecond: number;
  /** The state is not an error, but has a format that this version cannot parse. */
  readonly isUnfamiliar?: true;
}

const maxGpus = 64;
const maxLinks = 64;
/** The numbers of more links do not fit into a summary. */
const mostNamed = 6;
/** Stands for the one sentence that newer drivers print for a GPU without an active link. */
const allInactive: Nvlink = { link: -1, active: false, bytesPerSecond: 0 };
/** Fewer modules are the share of a virtual machine, which often has no NVLink. */
export const leastOnBoard = 4;
export const noActiveLink = "no active NVLinks on any GPU of the baseboard";
const gpuLine = /^GPU \d+: .*\(UUID: (GPU-[0-9a-f-]+)\)/;
const linkLine =
  /^\s*Link (\d{1,2}): (?:(\d+(?:\.\d+)?) GB\/s|<?(inactive|disabled|down|off)\b.*|(\S.*))\s*$/i;

/** Links of each GPU, by UUID, as `nvidia-smi nvlink -s` prints them; a line of another form is passed over. */
export function parseNvlinks(output: string): ReadonlyMap<string, readonly Nvlink[]> {
  const gpus = new Map<string, Nvlink[]>();
  let links: Nvlink[] | undefined;
  for (const line of output.split(/\r?\n/)) {
    const uuid = gpuLine.exec(line)?.[1];
    if (uuid !== undefined) {
      links = gpus.size < maxGpus ? [] : undefined;
      if (links !== undefined) gpus.set(uuid, links);
    }
    const link = parseLink(line);
    if (link !== null && links !== undefined && links.length < maxLinks) links.push(link);
  }
  return gpus;
}

function parseLink(line: string): Nvlink | null {
  if (/all links are inactive/i.test(line)) return allInactive;
  const [, link, speed, inactive, other] = linkLine.exec(line) ?? [];
  if (link === undefined) return null;
  if (other !== undefined && !isFailedRead(other) && absent(other).absence === "unknown")
    return { link: Number(link), active: null, bytesPerSecond: 0, isUnfamiliar: true };
  const active = speed !== undefined ? true : inactive === undefined ? null : false;
  return {
    link: Number(link),
    active,
    bytesPerSecond: Number(speed ?? 0) * (line.includes("Gb/s") ? 1e9 / 8 : 1e9),
  };
}

/**
 * Where the driver only says that all links are inactive, these are the ones that the GPU had. On a board they are also those that the
 * others have; a card in a slot may simply have no bridge.
 */
function withUnlisted(
  gpus: ReadonlyMap<string, readonly Nvlink[]>,
  known: readonly Part[],
  isBoard: boolean,
): ReadonlyMap<string, readonly Nvlink[]> {
  const ofAll = isBoard ? [...gpus.values()].flat().map(({ link }) => link) : [];
  return new Map(
    [...gpus].map(([uuid, links]) => {
      if (links[0] !== allInactive) return [uuid, links];
      const before = known.filter(({ id }) => id.startsWith(`${uuid}/`)).map(({ name }) => Number(name));
      const numbers = [...new Set([...ofAll, ...before])].filter((link) => link !== allInactive.link);
      return [uuid, numbers.sort((a, b) => a - b).map((link) => ({ ...allInactive, link }))];
    }),
  );
}

function activeCount(links: readonly Nvlink[]): number {
  return links.filter(({ active }) => active).length;
}

function countModules(output: string): number {
  return (output.match(/^GPU \d+: .*\(UUID/gm) ?? []).filter(isModule).length;
}

/** The GPUs of a board on which no link is active. They have no neighbour that shows what is usual. */
function deadBoard(output: string): readonly string[] {
  const gpus = [...parseNvlinks(output)];
  const isDead = gpus.every(([, links]) => links.length > 0 && links.every(({ active }) => active === false));
  return isDead && countModules(output) >= leastOnBoard ? gpus.map(([uuid]) => uuid) : [];
}

export interface NvlinkErrors {
  /** For example, "NVLink 14" or "18 NVLinks". */
  readonly links: string;
  readonly evidence: string;
}

function describeErrors(findings: readonly LinkFinding[]): NvlinkErrors | null {
  const links = [...new Set(findings.map(({ link }) => link))].sort((a, b) => a - b);
  if (links.length === 0) return null;
  return {
    links: links.length > mostNamed ? `${links.length} NVLinks` : `NVLink ${links.join(", ")}`,
    evidence: findingsText(findings),
  };
}

/** What is known of the NVLinks of a host's GPUs. */
export interface NvlinkWatch {
  /** @param busIdOf Where the GPU with a UUID sits, so that the links of a GPU that was replaced are found again. */
  take(output: string, observedAt: number, busIdOf?: (uuid: string) => string): void;
  /** What `nvidia-smi nvlink -e` printed; null when it failed. */
  takeErrors(output: string | null, observedAt: number): void;
  /** Forgets the last answer, so that an old one does not pass for a new one; not which links there were. */
  lose(): void;
  /** False once it is known that no GPU here has a link. */
  readonly worthAsking: boolean;
  /**
   * Links of a GPU that are down and were active before, or are active on the other GPUs, and those that failed to recover since
   * the answer before; null when there are none, or it is not known.
   */
  fault(uuid: string): string | null;
  /** Errors that recur over hours, or grew in 2 consecutive samples; null for none. */
  errors(uuid: string): NvlinkErrors | null;
  /** Bytes a second of the slowest active link of a GPU; null without one. */
  readonly slowest: (uuid: string) => number | null;
  /** Whether errors grew for the first time, so that only the next answer says whether they go on. */
  readonly awaitsErrors: boolean;
  /** Links of a GPU whose state could not be read; null when all were, or there are none. */
  unread(uuid: string): string | null;
  hasUnfamiliarState(uuid: string): boolean;
  /** Whether errors that recurred before this agent started may still do so. Its history begins empty. */
  lacksHistory(uuid: string, now: number): boolean;
  measures(labels: { readonly gpu: string; readonly uuid: string }): Measure[];
}

export function createNvlinkWatch(parts: HostParts): NvlinkWatch {
  let down: readonly ShortPart[] = [];
  let dead: readonly string[] = [];
  let current: ReadonlyMap<string, readonly Nvlink[]> = new Map();
  let takenAt = 0;
  let errors: ReadonlyMap<string, LinkErrors> = new Map();
  let errorsBefore: ReadonlyMap<string, LinkErrors> = new Map();
  let errorsTakenAt = 0;
  const history = new NvlinkHistory();
  const lostLinks = (uuid: string): string | null => {
    const ofGpu = down.filter(({ part }) => part.id.startsWith(`${uuid}/`));
    if (ofGpu.length === 0) {
      const isOpen = dead.includes(uuid) && !parts.known("nvlink").some(({ id }) => id === uuid);
      return isOpen ? noActiveLink : null;
    }
    const names = ofGpu.map(({ part }) => part.name).join(", ");
    const wasUp = ofGpu.some(({ by }) => by === "before");
    // Where GPUs are wired to one another without a switch, each leaves other links unused.
    const own = activeCount(current.get(uuid) ?? []);
    const better = [...current.values()].filter((links) => activeCount(links) > own);
    const linked = [...current.values()].filter(({ length }) => length > 0);
    if (!wasUp && better.length * 2 <= linked.length) return null;
    if (ofGpu.length > mostNamed)
      return `${ofGpu.length} NVLinks ${wasUp ? "went down" : "are down, but up on the other GPUs"}`;
    return wasUp ? `NVLink ${names} went down` : `NVLink ${names} is down, but up on the other GPUs`;
  };
  const failedLinks = (uuid: string): string | null => {
    const [before, after] = [errorsBefore.get(uuid), errors.get(uuid)];
    if (before === undefined || after === undefined) return null;
    return findingsText(grownErrors(before, after, (kind) => kind === "recovery_failed")) || null;
  };
  /** GPUs whose errors grew, with how many answers in a row showed that. */
  let growing: ReadonlyMap<string, { readonly findings: readonly LinkFinding[]; readonly times: number }> =
    new Map();
  const countGrowth = (): void => {
    growing = new Map(
      [...errors].flatMap(([uuid, links]) => {
        const findings = grownErrors(errorsBefore.get(uuid) ?? new Map(), links, isDamage);
        return findings.length === 0
          ? []
          : [[uuid, { findings, times: (growing.get(uuid)?.times ?? 0) + 1 }]];
      }),
    );
  };
  let worthAsking = true;
  let isLost = false;
  return {
    take: (output, observedAt, busIdOf = (uuid) => uuid) => {
      current = withUnlisted(parseNvlinks(output), parts.known("nvlink"), countModules(output) > 0);
      takenAt = observedAt;
      isLost = false;
      const seen = [...current].flatMap(([uuid, links]) =>
        links.map(({ link, active }) => ({
          id: `${uuid}/${link}`,
          place: `${busIdOf(uuid)}/${link}`,
          name: String(link),
          model: `link ${link}`,
          size: active === null ? null : Number(active),
        })),
      );
      dead = deadBoard(output);
      // As a part that does not work, a GPU without links is remembered once somebody accepts it.
      seen.push(...dead.map((id) => ({ id, place: busIdOf(id), name: "none", model: "", size: 0 })));
      // The links of a GPU that is gone are not missed beside it.
      down = parts.update("nvlink", seen).filter(({ now }) => now === 0);
      // Asked again while a GPU may come back with its links.
      worthAsking = seen.length > 0 || parts.known("nvlink").length > 0;
    },
    takeErrors: (output, observedAt) => {
      if (errors.size > 0) errorsBefore = errors;
      errors = output === null ? new Map() : parseNvlinkErrors(output);
      errorsTakenAt = observedAt;
      history.observe(errors, observedAt);
      if (output !== null) countGrowth();
    },
    lose: () => {
      current = new Map();
      down = [];
      dead = [];
      isLost = true;
      if (errors.size > 0) errorsBefore = errors;
      errors = new Map();
      growing = new Map();
    },
    get worthAsking() {
      return worthAsking;
    },
    fault: (uuid) => {
      const faults = [lostLinks(uuid), failedLinks(uuid)].filter((fault) => fault !== null);
      return faults.length === 0 ? null : faults.join("; ");
    },
    errors: (uuid) => {
      const grown = growing.get(uuid);
      const sustained = grown === undefined || grown.times < 2 ? [] : grown.findings;
      const recurring = history.findings(uuid);
      const others = sustained.filter(({ link }) => !recurring.some((finding) => finding.link === link));
      return describeErrors([...recurring, ...others]);
    },
    slowest: (uuid) => {
      const speeds = (current.get(uuid) ?? [])
        .filter(({ active }) => active)
        .map((link) => link.bytesPerSecond);
      return speeds.length === 0 ? null : Math.min(...speeds);
    },
    get awaitsErrors() {
      return [...growing.values()].some(({ times }) => times === 1);
    },
    unread: (uuid) => {
      if (isLost)
        return parts.known("nvlink").some(({ id }) => id.startsWith(`${uuid}/`)) ? "all NVLinks" : null;
      const links = (current.get(uuid) ?? []).filter((link) => link.active === null && !link.isUnfamiliar);
      return links.length === 0 ? null : `NVLink ${links.map(({ link }) => link).join(", ")}`;
    },
    lacksHistory: (uuid, now) => history.isTooShort(uuid, now),
    hasUnfamiliarState: (uuid) => (current.get(uuid) ?? []).some((link) => link.isUnfamiliar),
    measures: (labels) => {
      const links = current.get(labels.uuid) ?? [];
      const counted = nvlinkErrorMeasures(errors.get(labels.uuid) ?? new Map(), labels, errorsTakenAt);
      if (links.length === 0) return counted;
      const total = links.some(({ active }) => active === null)
        ? null
        : links.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0);
      return [
        ...links.map(({ link, active }) => ({
          name: "gpu_nvlink_active",
          labels: { ...labels, link: String(link) },
          value: active === null ? null : Number(active),
          observedAt: takenAt,
        })),
        { name: "gpu_nvlink_bytes_per_second", labels, value: total, observedAt: takenAt },
        ...counted,
      ];
    },
  };
}
