import { diagnoseLogs, restartPhrases } from "@ringrift/diagnosis/internal";
import type { LogFinding, OutputStatus } from "@ringrift/protocol/internal";
import type { RunOutput } from "../ends/job-outcome.ts";
import type { KnownRank } from "../ranks/known-rank.ts";
import { attemptKey } from "../ranks/run-end.ts";
import { createFileAccess, type FileSize, type HeldFile, holdFile } from "./held-file.ts";
import { createOutputPaths, type OutputPath } from "./output-paths.ts";
import { scanOutput, scanReportedErrors } from "./scan-output.ts";

const maxTailBytes = 4 * 1024 * 1024;
const maxBytesPerRun = 16 * 1024 * 1024;
const maxHeldFiles = 256;
/** A shell or Slurm creates the file just before it starts the process. */
const creationLeadSeconds = 2;
/** The ranks of one launch share a measurement of the file. */
const sizeFreshSeconds = 1;

/** Holds the output files of running ranks, whose links in procfs vanish at exit, and reads their tails afterwards. */
export interface JobOutputs {
  hold(rank: KnownRank, signal: AbortSignal): Promise<void>;
  /** @param isSuperseded Whether another launch has followed, whose output is then left out. */
  read(group: readonly KnownRank[], signal: AbortSignal, isSuperseded?: boolean): Promise<RunOutput>;
  /** Releases the files of all other processes. */
  keepOnly(ranks: readonly KnownRank[]): void;
}

interface Output {
  readonly file: HeldFile;
  /** By process. */
  readonly writers: Map<string, Writer>;
  measured: { readonly at: number; readonly size: Promise<FileSize | null> } | null;
  isShared: boolean;
}

interface Writer {
  readonly attempt: string;
  readonly startTicks: number;
  readonly startedAt: number;
  readonly command: string;
  isDirect: boolean;
  readonly isContainerLog: boolean;
  /** A file that was created before this time may begin with the output of earlier attempts. */
  readonly launchedAt: number;
  readonly sizeAtStart: Promise<FileSize | null>;
}

const processKey = ({ pid, startTicks }: KnownRank): string => `${pid} ${startTicks}`;

