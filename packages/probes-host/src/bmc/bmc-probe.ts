import { join } from "node:path";
import {
  badInput,
  type Check,
  type Checked,
  type Host,
  type Judgement,
  type ProgramRun,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { type BmcState, withRecords, withRun } from "./bmc-state.ts";
import { parseLogInfo, parseRecords } from "./event-log.ts";
import { createIpmitool, findDevice, type Ipmitool, type IpmitoolHost, maxRecords } from "./ipmitool.ts";
import { judgeSensors, unknownState } from "./judge-sensors.ts";
import { parseSensors } from "./sensors.ts";

const queryTimeoutSeconds = 60;
/** `ringrift scan` and `ringrift doctor` wait for this check. */
const singleRunTimeoutSeconds = 10;
const cacheSeconds = 6 * 3600;
const retrySeconds = 1800;
/** None of these degrades the node. `ringrift doctor` reads the key from `details.missing`. */
const gaps = {
  bmc: "no BMC (typical in a virtual machine)",
  device: "the host has a BMC, but /dev/ipmi0 is missing",
  permission: "permission denied on /dev/ipmi0",
  ipmitool: "ipmitool is not installed",
} as const;

export interface BmcStateFile {
  load(onLateLoad: (saved: BmcState) => void): BmcState | null;
  save(state: BmcState): void;
}

export interface BmcOptions extends IpmitoolHost, Pick<Host, "procRoot" | "timeoutScale" | "isSingleRun"> {
  readonly bmcStateFile: BmcStateFile | undefined;
}

export const bmcCheck: Check<BmcOptions> = {
  name: "bmc",
  title: "BMC",
  reads: "ipmitool: fan and power supply sensors, and the system event log (SEL)",
  intervalSeconds: 120,
  keepsInterval: true,
  // Longer than all 5 queries, because the timeout of a check raises an alert.
  timeoutSeconds: 6 * queryTimeoutSeconds,
  startsProgram: true,
  cost: "2 subprocesses, and more after a change in the event log or the sensors",
  faults: ["power_supply_failed", "fan_failed"],
  readings: [],
  notes: "It also finds the [cause of an unexpected reboot](bmc.md#reboot-causes).",
  start,
};

function start(host: BmcOptions): Started {
  const { procRoot, isSingleRun, bmcStateFile } = host;
  const timeoutMs = (isSingleRun ? singleRunTimeoutSeconds : queryTimeoutSeconds) * host.timeoutScale * 1000;
  // A file that becomes readable later is outdated by then.
  let state = bmcStateFile?.load(() => {}) ?? null;
  let ipmitool: Ipmitool | undefined;
  let logRevision: string | undefined;
  let cache = { isUsable: false, expiresAt: Number.NEGATIVE_INFINITY };

  function save(next: BmcState): BmcState {
    state = next;
    bmcStateFile?.save(next);
    return next;
  }

  /** Listing even the last records makes ipmitool walk the whole log, so an unchanged log is skipped. */
  async function readLog(query: Ipmitool, current: BmcState, signal: AbortSignal): Promise<BmcState> {
    const info = parseLogInfo(outputOf(await query("logInfo", signal)));
    if (info === null) return current;
    if (info.revision === logRevision && current.readAt !== null)
      return save(withRecords(current, current.seen));
    const records = parseRecords(outputOf(await query("log", signal)));
    // ipmitool exits with 0 even if the BMC stops responding partway through.
    if (records.length < Math.min(info.count, maxRecords)) return current;
    logRevision = info.revision;
    return save(withRecords(current, records));
  }

  /** Cached definitions can be outdated, so they only ever confirm that all known sensors are healthy. */
  async function readSensors(query: Ipmitool, signal: AbortSignal): Promise<Judgement> {
    const isHealthy = ({ faults, absence }: Judgement): boolean =>
      faults.length === 0 && absence === undefined;
    const isExpired = host.nowSeconds() >= cache.expiresAt;
    if (cache.isUsable && !isExpired) {
      const run = await query("cachedSensors", signal);
      const cached = judgeRun(run, true);
      if (isHealthy(cached) || run.kind !== "exited") return cached;
      cache = { isUsable: false, expiresAt: host.nowSeconds() + retrySeconds };
    }
    const judgement = judgeRun(await query("sensors", signal), false);
    if (isExpired && isHealthy(judgement) && host.bmcCacheFile !== undefined) {
      const run = await query("saveDefinitions", signal);
      cache = {
        isUsable: run.kind === "exited" && run.code === 0,
        expiresAt: host.nowSeconds() + cacheSeconds,
      };
    }
    return judgement;
  }

  function judgeRun(run: ProgramRun, mustBeComplete: boolean): Judgement {
    if (run.kind !== "exited") return withoutOutput(run, isSingleRun);
    if (run.stderr.includes("Could not open device")) return notMonitored("device");
    const sensors = parseSensors(run.stdout);
    const expected = state?.sensors ?? [];
    // One invalid sensor record also fails the command, but leaves the other sensors usable.
    const isComplete = sensors !== null && expected.every((id) => sensors.some((one) => one.id === id));
    if ((run.code !== 0 || mustBeComplete) && !isComplete)
      return unknownState(`ipmitool exited with code ${run.code}`);
    const present = (sensors ?? []).filter(({ isPresent }) => isPresent).map(({ id }) => id);
    const added = present.filter((id) => !expected.includes(id));
    if (state !== null && added.length > 0) save({ ...state, sensors: [...expected, ...added] });
    return judgeSensors(sensors ?? [], expected, state?.earlierSensors);
  }

  async function check(signal: AbortSignal): Promise<Checked> {
    const device = findDevice(host);
    if ("missing" in device) return { judgement: notMonitored(device.missing) };
    const isFirstRun = ipmitool === undefined;
    ipmitool ??= createIpmitool(host, device.path, timeoutMs);
    if (isSingleRun) return { judgement: await readSensors(ipmitool, signal) };
    // Until every check has run once, servers neither resolve the node's alerts nor undrain it.
    if (isFirstRun) return deferred;
    const bootId = (await requireKernelFile(join(procRoot, "sys/kernel/random/boot_id"), signal)).trim();
    const uptime = Number.parseFloat(await requireKernelFile(join(procRoot, "uptime"), signal));
    if (!Number.isFinite(uptime)) throw badInput("/proc/uptime", "a number");
    const before = save(withRun(state, bootId, uptime));
    const { rebootCause } = await readLog(ipmitool, before, signal);
    // A new cause does not wait for the sensors, so that it reaches the resolved node_down alert.
    const isNewCause = rebootCause !== before.rebootCause;
    const { judgement, ...rest } = isNewCause ? deferred : { judgement: await readSensors(ipmitool, signal) };
    const details = { ...judgement.details, ...(rebootCause !== null && { rebootCause }) };
    return { ...rest, judgement: { ...judgement, details } };
  }

  return { check };
}

const deferred: Checked = {
  judgement: notRead("waiting for the first sensor readings"),
  isDeferred: true,
  lookAgainSeconds: 0.1,
};

function withoutOutput(run: ProgramRun, isSingleRun: boolean): Judgement {
  if (run.kind === "missing") return notMonitored("ipmitool");
  if (run.kind === "failed") return unknownState(`ipmitool: ${run.reason}`);
  // Many BMCs need longer, which must not change the exit code of `ringrift scan`.
  return isSingleRun
    ? notRead("not read: the BMC is slow or not responding")
    : unknownState("the BMC is not responding");
}

function notRead(reason: string): Judgement {
  return { faults: [], absence: "not_applicable", reason, details: { isWaiting: true } };
}

function notMonitored(missing: keyof typeof gaps): Judgement {
  return { faults: [], absence: "not_applicable", reason: gaps[missing], details: { missing } };
}

function outputOf(run: ProgramRun): string {
  return run.kind === "exited" ? run.stdout : "";
}
