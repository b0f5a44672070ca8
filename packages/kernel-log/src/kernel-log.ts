import { stat } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isPresent } from "@ringrift/files/internal";
import {
  createSharedStorage,
  readKernelFile,
  readMonotonicSeconds,
  readMountedDevices,
  readMountTable,
  type SharedStorage,
} from "@ringrift/probe-kit/internal";
import type { GpuRoster } from "@ringrift/probes-gpu/internal";
import { errorText } from "@ringrift/protocol/internal";
import type { KernelLogEvidence } from "./core/judge-kernel-log.ts";
import { createKernelFaults, type KernelFaults } from "./core/kernel-faults.ts";
import type { KernelLogCursor } from "./core/kernel-memory.ts";
import { mayConcernStorage, withStorageContext } from "./core/storage-context.ts";
import type { DiskFacts } from "./core/volumes.ts";
import { readDiskFacts } from "./disk-facts.ts";
import { createFileSource } from "./file-source.ts";
import { createJournalSource } from "./journal-source.ts";
import { createKmsgSource } from "./kmsg-source.ts";
import { type KernelLogMemory, loadKernelLogMemory, saveKernelLogMemory } from "./memory-file.ts";
import type { KernelLogSource, SourceOptions, SourceRead } from "./source.ts";

export interface KernelLogOptions {
  /** `journald`, a file, or a device; null is /dev/kmsg where it can be read. */
  readonly log: string | null;
  /** Where to remember what was read; null reads the whole log of this boot each time. */
  readonly memoryFile: string | null;
  readonly procRoot: string;
  /** `sys` below `hostRoot` unless given. */
  readonly sysRoot?: string;
  /** Below which the host's files lie, with its log; `/` unless given. */
  readonly hostRoot?: string;
  readonly roster: GpuRoster;
  readonly storage?: SharedStorage;
  readonly nowSeconds: () => number;
  /** The program that follows the journal; `journalctl` unless given. */
  readonly journalctl?: string;
  readonly isInPod?: boolean;
  /** Hides faults from before the start until `releaseBacklog`, since nvidia-smi may show that they are over. */
  readonly defersBacklog?: boolean;
}

/** Follows the kernel log for the checks that judge it. */
export interface KernelLog {
  /** The user has named this log, so that it must be there. */
  readonly isWanted: boolean;
  /** Reads what is new and remembers it. Callers share a read that runs. Never rejects. */
  poll(): Promise<KernelLogEvidence>;
  /** An earlier agent saved a position in the log. Known after the first poll. */
  readonly wasReadBefore: boolean;
  readonly isBacklogDeferred: boolean;
  /** Makes later polls include the faults from before the start. */
  releaseBacklog(): Promise<void>;
  close(): void;
}

const defaultLog = "dev/kmsg";
const unknownBoot = "unknown";
/** Lines without a fault may be read again after a crash, so their place is saved at leisure. */
const saveSeconds = 10;
/** Limits the first poll to 100,000 records of /dev/kmsg. */
const maxBacklogReads = 50;

