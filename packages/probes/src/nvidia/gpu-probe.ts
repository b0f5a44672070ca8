import { errorText } from "@ringrift/protocol";
import { type Check, type Clock, gpuReading, reading, type Started } from "../check.ts";
import type { Checked } from "../host/host-probe.ts";
import type { GpuJobs } from "../owners/gpu-jobs.ts";
import type { ProgramRun } from "../program-run.ts";
import { withoutUnusedFabric } from "./fabric-mode.ts";
import { explainGpus } from "./gpu-explanations.ts";
import { isIntegrated } from "./gpu-model.ts";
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
import { inforomRemarks } from "./smi-notices.ts";
import { type GpuFacts, parseSmi, type SmiReport } from "./smi-parse.ts";
import { createSmi } from "./smi-program.ts";
import { patience, SmiSilence } from "./smi-silence.ts";
import { withStableNumbers } from "./stable-numbers.ts";

export interface GpuProbeOptions extends GpuPresenceOptions, Clock {
  readonly nvidiaSmi: string;
  readonly expectedGpus: number | null;
  readonly latest: LatestGpuReport;
  /** Says whose work is on the GPUs; without it, that is unknown. */
  readonly readJobs?: GpuJobs;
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
    "nvidia-smi -q -x, /sys/bus/pci/devices and /proc/driver/nvidia: every GPU of the host; /proc: whose work is on them",
  intervalSeconds: 30,
  timeoutSeconds: standardSmiSeconds * patience.most + marginSeconds,
  cost: "what nvidia-smi takes: 0.1 s to seconds, one call at a time; one more each 5 min where there are NVLinks, and each hour",
  startsProgram: true,
  notes:
    "A GPU is not missing if a virtual machine has it, this container lacks it, or the driver excludes it. `N/A`, MIG, a power cap and persistence mode off are no faults. `ringrift scan` waits up to 80 s for nvidia-smi, as the agent does after a first timeout of 20 s.",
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
    reading("gpus", "GPUs that nvidia-smi lists"),
    reading("gpus_expected", "GPUs that this node should have"),
    gpuReading("utilization_ratio", "share of the time in which a GPU ran a kernel"),
    gpuReading("memory_used_bytes", "GPU memory in use"),
    gpuReading("memory_total_bytes", "size of the GPU memory"),
    gpuReading("memory_free_bytes", "free GPU memory"),
    gpuReading("memory_reserved_bytes", "GPU memory that driver and firmware keep for themselves"),
    gpuReading(
      "bar1_used_bytes",
      "part of the BAR1 window that is in use; through it the host reads GPU memory",
    ),
    gpuReading("bar1_total_bytes", "size of the BAR1 window, through which the host reads GPU memory"),
    gpuReading("memory_utilization_ratio", "share of the time in which GPU memory was read or written"),
    gpuReading("encoder_utilization_ratio", "load of the GPU's video encoder"),
    gpuReading("decoder_utilization_ratio", "load of the GPU's video decoder"),
    gpuReading("temperature_celsius", "temperature of the GPU chip"),
    gpuReading("temperature_slowdown_margin_celsius", "degrees left until the GPU slows down"),
    gpuReading("temperature_slowdown_celsius", "temperature at which the GPU slows down"),
    gpuReading("temperature_shutdown_celsius", "temperature at which the GPU shuts down"),
    gpuReading("memory_temperature_celsius", "temperature of the GPU memory"),
    gpuReading("fan_speed_ratio", "fan speed as a share of the highest speed"),
    gpuReading("power_watts", "power that the GPU draws; some GPUs report an average"),
    gpuReading("power_instant_watts", "power that the GPU draws at this moment"),
    gpuReading("power_limit_watts", "power limit of the GPU now"),
    gpuReading("power_limit_default_watts", "power limit of the GPU after a reboot"),
    gpuReading("power_limit_min_watts", "lowest power limit that can be set on the GPU"),
    gpuReading("power_limit_max_watts", "highest power limit that can be set on the GPU"),
    gpuReading("memory_power_watts", "power that the GPU memory draws"),
    gpuReading("module_power_watts", "power that the whole module draws, GPU and CPU together"),
    gpuReading("sm_clock_hertz", "clock of the GPU's multiprocessors"),
    gpuReading("sm_clock_max_hertz", "highest clock of the GPU's multiprocessors"),
    gpuReading("memory_clock_hertz", "clock of the GPU memory"),
    gpuReading("memory_clock_max_hertz", "highest clock of the GPU memory"),
    gpuReading("graphics_clock_hertz", "clock of the GPU's graphics engine"),
    gpuReading("video_clock_hertz", "clock of the GPU's video engines"),
    gpuReading("performance_state", "performance state of the GPU, from 0 (fastest) to 15 (slowest)"),
    gpuReading("persistence_mode", "1 while the driver stays loaded when no program uses the GPU"),
    gpuReading("throttle", "1 while the GPU runs slower for this reason", "reason"),
    gpuReading(
      "throttle_seconds_total",
      "how long the GPU ran slower for this reason, since the driver was loaded",
      "reason",
    ),
    gpuReading("ecc_enabled", "1 while the GPU corrects memory errors (ECC)"),
    gpuReading(
      "ecc_errors_total",
      "memory errors of the GPU, since the driver was loaded (volatile) or in its whole life (aggregate)",
      "kind",
      "scope",
      "location",
    ),
    gpuReading("retired_pages", "pages of GPU memory that were taken out of use", "cause"),
    gpuReading("remapped_rows", "rows of GPU memory that were replaced by spare ones", "cause"),
    gpuReading(
      "row_remap_banks",
      "memory banks of the GPU, by how many spare rows they have left",
      "available",
    ),
    gpuReading("row_remap_failure", "1 after a bad row of GPU memory could not be replaced"),
    gpuReading("reset_pending", "1 while a repair of GPU memory waits for a reset", "for"),
    gpuReading("recovery_action", "1 for the action that the driver recommends", "action"),
    gpuReading(
      "pcie_link_generation",
      "PCIe generation of the GPU's link now; it is lower while the GPU is idle",
    ),
    gpuReading("pcie_link_generation_max", "highest PCIe generation that GPU and slot support"),
    gpuReading("pcie_link_width_lanes", "PCIe lanes that the GPU uses now"),
    gpuReading("pcie_link_width_max_lanes", "PCIe lanes that the GPU has"),
    gpuReading("pcie_replays_total", "PCIe packets that had to be sent again"),
    gpuReading("pcie_transmit_bytes_per_second", "PCIe traffic from the GPU to the host"),
    gpuReading("pcie_receive_bytes_per_second", "PCIe traffic from the host to the GPU"),
    gpuReading("nvlink_active", "1 while an NVLink is up", "link"),
    gpuReading("nvlink_bytes_per_second", "speed of all NVLinks of the GPU together"),
    gpuReading(
      "nvlink_errors_total",
      "errors of all NVLinks of the GPU together, by the driver's names",
      "kind",
    ),
    gpuReading("fabric_ready", "1 while the GPU is a healthy part of its NVLink fabric"),
    gpuReading("processes", "processes that use the GPU"),
    gpuReading("processes_memory_bytes", "GPU memory of all processes together"),
    gpuReading(
      "process_memory_bytes",
      "GPU memory of one process; only the eight largest have a series",
      "pid",
      "process",
    ),
    gpuReading("processes_left_out", "processes on the GPU beyond the eight largest"),
    gpuReading("mig_memory_used_bytes", "memory in use in a MIG device", "mig", "gpu_instance"),
    gpuReading("mig_memory_total_bytes", "memory of a MIG device", "mig", "gpu_instance"),
  ],
  start,
};

