import type { GpuJobs } from "@ringrift/probe-kit";
import {
  type Check,
  type Checked,
  type Clock,
  gpuReading,
  hostTrees,
  type ProgramRun,
  reading,
  type Started,
  validationClaimants,
} from "@ringrift/probe-kit/internal";
import { errorText } from "@ringrift/protocol/internal";
import { withoutUnusedFabric } from "./fabric-mode.ts";
import { awaitsFabric, type FabricWaits, nextFabricWaits } from "./fabric-wait.ts";
import { explainGpus } from "./gpu-explanations.ts";
import { type GpuFacts, toProcessList } from "./gpu-facts.ts";
import { expectedGpusOf, gpuParts } from "./gpu-parts.ts";
import type { GpuPresenceOptions } from "./gpu-presence.ts";
import type { GpuRoster } from "./gpu-roster.ts";
import { judgeHostGpus } from "./host-gpus.ts";
import { isInContainer } from "./in-container.ts";
import type { LatestGpuReport } from "./latest-gpu-report.ts";
import { readMissingGpus } from "./missing-gpus.ts";
import { createNvlinkWatch } from "./nvlink.ts";
import { createOddGpus } from "./odd-gpus.ts";
import { type GpuHardware, readGpuHardware } from "./pci-devices.ts";
import { answerOf, gpusCalledLost, saysNoDevices, saysWrongLibraries } from "./smi-failure.ts";
import { defaultSmiIntervalSeconds, intervalScale, type SmiInterval } from "./smi-interval.ts";
import { inforomRemarks } from "./smi-notices.ts";
import { parseSmi, type SmiReport } from "./smi-parse.ts";
import { createSmi } from "./smi-program.ts";
import { patience, SmiSilence } from "./smi-silence.ts";
import { withStableNumbers } from "./stable-numbers.ts";

export interface GpuProbeOptions extends GpuPresenceOptions, Clock, SmiInterval {
  readonly nvidiaSmi: string;
  readonly expectedGpus: number | null;
  readonly latest: LatestGpuReport;
  /** Says whose work is on the GPUs; without it, that is unknown. */
  readonly readJobs?: GpuJobs | undefined;
  /** Time for one call of nvidia-smi; 20 s unless given. Where it was not enough, the next ones get more. */
  readonly smiTimeoutMs?: number;
  readonly timeoutScale?: number;
  /** No retry follows, so the call gets the longest timeout. */
  readonly isSingleRun?: boolean;
  /** Where device nodes are; /dev unless given. */
  readonly devRoot?: string;
  /** Where the files of the host are; `/` unless given. */
  readonly hostRoot?: string;
  /** Whether nvidia-smi runs in a container; found out unless given. */
  readonly isContainer?: boolean;
  readonly isInPod?: boolean;
}

const standardSmiSeconds = 20;
/** Seven seconds more than the call may take: time to kill it and to say so. */
const marginSeconds = 7;
/** Links rarely change, and each question costs a start of nvidia-smi. */
const nvlinkEverySeconds = 300;
/** Older drivers tell of a damaged infoROM only where nvidia-smi has no arguments. */
const remarksEverySeconds = 3600;