export function createJobOutputs(hostRoot: string, nowSeconds: () => number): JobOutputs {
  const pathsOf = createOutputPaths(hostRoot);
  const access = createFileAccess(nowSeconds);
  const outputs = new Map<string, Output>();
  /** Processes that were seen alive. */
  const inspected = new Set<string>();
  /** By file, the first launch that it was read for. It outlives the hold, because a retry can come minutes later. */
  const firstReaders = new Map<string, string>();

  async function attach(rank: KnownRank, { path, via, leadSeconds }: OutputPath): Promise<void> {
    const file = await holdFile(path);
    if (file === null) return;
    const isDirect = via === "rank";
    const known = outputs.get(file.identity);
    if (known !== undefined || outputs.size >= maxHeldFiles) file.close();
    else outputs.set(file.identity, { file, writers: new Map(), measured: null, isShared: false });
    const output = outputs.get(file.identity);
    const writer = output?.writers.get(processKey(rank));
    if (writer !== undefined) writer.isDirect &&= isDirect;
    if (output === undefined || writer !== undefined) return;
    if (output.measured === null || nowSeconds() - output.measured.at > sizeFreshSeconds)
      output.measured = { at: nowSeconds(), size: access.size(output.file) };
    const launchedAt = (rank.startedAt ?? Number.POSITIVE_INFINITY) - leadSeconds - creationLeadSeconds;
    output.writers.set(processKey(rank), {
      attempt: attemptKey(rank),
      startTicks: rank.startTicks,
      command: rank.command,
      startedAt: rank.startedAt ?? 0,
      isDirect,
      isContainerLog: via === "container",
      launchedAt,
      sizeAtStart: output.measured.size,
    });
  }

  async function hold(rank: KnownRank, signal: AbortSignal): Promise<void> {
    // A notebook's output is that of its server, and errors in its cells end nothing.
    if (rank.isInteractive === true || rank.owner.kind === "unknown") return;
    if (rank.process !== "ended") inspected.add(processKey(rank));
    for (const path of await pathsOf(rank, signal)) await attach(rank, path);
  }

  function hasEarlierLaunch(file: string, group: readonly KnownRank[]): boolean {
    const keys = group.map(processKey);
    const first = firstReaders.get(file) ?? keys[0] ?? "";
    firstReaders.set(file, first);
    if (firstReaders.size > maxHeldFiles) firstReaders.delete(firstReaders.keys().next().value ?? "");
    return !keys.includes(first);
  }

  async function readOne(
    output: Output,
    group: readonly KnownRank[],
    limit: number,
    isSuperseded: boolean,
  ): Promise<readonly LogFinding[] | null> {
    const own = group.filter((rank) => output.writers.has(processKey(rank)));
    const writers = own.flatMap((rank) => output.writers.get(processKey(rank)) ?? []);
    const size = await access.size(output.file);
    if (size === null) return null;
    const isReused = hasEarlierLaunch(`${output.file.identity} ${size.createdAt}`, group);
    const offsetOf = async ({ launchedAt, sizeAtStart }: Writer): Promise<number | undefined> =>
      size.createdAt >= launchedAt && !isReused ? 0 : (await sizeAtStart)?.bytes;
    const offsets = (await Promise.all(writers.map(offsetOf))).flatMap((offset) => offset ?? []);
    if (offsets.length === 0) return null;
    const offset = Math.min(...offsets);
    const bytes = Math.min(limit, size.bytes < offset ? size.bytes : size.bytes - offset);
    const tail = bytes === 0 ? "" : await access.tail(output.file, bytes);
    if (tail === null) return null;
    const text = isSuperseded
      ? ownPart(tail, size.bytes - bytes, await nextLaunchOffset(output, group))
      : tail;
    // With one rank on this node, a file may be shared with ranks on other nodes. A container's log is not.
    const ranks = new Set(own.map(({ rank }) => rank));
    const isOwnFile =
      writers.every(({ isDirect }) => isDirect) &&
      group.some(({ rank }) => rank !== null && !ranks.has(rank));
    const isPerRank =
      ranks.size === 1 && (isOwnFile || writers.every(({ isContainerLog }) => isContainerLog));
    const writer = isPerRank ? (own[0]?.rank ?? null) : null;
    const findings = (await scanOutput(text)).map((finding) => ({
      ...finding,
      rank: finding.rank ?? writer,
    }));
    return isSuperseded ? withRootCause(findings, group) : findings;
  }

  return {
    hold,
    async read(group, signal, isSuperseded = false) {
      // The kubelet may have rotated or only just linked a container's log.
      for (const rank of group) if (rank.containerId !== undefined) await hold(rank, signal);
      const own = [...outputs.values()].filter(({ writers }) =>
        group.some((rank) => writers.has(processKey(rank))),
      );
      const usable = own.filter(({ isShared }) => !isShared);
      const limit = Math.min(maxTailBytes, Math.floor(maxBytesPerRun / usable.length));
      const logs = (
        await Promise.all(usable.map((output) => readOne(output, group, limit, isSuperseded)))
      ).filter((log) => log !== null);
      const wasSeen = group.some((rank) => inspected.has(processKey(rank)));
      const status = statusOf(logs.length, usable.length, own.length, wasSeen);
      if (logs.flat().length === 0) return { status, logs: [await scanReportedErrors(group)] };
      // srun --kill-on-bad-exit can drop the rest of a traceback.
      const isCut = diagnoseLogs(logs).deciding[0]?.rule === "cut_traceback";
      return { status, logs: isCut ? [...logs, await scanReportedErrors(group)] : logs };
    },
    keepOnly(ranks) {
      if (outputs.size + inspected.size === 0) return;
      const kept = new Map(ranks.map((rank) => [processKey(rank), rank]));
      for (const key of inspected) if (!kept.has(key)) inspected.delete(key);
      for (const [identity, output] of outputs) {
        const { writers } = output;
        for (const key of writers.keys()) if (!kept.has(key)) writers.delete(key);
        const running = [...writers].filter(([key]) => kept.get(key)?.process !== "ended");
        output.isShared ||= new Set(running.map(([, { attempt }]) => attempt)).size > 1;
        if (writers.size > 0) continue;
        output.file.close();
        outputs.delete(identity);
      }
    },
  };
}

/** Before a restart, torchrun prints no summary, and names the first failure only by its PID and local rank. */
function withRootCause(findings: readonly LogFinding[], group: readonly KnownRank[]): readonly LogFinding[] {
  const [exit, ...others] = findings.filter(({ rule }) => rule === "worker_exit" || rule === "root_cause");
  const rank = group.find(({ pid }) => pid === exit?.pid)?.rank ?? null;
  if (rank === null || others.length > 0) return findings;
  return findings.map((finding) => (finding === exit ? { ...finding, rule: "root_cause", rank } : finding));
}

/** Where the output of the launch after this one begins. */
async function nextLaunchOffset(
  { writers }: Output,
  group: readonly KnownRank[],
): Promise<number | undefined> {
  const [next] = [...writers.values()]
    .filter(
      (writer) =>
        group.every(
          ({ startTicks, aliveAt }) => writer.startTicks > startTicks && writer.startedAt >= aliveAt,
        ) && group.some(({ command }) => command === writer.command),
    )
    .sort((a, b) => a.startTicks - b.startTicks);
  return (await next?.sizeAtStart)?.bytes;
}

/** Cuts the tail, which begins at byte `start` of its file, before the next launch. */
function ownPart(tail: string, start: number, end = Number.POSITIVE_INFINITY): string {
  const text = Buffer.from(tail)
    .subarray(0, Math.max(0, end - start))
    .toString();
  // The scanner discards everything before a launcher's announcement of the next launch.
  return restartPhrases.reduce((rest, phrase) => rest.replaceAll(phrase, ""), text);
}

function statusOf(read: number, usable: number, found: number, wasSeen: boolean): OutputStatus {
  if (read > 0) return "read";
  if (usable > 0) return "unreadable";
  if (found > 0) return "shared";
  return wasSeen ? "not_a_file" : "missed";
}
