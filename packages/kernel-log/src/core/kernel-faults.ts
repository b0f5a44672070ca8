import type { FileSystemState, OomKill } from "@ringrift/probe-kit/internal";
import type { GpuRoster } from "@ringrift/probes-gpu/internal";
import type { GpuError } from "@ringrift/protocol";
import { beginsDriverLoad, clearedSubject, isDriverLoad } from "./ending-line.ts";
import { gpuFault, judgedAnew, tellsRecovered, worseOf } from "./gpu-fault.ts";
import { isResolvedByOpenModule } from "./gpu-rules/nvidia-modules.ts";
import {
  besideRoster,
  isOfNoGpu,
  isOfStart,
  isOverByRoster,
  isOverWithoutName,
  needsNoReset,
  refusedGpus,
} from "./gpu-rules/roster-view.ts";
import { createHostFaults, type HostFaults } from "./host-faults.ts";
import type { KernelLine } from "./kernel-line.ts";
import type { ErrorCount, KeptFault, KernelMemory, LoggedFault } from "./kernel-memory.ts";
import { createOpenFaults } from "./open-faults.ts";
import { createProgramFailures, type SuspectGpu } from "./program-failures.ts";
import { createRecurrence } from "./recurrence.ts";
import type { DiskFacts } from "./volumes.ts";
import { createWholeMessages } from "./whole-messages.ts";
import { fellOffTheBus, workRemoved, xidEntry } from "./xid-catalog.ts";
import { isSimulated, parseGpuIdentity, parseXidLine, type XidLine } from "./xid-line.ts";

/** Errors in a report; older ones are in the event log. */
const maxErrors = 32;
const errorAgeSeconds = 86_400;
/** Series of one host's error counter. */
const maxCounts = 256;
/** An error that goes on is reported again after this long. */
const reportAgainSeconds = 600;
const maxReported = 1024;
/** Errors reported in a minute over all GPUs; the others are counted. */
const maxPerMinute = 20;
/** From the first GPU that a driver starts to the line that it is loaded. */
const driverStartSeconds = 120;

/** What the lines of the kernel log add up to. */
export interface KernelFaults {
  /** Takes the next line. @returns true when it has a fault, so that it must not be lost. */
  take(line: KernelLine, nowSeconds: number): boolean;
  /** Hides the current faults and their errors until `release`. A fault that gets another line is visible again. */
  defer(nowSeconds: number): void;
  release(): void;
  gpuFaults(nowSeconds: number): readonly KeptFault[];
  hostFaults(nowSeconds: number): readonly KeptFault[];
  readonly amendHostFaults: HostFaults["amend"];
  /** Includes deferred faults. */
  hasHostFault(matches: (fault: KeptFault) => boolean, nowSeconds: number): boolean;
  fileSystems(): ReadonlyMap<string, FileSystemState>;
  /** GPUs on which different programs failed within a week. */
  suspectGpus(nowSeconds: number): readonly SuspectGpu[];
  /** The last errors of GPUs and switches, oldest first. */
  errors(nowSeconds: number): readonly GpuError[];
  oomKills(): readonly OomKill[];
  errorCounts(): readonly ErrorCount[];
  kindCounts(): Readonly<Record<string, number>>;
  /** Ends a read: reports open errors, and ends faults that the driver no longer has. */
  settle(nowSeconds: number): void;
  /** Grows with each change that should be reported at once. */
  readonly changes: { readonly gpu: number; readonly host: number };
  /** Lines with a fault, reported or not. */
  readonly counted: { readonly gpu: number; readonly host: number };
  /** Errors that were counted and not reported, because there were too many in a minute. */
  readonly unreported: number;
  memory(): KernelMemory;
}