export const gpuCheck: Check<GpuProbeOptions> = {
  name: "gpu",
  title: "NVIDIA GPUs",
  reads:
    "nvidia-smi -q -x, /sys/bus/pci/devices and /proc/driver/nvidia: GPU state; /proc: the owners of GPU processes",
  intervalSeconds: defaultSmiIntervalSeconds,
  timeoutSeconds: standardSmiSeconds * patience.most + marginSeconds,
  cost: "one nvidia-smi call at a time, taking 0.1 s to several seconds; an extra call every hour, and every 5 minutes on NVLink systems",
  startsProgram: true,
  notes:
    "A GPU is not reported as missing if it is passed through to a virtual machine, not exposed to the agent's container, or excluded by the driver. `N/A` values, MIG, power caps and disabled persistence mode are not faults. `ringrift scan` waits up to 80 s for nvidia-smi. The agent uses a 20 s timeout, then 80 s after the first timeout. `nvidiaSmiInterval` changes the interval.",
  comparesParts: true,
  faults: [
    "gpu_lost",
    "gpus_missing",
    "gpu_needs_reset",
    "gpu_broken",
    "gpu_memory_errors",
    "gpu_repair_pending",
    "gpu_overheating",
    "gpu_slowed",
    "gpu_pcie_lanes_missing",
    "gpu_pcie_slow",
    "gpu_differs",
    "gpu_odd",
    "gpu_inforom_corrupt",
    "gpu_unlicensed",
    "nvlink_down",
    "nvlink_errors",
    "nvlink_fabric_error",
    "gpu_driver_failed",
    "gpu_driver_hung",
  ],
  readings: [
    reading("gpus", "number of GPUs listed by nvidia-smi"),
    reading("gpus_expected", "number of GPUs expected on the node"),
    gpuReading("utilization_ratio", "GPU utilization: fraction of time a kernel was executing"),
    gpuReading("memory_used_bytes", "GPU memory in use"),
    gpuReading("memory_total_bytes", "total GPU memory"),
    gpuReading("memory_free_bytes", "free GPU memory"),
    gpuReading("memory_reserved_bytes", "GPU memory reserved by the driver and firmware"),
    gpuReading("bar1_used_bytes", "BAR1 memory in use (GPU memory mapped for host access)"),
    gpuReading("bar1_total_bytes", "total BAR1 memory (GPU memory mappable for host access)"),
    gpuReading("memory_utilization_ratio", "fraction of time GPU memory was being read or written"),
    gpuReading("encoder_utilization_ratio", "video encoder utilization"),
    gpuReading("decoder_utilization_ratio", "video decoder utilization"),
    gpuReading("temperature_celsius", "GPU core temperature"),
    gpuReading("temperature_slowdown_margin_celsius", "margin to the GPU slowdown temperature"),
    gpuReading("temperature_slowdown_celsius", "GPU slowdown temperature threshold"),
    gpuReading("temperature_shutdown_celsius", "GPU shutdown temperature threshold"),
    gpuReading("memory_temperature_celsius", "GPU memory temperature"),
    gpuReading("fan_speed_ratio", "fan speed as a fraction of maximum"),
    gpuReading("power_watts", "GPU power draw (averaged on some models)"),
    gpuReading("power_instant_watts", "instantaneous GPU power draw"),
    gpuReading("power_limit_watts", "current GPU power limit"),
    gpuReading("power_limit_default_watts", "default GPU power limit"),
    gpuReading("power_limit_min_watts", "minimum configurable GPU power limit"),
    gpuReading("power_limit_max_watts", "maximum configurable GPU power limit"),
    gpuReading("memory_power_watts", "GPU memory power draw"),
    gpuReading("module_power_watts", "total module power draw (GPU and CPU)"),
    gpuReading("sm_clock_hertz", "SM clock frequency"),
    gpuReading("sm_clock_max_hertz", "maximum SM clock frequency"),
    gpuReading("memory_clock_hertz", "GPU memory clock frequency"),
    gpuReading("memory_clock_max_hertz", "maximum GPU memory clock frequency"),
    gpuReading("graphics_clock_hertz", "graphics clock frequency"),
    gpuReading("video_clock_hertz", "video clock frequency"),
    gpuReading("performance_state", "GPU performance state, from 0 (fastest) to 15 (slowest)"),
    gpuReading("persistence_mode", "1 if persistence mode is enabled"),
    gpuReading("throttle", "1 if the GPU is throttled for this reason", "reason"),
    gpuReading(
      "throttle_seconds_total",
      "time the GPU was throttled for this reason since the driver was loaded",
      "reason",
    ),
    gpuReading("ecc_enabled", "1 if ECC is enabled"),
    gpuReading(
      "ecc_errors_total",
      "GPU ECC errors since the driver was loaded (volatile) or over the GPU's lifetime (aggregate)",
      "kind",
      "scope",
      "location",
    ),
    gpuReading("retired_pages", "retired GPU memory pages", "cause"),
    gpuReading("remapped_rows", "remapped GPU memory rows", "cause"),
    gpuReading("row_remap_banks", "GPU memory banks, by spare row availability", "available"),
    gpuReading("row_remap_failure", "1 if a row remapping failure has occurred"),
    gpuReading("reset_pending", "1 if a GPU memory repair is pending a reset", "for"),
    gpuReading("recovery_action", "1 for the recovery action recommended by the driver", "action"),
    gpuReading("pcie_link_generation", "current PCIe link generation (lower when the GPU is idle)"),
    gpuReading("pcie_link_generation_max", "maximum PCIe generation supported by both the GPU and the slot"),
    gpuReading("pcie_link_width_lanes", "current PCIe link width"),
    gpuReading("pcie_link_width_max_lanes", "maximum PCIe link width of the GPU"),
    gpuReading("pcie_replays_total", "PCIe replays (retransmitted packets)"),
    gpuReading("pcie_transmit_bytes_per_second", "PCIe traffic from the GPU to the host"),
    gpuReading("pcie_receive_bytes_per_second", "PCIe traffic from the host to the GPU"),
    gpuReading("nvlink_active", "1 if the NVLink is up", "link"),
    gpuReading("nvlink_bytes_per_second", "combined bandwidth of the GPU's NVLinks"),
    gpuReading("nvlink_errors_total", "errors across the GPU's NVLinks, by driver counter name", "kind"),
    gpuReading("fabric_ready", "1 if the GPU's NVLink fabric status is healthy"),
    gpuReading("processes", "number of processes using the GPU"),
    gpuReading("processes_memory_bytes", "GPU memory used by all processes"),
    gpuReading("process_memory_bytes", "GPU memory used per process (8 largest only)", "pid", "process"),
    gpuReading("processes_left_out", "number of GPU processes beyond the 8 largest"),
    gpuReading("mig_memory_used_bytes", "MIG device memory in use", "mig", "gpu_instance"),
    gpuReading("mig_memory_total_bytes", "total MIG device memory", "mig", "gpu_instance"),
  ],
  start,
};