function start(options: GpuProbeOptions): Started {
  const {
    nvidiaSmi,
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
  const oddGpus = createOddGpus();
  let nvlinksAskedAt = Number.NEGATIVE_INFINITY;
  let hadLinkFault = false;
  let remarksAskedAt = nowSeconds();
  let remarks = "";
  const silence = new SmiSilence(smiTimeoutMs / 1000);
  let answeredRequests = roster.queryRequests;

  async function askGpus(signal: AbortSignal): Promise<ProgramRun> {
    const askedAt = nowSeconds();
    const limitSeconds = options.isSingleRun ? maxSmiMs / 1000 : silence.limitSeconds(askedAt);
    const run = await callSmi(["-q", "-x"], signal, Math.round(limitSeconds * 1000));
    const hasAnswered = run.kind !== "timed_out" && run.kind !== "hung";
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
    if (silence.isSlow || !nvlinks.worthAsking || nowSeconds() - nvlinksAskedAt < nvlinkEverySeconds) return;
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
    if (!silence.isSlow && nowSeconds() - remarksAskedAt >= remarksEverySeconds) {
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

  async function check(signal: AbortSignal): Promise<Checked> {
    answeredRequests = roster.queryRequests;
    const noAnswer = { report: null, absent: false };
    const hardware = await readGpuHardware(procRoot, sysRoot, signal).catch((error: unknown) => {
      latest.set({ ...noAnswer, at: nowSeconds() });
      throw error;
    });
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
    const jobs = await readJobs(listed?.gpus ?? null, signal);
    const explained = await explainGpus(
      { run, hardware, listed: listed?.gpus.map(({ busId }) => busId) ?? [], missing, seen, isContainer },
      options,
      signal,
    );
    const judged = judgeHostGpus({
      explained,
      run,
      report: numbered,
      fault,
      hardware,
      missing,
      expectedGpus,
      seen,
      nvlinks,
      odd: oddGpus({ gpus: listed?.gpus ?? [], jobs, nvlinkSpeed: nvlinks.slowest, now: seenAt }),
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
    return {
      judgement: judged.judgement,
      gpus: judged.gpus,
      jobs: absent ? [] : jobs,
      resources: { gpuUtilizationRatio: judged.utilizationRatio },
      lookAgainSeconds: silence.lookAgainSeconds,
    };
  }

  return {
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
  roster.isOneBoard ||= gpus.some(isIntegrated);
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
