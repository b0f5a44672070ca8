import { type FaultKind, faultCatalog, HealthThresholds } from "@ringrift/protocol";
import { alertAfterSeconds, conditionSeconds, sharedWindowSeconds } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { reportedSeconds } from "../apps/node-agent/src/own-delay.ts";
import { minLostNodes } from "../packages/alerts/src/capacity-limit.ts";
import { minNodes, minShare } from "../packages/alerts/src/failure-domains.ts";
import { minAgents, togetherSeconds } from "../packages/alerts/src/stopped-together.ts";
import { leaderStaleSeconds } from "../packages/cluster-state/src/state/latest-view.ts";
import { crashLoopRestarts, productiveSeconds } from "../packages/jobs/src/restarts.ts";
import { gpusAloneSeconds } from "../packages/jobs/src/runs/motion-by-gpus.ts";
import { stopsOfPatience, workingSeconds } from "../packages/jobs/src/runs/run-work.ts";
import { recentWindows, slowRatio } from "../packages/jobs/src/speed/speed-history.ts";
import { minWindowSteps } from "../packages/jobs/src/speed/speed-windows.ts";
import { machineCheckRules } from "../packages/kernel-log/src/core/host-rules/machine-checks.ts";
import { networkCardRules } from "../packages/kernel-log/src/core/host-rules/network-cards.ts";
import { pcieRules } from "../packages/kernel-log/src/core/host-rules/pcie.ts";
import { neededPrograms, weekSeconds } from "../packages/kernel-log/src/core/program-failures.ts";
import {
  lastReportSeconds,
  noFullReportSeconds,
  notBackSeconds,
} from "../packages/node-state/src/node-health.ts";
import { minEqualPeers, newerRatio } from "../packages/node-state/src/peers/compare-hosts.ts";
import { patienceSeconds } from "../packages/node-state/src/peers/peer-comparison.ts";
import { bootSeconds } from "../packages/probe-kit/src/boot-grace.ts";
import { recurrence } from "../packages/probe-kit/src/counter-history.ts";
import { minAlike } from "../packages/probe-kit/src/parts/known-parts.ts";
import { fabricStartSeconds } from "../packages/probes-gpu/src/nvidia/fabric-wait.ts";
import { warmMarginCelsius } from "../packages/probes-gpu/src/nvidia/gpu-heat.ts";
import { ownMemoryBytes } from "../packages/probes-gpu/src/nvidia/gpu-memory.ts";
import { leastOnBoard } from "../packages/probes-gpu/src/nvidia/nvlink.ts";
import { driverHungSeconds } from "../packages/probes-gpu/src/nvidia/smi-silence.ts";
import { keptSeconds } from "../packages/probes-host/src/host/clock-probe.ts";
import { answerMs } from "../packages/probes-host/src/host/container-runtime.ts";
import { slow } from "../packages/probes-host/src/host/disk-io.ts";
import {
  hungSeconds,
  low,
  lowInodeRatio,
  nearlyFull,
  soonSeconds,
} from "../packages/probes-host/src/host/disk-space.ts";
import { flapping } from "../packages/probes-host/src/host/flapping-ports.ts";
import { manyErrors } from "../packages/probes-host/src/host/infiniband-counters.ts";
import { nearlyNone, scarce } from "../packages/probes-host/src/host/kernel-limits.ts";
import { crashDays } from "../packages/probes-host/src/host/kernel-state.ts";
import { nearRatio } from "../packages/probes-host/src/host/limits-probe.ts";
import { overwhelmedPerCore } from "../packages/probes-host/src/host/load.ts";
import { exhaustedAvailableRatio, lowAvailableRatio } from "../packages/probes-host/src/host/memory.ts";
import { bad, leastReceived } from "../packages/probes-host/src/host/network.ts";
import { fullIoLimit, fullMemoryLimit } from "../packages/probes-host/src/host/pressure.ts";
import { manyZombies } from "../packages/probes-host/src/host/processes.ts";
import {
  nearlyFullRatio,
  thrashingPagesPerSecond,
  tightMemoryRatio,
  zramFactor,
} from "../packages/probes-host/src/host/swap.ts";
import { leastFabricCards } from "../packages/probes-host/src/parts/card-lacks.ts";
import { linksEverySeconds } from "../packages/probes-host/src/parts/parts-probe.ts";
import { silentSeconds } from "../packages/probes-host/src/storage/network-mounts.ts";
import { leastSeconds } from "../packages/protocol/src/health/rank-patience.ts";
import { stallSeconds } from "../packages/recovery/src/requeue/intent-steps.ts";
import { defaultCapacityRules } from "../packages/rules/src/alert-rule.ts";

const [minute, hour, day] = [60, 3600, 86_400];
const numberWords: Readonly<Record<string, number>> = { a: 1, an: 1, three: 3, four: 4, five: 5, ten: 10 };
const units: Readonly<Record<string, number>> = {
  "%": 0.01,
  GiB: 1024 ** 3,
  minute,
  hour,
  day,
  week: 7 * day,
};
const rounded = (number: number): number => Number(number.toPrecision(12));