function start(options: GpuProbeOptions): Started {
  const {
    nvidiaSmi,
    nvidiaSmiIntervalSeconds: intervalSeconds = null,
    expectedGpus,
    procRoot,
    sysRoot,
    parts,
    roster,
    latest,
    readJobs = async () => null,
    nowSeconds,
    timeoutScale = 1,
    smiTimeoutMs = standardSmiSeconds * 1000 * timeoutScale,
    devRoot = "/dev",
    hostRoot = "/",
    isContainer = isInContainer(hostRoot),
  } = options;
  const pod = options.isInPod !== true ? null : hostRoot === "/" ? "workload" : "node";
  const maxSmiMs = smiTimeoutMs * patience.most;
  const smi = createSmi({ program: nvidiaSmi, timeoutMs: maxSmiMs, nowSeconds, hostRoot });
  const callSmi = (args: readonly string[], signal: AbortSignal, limitMs = smiTimeoutMs) =>
    smi(args, AbortSignal.any([signal, AbortSignal.timeout(limitMs)]));
  const nvlinks = createNvlinkWatch(parts);
  const trees = hostTrees(hostRoot);
  const isUnderTest = (): boolean => validationClaimants(trees).length > 0;
  const oddGpus = createOddGpus();
  let nvlinksAskedAt = Number.NEGATIVE_INFINITY;
  let hadLinkFault = false;
  let fabricWaits: FabricWaits = new Map();
  /** The GPUs whose NVLink errors this agent has seen itself, and can therefore also clear. */
  const withLinkErrors = new Set<string>();
  let remarksAskedAt = nowSeconds();
  let remarks = "";
  /** Duration of the last query, if it finished. */
  let querySeconds: number | undefined;
  const silence = new SmiSilence(smiTimeoutMs / 1000);
  let answeredRequests = roster.queryRequests;

  async function askGpus(signal: AbortSignal): Promise<ProgramRun> {
    const askedAt = nowSeconds();
    const limitSeconds = options.isSingleRun ? maxSmiMs / 1000 : silence.limitSeconds(askedAt);
    const run = await callSmi(["-q", "-x"], signal, Math.round(limitSeconds * 1000));
    const hasAnswered = run.kind !== "timed_out" && run.kind !== "hung";
    querySeconds = run.kind === "exited" ? nowSeconds() - askedAt : undefined;
    silence.note({ askedAt, endedAt: nowSeconds(), limitSeconds, hasAnswered });
    return run.kind === "timed_out" ? { ...run, afterSeconds: limitSeconds } : run;
  }

  /** Only after a good answer, so that a driver that fails gets no more calls than necessary. */
  async function askNvlinks(run: ProgramRun, report: SmiReport | null, signal: AbortSignal): Promise<void> {
    if (report === null || answerOf(run) === null) {
      nvlinksAskedAt = Number.NEGATIVE_INFINITY;
      return nvlinks.lose();
    }
    const { gpus } = report;
    // A longer interval must not make a brief link problem last long enough to alert.
    const hasProblem = gpus.some(
      ({ uuid }) => nvlinks.fault(uuid) ?? nvlinks.errors(uuid) ?? nvlinks.unread(uuid),
    );
    const everySeconds = nvlinkEverySeconds * (hasProblem ? 1 : intervalScale(options));
    if (silence.isSlow || !nvlinks.worthAsking || nowSeconds() - nvlinksAskedAt < everySeconds) return;
    nvlinksAskedAt = nowSeconds();
    const states = answerOf(await callSmi(["nvlink", "-s"], signal));
    if (states === null) return nvlinks.lose();
    const busIds = new Map(gpus.map(({ uuid, busId }) => [uuid, busId]));
    nvlinks.take(states, nowSeconds(), (uuid) => busIds.get(uuid) ?? uuid);
    if (!nvlinks.worthAsking) return;
    nvlinks.takeErrors(answerOf(await callSmi(["nvlink", "-e"], signal)), nowSeconds());
    const hasLinkFault = gpus.some(({ uuid }) => nvlinks.fault(uuid) !== null);
    // The second look at a link needs a second answer.
    if ((hasLinkFault && !hadLinkFault) || nvlinks.awaitsErrors) nvlinksAskedAt = Number.NEGATIVE_INFINITY;
    hadLinkFault = hasLinkFault;
  }

  /** The report with what it leaves out: whether the fabric is in use, and what nvidia-smi says of damaged infoROMs. */
  async function withRemarks(bare: SmiReport, signal: AbortSignal): Promise<SmiReport> {
    const report = await withoutUnusedFabric(bare, hostRoot, signal);
    if (!silence.isSlow && nowSeconds() - remarksAskedAt >= remarksEverySeconds * intervalScale(options)) {
      remarksAskedAt = nowSeconds();
      remarks = inforomRemarks(answerOf(await callSmi([], signal)) ?? "");
    }
    return inforomRemarks(report.notices) === ""
      ? { ...report, notices: `${report.notices}\n${remarks}` }
      : report;
  }

  /** The GPUs that nvidia-smi should list and does not; unknown where it lists none at all. */
  async function readUnlisted(
    run: ProgramRun,
    report: SmiReport | null,
    hardware: GpuHardware,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const calledLost = report === null ? gpusCalledLost(run) : [];
    if (report === null && calledLost.length === 0 && !saysNoDevices(run)) return [];
    // A lost GPU that has left the bus says nothing of the others there.
    const lostOnBus = (hardware.pciGpus ?? []).filter(({ busId }) => calledLost.includes(busId));
    const named = new Set((report?.gpus ?? lostOnBus).map(({ busId }) => busId));
    return await readMissingGpus(hardware, named, { procRoot, devRoot }, signal);
  }

  /** Keeps the NVLink warnings from before an agent restart open until the new history can judge them. */
  function inheritedLinkErrors(report: SmiReport | null, now: number): NonNullable<Checked["isUndecided"]> {
    const gpus = report?.gpus ?? [];
    for (const { uuid } of gpus) if (nvlinks.errors(uuid) !== null) withLinkErrors.add(uuid);
    const unproven = gpus.filter(({ uuid }) => !withLinkErrors.has(uuid) && nvlinks.lacksHistory(uuid, now));
    return ({ kind, subject }) =>
      kind === "nvlink_errors" && unproven.some(({ busId }) => subject === `gpu:${busId}`);
  }

  async function check(signal: AbortSignal): Promise<Checked> {
    answeredRequests = roster.queryRequests;
    const noAnswer = { report: null, absent: false };
    const hardware = await readGpuHardware(procRoot, sysRoot, signal).catch((error: unknown) => {
      latest.set({ ...noAnswer, at: nowSeconds() });
      throw error;
    });
    const wasUnderTest = isUnderTest();
    const run = await askGpus(signal);
    const { report: bare, fault } = reportOf(run);
    const report = bare === null ? null : await withRemarks(bare, signal);
    const seenAt = nowSeconds();
    roster.hasWrongLibraries = !isContainer && saysWrongLibraries(run);
    enrol(roster, report?.gpus ?? [], seenAt);
    await askNvlinks(run, report, signal);
    const hasAnswered = report !== null || saysNoDevices(run);
    const unlisted = await readUnlisted(run, report, hardware, signal);
    const now = gpuParts(report, hardware, unlisted);
    // Without nvidia-smi the GPUs are unknown, unless the host has none left.
    if (hasAnswered || isWithoutGpus(hardware)) parts.update("gpu", now);
    const known = parts.known("gpu");
    const accepted = new Set(known.filter(({ size }) => size === 0).map(({ place }) => place));
    const missing = unlisted.filter((busId) => !accepted.has(busId));
    const expected = expectedGpusOf(known, hasAnswered ? now : []);
    const { seen, numbers, report: numbered } = withStableNumbers(report, expected, missing);
    roster.setNumbers(numbers);
    const listed = numbered?.gpus.length === 0 ? null : numbered;
    const jobs = await readJobs(listed?.gpus.map(toProcessList) ?? null, signal);
    const explained = await explainGpus(
      { run, hardware, listed: listed?.gpus.map(({ busId }) => busId) ?? [], missing, seen, isContainer },
      options,
      signal,
    );
    fabricWaits = nextFabricWaits(fabricWaits, report?.gpus ?? [], seenAt);
    const judged = judgeHostGpus({
      fabricWaits,
      explained,
      run,
      report: numbered,
      fault,
      hardware,
      missing,
      expectedGpus,
      seen,
      nvlinks,
      odd: oddGpus({
        gpus: listed?.gpus ?? [],
        jobs,
        nvlinkSpeed: nvlinks.slowest,
        now: seenAt,
        isUnderTest: wasUnderTest || isUnderTest(),
      }),
      silentSeconds: silence.seconds,
      pod,
      isContainer,
    });
    const absent = judged.judgement.absence === "not_applicable" && judged.gpus?.length === 0;
    latest.set({
      report: listed,
      absent,
      isForeignDriver: isForeignDriver(report, hardware),
      at: seenAt,
    });
    const isInherited = inheritedLinkErrors(report, seenAt);
    return {
      judgement: judged.judgement,
      isUndecided: (fault) => isInherited(fault) || awaitsFabric(fabricWaits, fault),
      querySeconds,
      gpus: judged.gpus,
      jobs: absent ? [] : jobs,
      resources: { gpuUtilizationRatio: judged.utilizationRatio },
      lookAgainSeconds: silence.lookAgainSeconds,
    };
  }

  return {
    ...(intervalSeconds === null ? {} : { intervalSeconds, keepsInterval: true }),
    isOutdated: () => answeredRequests !== roster.queryRequests,
    check(signal) {
      const run = check(signal);
      latest.track(run, signal);
      return run;
    },
  };
}

function enrol(roster: GpuRoster, gpus: readonly GpuFacts[], seenAt: number): void {
  for (const { busId, index, uuid, recoveryAction, tellsRecovery } of gpus)
    roster.update({ busId, index, uuid, recoveryAction: tellsRecovery ? recoveryAction : undefined, seenAt });
}

/** GPUs that answer, though this kernel has neither their driver nor them on its bus. */
function isForeignDriver(report: SmiReport | null, { pciGpus, driverLoaded }: GpuHardware): boolean {
  return !driverLoaded && report !== null && (pciGpus?.length ?? 0) === 0;
}

function isWithoutGpus({ pciGpus, driverLoaded }: GpuHardware): boolean {
  return pciGpus?.length === 0 && !driverLoaded;
}

/** A failed call may still have printed a whole document, with the rows of the good GPUs. */
function reportOf(run: ProgramRun): { readonly report: SmiReport | null; readonly fault: string | null } {
  if (run.kind !== "exited") return { report: null, fault: null };
  try {
    return { report: parseSmi(run.stdout), fault: null };
  } catch (error) {
    return { report: null, fault: errorText(error) };
  }
}