export function createKernelLog(options: KernelLogOptions): KernelLog {
  const { memoryFile, nowSeconds, hostRoot = "/", sysRoot = join(hostRoot, "sys") } = options;
  const from = options.log ?? join(hostRoot, defaultLog);
  let opened: Promise<{ faults: KernelFaults; source: KernelLogSource }> | null = null;
  let source: KernelLogSource | null = null;
  let polling: Promise<KernelLogEvidence> | null = null;
  let linesRead = 0;
  let linesLost = 0;
  let memoryProblem: string | null = null;
  let saved = { cursor: "", at: Number.NEGATIVE_INFINITY };
  let isMemoryUnreadable = false;
  let closed = false;
  let wasReadBefore = false;
  let isFirstRead = true;
  let isDeferred = options.defersBacklog ?? false;
  const startedAt = nowSeconds();
  const { fileSystems, lostDevices } = options.storage ?? createSharedStorage();
  let appliedLoss = lostDevices.current;
  fileSystems.refresh = () => poll().catch(() => {});

  async function loadMemory(): Promise<KernelLogMemory | null> {
    if (memoryFile === null) return null;
    const result = await loadKernelLogMemory(memoryFile);
    isMemoryUnreadable = result.state === "unreadable";
    if (result.state === "unreadable")
      memoryProblem = `failed to read ${memoryFile}: ${errorText(result.error)}`;
    else if (result.state === "corrupt")
      memoryProblem = `${memoryFile} was corrupt, so messages from this boot will be reported again`;
    else memoryProblem = null;
    return result.state === "loaded" ? result.value : null;
  }

  /** Replaying the log from the saved position merges the saved faults with the newer ones. */
  async function retryMemory(): Promise<void> {
    const memory = await loadMemory();
    if (memory === null) return;
    source?.close();
    isFirstRead = true;
    opened = open(memory);
  }

  async function open(
    memory: KernelLogMemory | null,
  ): Promise<{ faults: KernelFaults; source: KernelLogSource }> {
    const bootId = await readBootId(options.procRoot);
    wasReadBefore = memory?.cursor != null;
    const sourceOptions: SourceOptions = {
      bootId,
      isInPod: options.isInPod ?? false,
      // Without a boot id it is not known whether the place is in this log.
      cursor: bootId === unknownBoot ? null : (memory?.cursor ?? null),
      clock: () => ({ wall: nowSeconds(), monotonic: readMonotonicSeconds() }),
    };
    source = await openSource(
      from,
      { hostRoot, journalctl: options.journalctl ?? "journalctl" },
      sourceOptions,
    );
    const lookAtDisk = (name: string): DiskFacts => readDiskFacts(options.procRoot, sysRoot, name);
    const isLoaded = (name: string): boolean => isPresent(join(sysRoot, "module", name));
    const faults = createKernelFaults(bootId, options.roster, memory?.faults ?? null, lookAtDisk, isLoaded);
    return { faults, source };
  }

  async function read(): Promise<KernelLogEvidence> {
    if (isMemoryUnreadable) await retryMemory();
    opened ??= loadMemory().then(open);
    const { faults, source: reader } = await opened;
    const found = await (isFirstRead ? readToEnd(reader) : reader.read());
    let mustSave = false;
    const take = (lines: SourceRead["lines"]): void => {
      for (const line of lines) mustSave = faults.take(line, nowSeconds()) || mustSave;
    };
    const backlog = isFirstRead
      ? found.lines.findLastIndex(({ at }) => at === null || at <= startedAt) + 1
      : 0;
    take(found.lines.slice(0, backlog));
    if (!isDeferred) faults.release();
    else if (isFirstRead) faults.defer(nowSeconds());
    const isStale = isFirstRead || appliedLoss !== lostDevices.current;
    isFirstRead = false;
    take(found.lines.slice(backlog));
    faults.settle(nowSeconds());
    fileSystems.current = faults.fileSystems();
    if (mustSave || isStale) await addStorageContext(faults);
    linesRead += found.lines.length;
    linesLost += found.lost;
    // Saved before it is reported: a crash in between loses an error and does not repeat it.
    if (found.cursor !== null && !isMemoryUnreadable) await save(faults, found.cursor, mustSave);
    return { faults, problem: found.problem, from, linesRead, linesLost, memoryProblem };
  }

  async function addStorageContext(faults: KernelFaults): Promise<void> {
    if (faults.hasHostFault(mayConcernStorage, nowSeconds())) {
      await lostDevices.refresh?.();
      const places = { procRoot: options.procRoot, hostRoot };
      const table = await readMountTable(places, new AbortController().signal).catch(() => "");
      const mounted = readMountedDevices(table, sysRoot);
      if (faults.amendHostFaults((fault) => withStorageContext(fault, mounted, lostDevices.current)))
        saved = { cursor: "", at: Number.NEGATIVE_INFINITY };
    }
    appliedLoss = lostDevices.current;
  }

  function poll(): Promise<KernelLogEvidence> {
    polling ??= read().finally(() => {
      polling = null;
      if (closed) source?.close();
    });
    return polling;
  }

  async function save(faults: KernelFaults, cursor: KernelLogCursor, must: boolean): Promise<void> {
    const isNew = cursor.position !== saved.cursor;
    if (memoryFile === null || !isNew || (!must && nowSeconds() - saved.at < saveSeconds)) return;
    try {
      await saveKernelLogMemory(memoryFile, { cursor, faults: faults.memory() });
      saved = { cursor: cursor.position, at: nowSeconds() };
    } catch (error) {
      memoryProblem = `failed to write ${memoryFile}: ${errorText(error)}`;
    }
  }

  return {
    isWanted: options.log !== null,
    poll,
    get wasReadBefore() {
      return wasReadBefore;
    },
    get isBacklogDeferred() {
      return isDeferred;
    },
    releaseBacklog: async () => {
      if (!isDeferred) return;
      // A read in progress may have settled before nvidia-smi responded.
      await polling;
      isDeferred = false;
      // Saves the verdict even if no further line arrives.
      saved = { cursor: "", at: Number.NEGATIVE_INFINITY };
    },
    close: () => {
      closed = true;
      if (polling === null) source?.close();
    },
  };
}

/** A verdict on part of the backlog would miss later errors, and the lines that resolve earlier ones. */
async function readToEnd(source: KernelLogSource): Promise<SourceRead> {
  let all = await source.read();
  for (let reads = 1; all.hasMore === true && reads < maxBacklogReads; reads += 1) {
    await nextTurn();
    const next = await source.read();
    all = { ...next, lines: all.lines.concat(next.lines), lost: all.lost + next.lost };
  }
  return all;
}

async function readBootId(procRoot: string): Promise<string> {
  const path = join(procRoot, "sys/kernel/random/boot_id");
  const text = await readKernelFile(path, new AbortController().signal).catch(() => null);
  return text?.trim() || unknownBoot;
}

async function openSource(
  from: string,
  { hostRoot, journalctl }: { readonly hostRoot: string; readonly journalctl: string },
  options: SourceOptions,
): Promise<KernelLogSource> {
  if (from === "journald") return createJournalSource(journalctl, options, hostRoot);
  const isDevice = await stat(from).then(
    (found) => found.isCharacterDevice(),
    () => from === join(hostRoot, defaultLog),
  );
  return isDevice ? createKmsgSource(from, options) : createFileSource(from, options);
}