/** The amounts that a text names, in seconds, bytes and ratios. Numbers of Xids and bits are names. */
function amountsIn(text: string): number[] {
  const amounts = text
    .replace(/\((?:Xid|bit) [^)]*\)/g, "")
    .matchAll(
      /\b(\d+(?:[,.]\d+)*|(?:three|four|five|ten)\b|an?(?= (?:minute|hour|day|week)\b))(?:[ -]?(%|GiB|minute|hour|day|week))?/gi,
    );
  return [...amounts].map(([, count = "", unit = ""]) =>
    rounded((numberWords[count.toLowerCase()] ?? Number(count.replaceAll(",", ""))) * (units[unit] ?? 1)),
  );
}

const logRule = (name: string): { readonly needed: number; readonly windowSeconds: number } => ({
  needed: 1,
  windowSeconds: Number.NaN,
  ...[...machineCheckRules, ...networkCardRules, ...pcieRules].find((rule) => rule.name === name),
});
const recurring = [recurrence.events, recurrence.windowSeconds, recurrence.quietSeconds];
const { looks = 1, lookAgainSeconds = 0 } = faultCatalog.gpu_odd;

/** The limits in the code, in the order in which the catalogue names them. A plain number is one that no constant holds. */
const limits: Partial<Record<FaultKind, readonly number[]>> = {
  gpu_overheating: [warmMarginCelsius],
  gpu_slowed: [0.33],
  gpu_odd: [(looks - 1) * lookAgainSeconds],
  nvlink_errors: recurring,
  nvlink_fabric_error: [fabricStartSeconds],
  nvlink_down: [leastOnBoard],
  gpu_memory_held: [ownMemoryBytes],
  gpu_fails_programs: [neededPrograms, weekSeconds],
  gpu_driver_hung: [driverHungSeconds],
  memory_low: [exhaustedAvailableRatio, lowAvailableRatio],
  swap_low: [nearlyFullRatio, 1 - tightMemoryRatio],
  swapping: [thrashingPagesPerSecond, thrashingPagesPerSecond * zramFactor],
  memory_pressure: [fullMemoryLimit],
  disk_full: [nearlyFull.ratio, nearlyFull.bytes, low.ratio, low.bytes],
  disk_filling: [soonSeconds],
  inodes_low: [lowInodeRatio],
  disk_hung: [hungSeconds],
  disk_slow: [slow.seconds, slow.requests],
  disk_pressure: [fullIoLimit],
  network_mount_down: [silentSeconds, alertAfterSeconds.critical],
  port_down: [minAlike],
  port_slow: [1],
  port_errors: [
    bad.errorRatio,
    bad.errors,
    bad.dropRatio,
    bad.drops,
    leastReceived,
    1,
    manyErrors,
    ...recurring,
  ],
  port_flapping: [
    flapping.drops,
    flapping.withinSeconds,
    logRule("link_down").windowSeconds,
    recurrence.windowSeconds,
  ],
  connections_low: [scarce, nearlyNone],
  open_files_low: [scarce, nearlyNone],
  card_unusable: [bootSeconds, leastFabricCards],
  pcie_link_slow: [linksEverySeconds],
  kernel_limit: [nearRatio],
  overloaded: [15 * minute, overwhelmedPerCore],
  many_zombies: [manyZombies],
  container_runtime_down: [answerMs / 1000],
  clock_wrong: [HealthThresholds.CLOCK_OFFSET_SECONDS],
  clock_not_synchronized: [Math.round(keptSeconds / hour) * hour],
  hardware_error: [
    logRule("pcie_corrected").needed,
    logRule("memory_corrected").needed,
    logRule("memory_corrected").windowSeconds,
  ],
  kernel_crashed: [crashDays * day],
  agent_slow: [reportedSeconds],
  agent_stopped: [lastReportSeconds],
  nodes_down_together: [minAgents, togetherSeconds, sharedWindowSeconds, minShare],
  shared_fault: [minNodes, minShare, sharedWindowSeconds],
  node_out_of_service: [conditionSeconds.stranded],
  nodes_out_of_service: [defaultCapacityRules.criticalShare, minLostNodes],
  validation_failed: [conditionSeconds.exposed],
  node_not_back: [notBackSeconds],
  node_differs: [minEqualPeers],
  node_outdated: [newerRatio, patienceSeconds.node_outdated, patienceSeconds.node_outdated],
  leader_silent: [leaderStaleSeconds],
  full_report_missing: [noFullReportSeconds],
  stage_failing: [HealthThresholds.CIRCUIT_OPEN_FAILURES],
  job_stuck: [leastSeconds.inLoop, leastSeconds.outside],
  job_crash_loop: [crashLoopRestarts, productiveSeconds],
  requeue_stalled: [stallSeconds],
  job_slow: [
    slowRatio.from - 1,
    recentWindows * HealthThresholds.JOB_SPEED_WINDOW_SECONDS,
    recentWindows * minWindowSteps,
  ],
  job_may_be_stuck: [workingSeconds, stopsOfPatience, 0, gpusAloneSeconds, 1, 1],
};

it.each(Object.entries(faultCatalog))(
  "the words of %s name the limits that its code has",
  (kind, { meaning }) => {
    expect(amountsIn(meaning), meaning).toEqual((limits[kind as FaultKind] ?? []).map(rounded));
  },
);