export function createKernelFaults(
  bootId: string,
  roster: GpuRoster,
  saved: KernelMemory | null = null,
  lookAtDisk?: (name: string) => DiskFacts,
  isModuleLoaded: (name: string) => boolean = () => false,
): KernelFaults {
  const sameBoot = saved?.bootId === bootId;
  const gpuBook = createOpenFaults(sameBoot ? saved.gpuFaults.map(judgedAnew) : []);
  const ofHost = createHostFaults(saved, sameBoot, lookAtDisk);
  const wholeMessages = createWholeMessages();
  const recurrence = createRecurrence(saved?.recurring ?? []);
  const programFailures = createProgramFailures(
    saved?.programFailures ?? [],
    (busId) => roster.labels(busId).uuid,
  );
  // A reboot ends the faults of GPUs, so what to do about their errors holds no more.
  let errors: readonly GpuError[] = (sameBoot ? saved.errors : []).map((error) => ({
    ...error,
    toldBefore: true,
  }));
  const counts = new Map(
    (saved?.errorCounts ?? []).slice(0, maxCounts).map((count) => [countKey(count), count]),
  );
  const reportedAt = new Map<string, number>();
  let reportTimes: number[] = [];
  let pending: { readonly key: string; readonly error: GpuError }[] = [];
  let changes = 0;
  let counted = 0;
  let unreported = 0;
  let caughtUp = false;
  /** By identity: each new line replaces the object of its fault. */
  let deferred: ReadonlySet<KeptFault> = new Set();
  let deferredSuspects: ReadonlySet<string> = new Set();
  const isVisible = (fault: KeptFault): boolean => !deferred.has(fault);

  function takeError(line: KernelLine, xid: XidLine, nowSeconds: number): void {
    const at = Math.min(line.at ?? nowSeconds, nowSeconds);
    countError(xid);
    counted += 1;
    const fault = recurrence.judge(gpuFault(xid), line.bootId, at);
    // One event removes the work of all programs, so that says nothing against the GPU.
    const ofProgram =
      xid.kind === "xid" && xid.code !== workRemoved && xidEntry(xid.code)?.ofProgram === true;
    if (ofProgram && programFailures.note(xid.busId, xid.processName, at, nowSeconds)) changes += 1;
    // An application that crashed days before the first start of the agent is not reported.
    if (nowSeconds - at > fault.windowSeconds) return;
    if (tellsRecovered(xid)) endReset(xid.busId);
    const known = gpuBook.current(nowSeconds).find(({ key }) => key === fault.key);
    const { count } = gpuBook.note(worseOf(known, fault), line.bootId, at);
    // It begins, or begins again after it was over: earlier reports were about an earlier fault.
    if (count === 1) forgetReports(fault);
    prepare(line, xid, fault, at, nowSeconds);
  }

  /** Ends faults of GPUs that were repaired. What to do about their errors holds no more. */
  function repair(isOver: (fault: KeptFault) => boolean): void {
    const over = new Set<string>();
    gpuBook.end((fault) => {
      if (isOver(fault)) over.add(fault.key);
      return over.has(fault.key);
    });
    errors = errors.filter(
      ({ gpu, xid, sxid }) => !over.has(xid === null ? `sxid/${gpu}/${sxid}` : `xid/${gpu}/${xid}`),
    );
  }

  /** A reset ends what asked for one, and what ran on the GPU; null is every GPU. */
  function endReset(busId: string | null): void {
    repair(
      ({ action, subject }) =>
        (busId === null || subject === busId) && (action === "reset_gpu" || action === "restart_app"),
    );
  }

  function forgetReports({ key, action }: LoggedFault): void {
    for (const reported of reportedAt.keys())
      if (reported.startsWith(`${key}/${action}/`)) reportedAt.delete(reported);
    pending = pending.filter((item) => item.key !== key);
  }

  function prepare(line: KernelLine, xid: XidLine, fault: LoggedFault, at: number, nowSeconds: number): void {
    // Each program that fails is reported: otherwise the second job would be missing.
    const reportKey = `${fault.key}/${fault.action}/${xid.processName ?? ""}`;
    const before = reportedAt.get(reportKey);
    if (before !== undefined && nowSeconds - before < reportAgainSeconds) return;
    if (reportedAt.size >= maxReported) reportedAt.clear();
    reportedAt.set(reportKey, nowSeconds);
    const { uuid } = roster.labels(xid.busId);
    const error: GpuError = {
      id: `${line.bootId}/${line.position}`,
      gpu: xid.busId,
      ...(uuid === "" ? {} : { uuid }),
      xid: xid.kind === "xid" ? xid.code : null,
      sxid: xid.kind === "sxid" ? xid.code : null,
      ...(xid.pid === null ? {} : { pid: xid.pid }),
      ...(xid.processName === null ? {} : { program: xid.processName }),
      severity: fault.severity,
      reason: fault.reason,
      action: fault.advice,
      bootId: line.bootId,
      at,
      foundAt: nowSeconds,
      toldBefore: false,
    };
    pending.push({ key: fault.key, error });
  }

  /** What was reset or cleared later in the same read is not reported. */
  function reportPending(nowSeconds: number): void {
    const open = gpuBook.current(nowSeconds);
    const current = new Set(open.filter(isVisible).map((fault) => fault.key));
    for (const { key, error } of pending) {
      if (!current.has(key)) continue;
      reportTimes = reportTimes.filter((time) => nowSeconds - time < 60);
      if (reportTimes.length >= maxPerMinute) {
        unreported += 1;
        continue;
      }
      reportTimes.push(nowSeconds);
      changes += 1;
      errors = [...errors, error].slice(-maxErrors);
    }
    pending = pending.filter(({ key }) => !current.has(key) && open.some((fault) => fault.key === key));
  }

  function countError(xid: XidLine): void {
    const { kind, busId } = xid;
    let key = countKey({ kind, busId, code: String(xid.code) });
    if (!counts.has(key) && counts.size >= maxCounts - 1)
      key = countKey({ kind, busId: "other", code: "other" });
    const known = counts.get(key);
    const [, ofBus = "", code = ""] = key.split("|");
    counts.set(key, { kind, busId: ofBus, code, count: (known?.count ?? 0) + 1 });
  }

  /** What an operator wrote after a repair, or a driver that is loaded again. */
  function takeRepair({ message, at }: KernelLine, nowSeconds: number): boolean {
    if (beginsDriverLoad(message)) {
      ofHost.end(isOfStart);
      roster.forgetRefusal("all");
    }
    const cleared = clearedSubject(message);
    if (cleared !== null) {
      programFailures.forget(cleared);
      roster.forgetRefusal(cleared);
      const isOver = ({ subject }: KeptFault): boolean => cleared === "all" || subject === cleared;
      repair(isOver);
      ofHost.end(isOver);
      ofHost.fileSystems.clear(cleared);
    } else if (isDriverLoad(message)) {
      endReset(null);
      ofHost.end((fault) => isResolvedByOpenModule(fault, message));
      // Just before this line it says which GPUs it could not start.
      const before = (at ?? nowSeconds) - driverStartSeconds;
      ofHost.end((fault) => (isOfStart(fault) && fault.lastAt < before) || isOfNoGpu(fault));
    } else return false;
    changes += 1;
    return true;
  }

  function takeMessage(line: KernelLine, nowSeconds: number): boolean {
    const identity = parseGpuIdentity(line.message);
    if (identity !== null) roster.introduce(identity.busId, identity.uuid);
    const xid = parseXidLine(line.message);
    if (xid === null) return takeRepair(line, nowSeconds) || ofHost.take(line, nowSeconds);
    takeError(line, xid, nowSeconds);
    return true;
  }

  return {
    take: (line, nowSeconds) => {
      if (isSimulated(line.message)) return false;
      const taken = wholeMessages(line.message).map((message, index) =>
        takeMessage(
          { ...line, message, position: index === 0 ? line.position : `${line.position}.${index}` },
          nowSeconds,
        ),
      );
      return taken.includes(true);
    },
    defer: (nowSeconds) => {
      deferred = new Set([...gpuBook.current(nowSeconds), ...ofHost.current(nowSeconds)]);
      deferredSuspects = new Set(programFailures.suspects(nowSeconds).map(({ busId }) => busId));
    },
    release: () => {
      deferred = new Set();
      deferredSuspects = new Set();
    },
    gpuFaults: (nowSeconds) => gpuBook.current(nowSeconds).filter(isVisible),
    // Laptops write of a silent GSP for hours, while the driver wants nothing done with the GPU.
    hostFaults: (nowSeconds) =>
      ofHost
        .current(nowSeconds)
        .filter((fault) => isVisible(fault) && !needsNoReset(fault, roster, nowSeconds))
        .map((fault) => besideRoster(fault, roster)),
    amendHostFaults: ofHost.amend,
    hasHostFault: (matches, nowSeconds) => ofHost.current(nowSeconds).some(matches),
    fileSystems: () => ofHost.fileSystems.current,
    suspectGpus: (nowSeconds) =>
      programFailures.suspects(nowSeconds).filter(({ busId }) => !deferredSuspects.has(busId)),
    errors: (nowSeconds) => {
      errors = errors.filter((error) => nowSeconds - error.at <= errorAgeSeconds);
      return errors;
    },
    errorCounts: () => [...counts.values()],
    oomKills: ofHost.oomKills,
    kindCounts: ofHost.kindCounts,
    settle: (nowSeconds) => {
      repair(
        ({ action, subject, lastAt }) =>
          action === "reset_gpu" && roster.isAtPeace(subject, lastAt, nowSeconds),
      );
      reportPending(nowSeconds);
      // Reports about the past do not hold back new ones.
      if (!caughtUp) reportedAt.clear();
      caughtUp = true;
      ofHost.end((fault) => isOverByRoster(fault, roster, nowSeconds));
      const open = ofHost.current(nowSeconds);
      ofHost.end((fault) => isOverWithoutName(fault, open, roster));
      // Most modules load without a line.
      ofHost.end(({ key, subject }) => /^gpu_(?:module|direct)\//.test(key) && isModuleLoaded(subject));
      for (const fault of refusedGpus(ofHost.current(nowSeconds), roster)) roster.refuse(fault);
      const fallen = gpuBook.current(nowSeconds).filter(({ key }) => isFallOffTheBus(key));
      roster.setFallen(fallen.map(({ subject }) => subject));
    },
    get changes() {
      return { gpu: changes, host: ofHost.changes };
    },
    get counted() {
      return { gpu: counted, host: ofHost.counted };
    },
    get unreported() {
      return unreported + gpuBook.dropped + ofHost.dropped;
    },
    memory: () => ({
      bootId,
      gpuFaults: gpuBook.all(),
      errors,
      errorCounts: [...counts.values()],
      recurring: recurrence.all(),
      programFailures: programFailures.all(),
      ...ofHost.memory(),
    }),
  };
}

function isFallOffTheBus(key: string): boolean {
  return key.startsWith("xid/") && key.endsWith(`/${fellOffTheBus}`);
}

function countKey({ kind, busId, code }: Omit<ErrorCount, "count">): string {
  return `${kind}|${busId}|${code}`;
}
