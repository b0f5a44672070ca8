// core: pure

import {
  type Judgement,
  noResult,
  type ProgramRun,
  withEvidence,
  withGpuIndexes,
  withWholeText,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault, type GpuStatus, type OpenFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { nvlinkDomain } from "./fabric.ts";
import type { FabricWaits } from "./fabric-wait.ts";
import { formatNotes, judgeGpu } from "./gpu.ts";
import { hasFreeDriver, hasOtherDriver } from "./gpu-absence.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { gpuMeasures } from "./gpu-measures.ts";
import { isWithoutValues } from "./gpu-model.ts";
import { type GpuIdentity, listedGpu, unknownGpu } from "./gpu-status.ts";
import { allRefused, findLostGpus } from "./lost-gpus.ts";
import type { NvlinkWatch } from "./nvlink.ts";
import type { OddGpus } from "./odd-gpus.ts";
import type { GpuHardware } from "./pci-devices.ts";
import { type PodKind, podAdvice } from "./pod-advice.ts";
import { explainRun, gpusCalledLost, lostBusIds, type SmiFailure, saysNoDevices } from "./smi-failure.ts";
import { noticeFaults } from "./smi-notices.ts";
import type { SmiReport } from "./smi-parse.ts";
import { driverHungSeconds } from "./smi-silence.ts";

/** GPUs that answered before, by bus id. */
type SeenGpus = ReadonlyMap<string, GpuIdentity>;

/** What one run read. `report` is null without a complete document; `fault` says why. */
export interface GpuObservation {
  readonly run: ProgramRun;
  readonly report: SmiReport | null;
  readonly fault: string | null;
  readonly hardware: GpuHardware;
  /** Bus ids of GPUs that nvidia-smi should list and does not. */
  readonly missing: readonly string[];
  /** Faults by bus id, for GPUs of which it is known why they do not answer. */
  readonly explained?: ReadonlyMap<string, Fault>;
  readonly expectedGpus: number | null;
  readonly seen: SeenGpus;
  readonly nvlinks?: NvlinkWatch;
  readonly odd?: OddGpus;
  readonly fabricWaits?: FabricWaits;
  /** For how long nvidia-smi has given no answer at all. */
  readonly silentSeconds?: number;
  /** Whether the agent runs in a container, where other things help than on a host. */
  readonly isContainer?: boolean;
  readonly pod?: PodKind | null;
  /** The driver that has GPUs of this host in place of NVIDIA's, such as `vfio-pci`. */
  readonly otherDriver?: string | null;
}

export interface GpuJudgement {
  readonly judgement: Judgement;
  /** Null is unknown, `[]` is a host without any. */
  readonly gpus: readonly GpuStatus[] | null;
  readonly utilizationRatio: number | null;
}

const maxSeen = 64;

/** Judges all GPUs of a host together: each GPU, and whether all are there that should be. */
export function judgeHostGpus(all: GpuObservation): GpuJudgement {
  const { pciGpus, driverLoaded } = all.hardware;
  const others = pciGpus?.filter(({ driver }) => hasOtherDriver(driver)) ?? [];
  // A GPU that was handed to a virtual machine is not lost. One that another driver took is.
  const seen = new Map(all.seen);
  for (const { busId, driver } of others) if (!hasFreeDriver(driver)) seen.delete(busId);
  const own = pciGpus?.filter((gpu) => !others.includes(gpu)) ?? null;
  const isHandedOver = others.length > 0 && own?.length === 0;
  const hardware = { pciGpus: own, driverLoaded: driverLoaded && !isHandedOver };
  const judged = judgeOwnGpus({ ...all, seen, hardware, otherDriver: others[0]?.driver ?? null });
  const indexOf = (busId: string): number | null | undefined => {
    const listed = all.report?.gpus.find((gpu) => gpu.busId === busId);
    return listed?.number ?? listed?.index ?? seen.get(busId)?.index;
  };
  return { ...judged, judgement: withGpuIndexes(judged.judgement, indexOf) };
}

function judgeOwnGpus(observation: GpuObservation): GpuJudgement {
  const { report, run } = observation;
  if (report !== null && report.gpus.length > 0) return judgeListed(observation, report);
  const foundNone = saysNoDevices(run) || report !== null;
  if (run.kind === "missing" || foundNone || isCpuHost(observation)) return judgeNone(observation, foundNone);
  return judgeFailure(observation);
}

/**
 * Images with the driver's tools also run on hosts without GPUs. There nvidia-smi ends with 9 (no
 * driver).
 */
function isCpuHost({ run, hardware, seen, otherDriver = null }: GpuObservation): boolean {
  return (
    run.kind === "exited" &&
    run.code === 9 &&
    seen.size === 0 &&
    isConfirmedAbsent(hardware) &&
    !hasFreeDriver(otherDriver)
  );
}

function isConfirmedAbsent(hardware: GpuHardware): boolean {
  return hardware.pciGpus?.length === 0 && !hardware.driverLoaded;
}

function judgeListed(observation: GpuObservation, report: SmiReport): GpuJudgement {
  const { hardware, expectedGpus, nvlinks, odd } = observation;
  const slotWidths = new Map(hardware.pciGpus?.map((gpu) => [gpu.busId, gpu.slotWidth]));
  const judged = report.gpus.map((facts) => {
    const links = {
      fault: nvlinks?.fault(facts.uuid) ?? null,
      errors: nvlinks?.errors(facts.uuid) ?? null,
      unread: nvlinks?.unread(facts.uuid) ?? null,
      isUnfamiliar: nvlinks?.hasUnfamiliarState(facts.uuid) ?? false,
    };
    const slotWidth = slotWidths.get(facts.busId) ?? null;
    const isOverdue = observation.fabricWaits?.get(facts.busId)?.isOverdue;
    const verdict = judgeGpu(facts, slotWidth, links, report.gpus, odd?.get(facts.busId), isOverdue);
    return { facts, verdict, status: listedGpu(facts, verdict) };
  });
  const listed = judged.map(({ status }) => status);
  const present = new Set(listed.map((gpu) => gpu.busId));
  const calledLost = [...lostBusIds(report.notices), ...gpusCalledLost(observation.run)];
  const { lost, faults } = findLostGpus({ ...observation, calledLost }, present);
  const lostIds = new Set(lost.map(({ status }) => status.busId));
  const domain = nvlinkDomain(report.gpus.map(({ fabric }) => fabric));
  const counted = `${listed.length} ${listed.length === 1 ? "GPU" : "GPUs"}`;
  const [unchecked] = formatNotes(judged.flatMap(({ verdict }) => verdict.unchecked));
  const ratios = report.gpus.flatMap(({ utilization }) => utilization.value ?? []);
  return {
    judgement: {
      faults: [
        ...faults,
        ...judged.flatMap(({ verdict }) => verdict.faults),
        ...undescribed(report, listed.length + lost.length),
        ...noticeFaults(report, observation.run, lostIds, () => explain(observation)),
      ],
      ...(report.gpus.every(isWithoutValues)
        ? { absence: "not_applicable", reason: `${counted} found, but the driver reports no metrics` }
        : { reason: `${counted} found; ${unchecked ?? "nvidia-smi reports no faults"}` }),
      details: {
        driverVersion: report.driverVersion,
        ...(domain && { nvlinkDomain: domain }),
        ...(unchecked && { unchecked }),
        expected: expectedGpus,
        listed: listed.length,
        notListed: (hardware.pciGpus ?? []).map((gpu) => gpu.busId).filter((id) => !present.has(id)),
        gpus: judged.map(({ facts, verdict, status }) => detailsOf(facts, status, verdict.notes)),
      },
      measures: [
        { name: "gpus", value: listed.length },
        ...(expectedGpus === null ? [] : [{ name: "gpus_expected", value: expectedGpus }]),
        ...report.gpus.flatMap(gpuMeasures),
        ...report.gpus.flatMap(({ index, uuid }) => nvlinks?.measures({ gpu: String(index), uuid }) ?? []),
      ],
    },
    gpus: [...lost.map(({ status }) => status), ...listed].slice(0, maxSeen),
    utilizationRatio:
      ratios.length === 0 ? null : ratios.reduce((sum, value) => sum + value, 0) / ratios.length,
  };
}

/** The driver may count more GPUs than it describes. */
function undescribed({ attachedGpus, gpus }: SmiReport, known: number): Fault[] {
  if (attachedGpus === null || attachedGpus <= known) return [];
  const summary = `The driver reports ${attachedGpus} attached GPUs but returned data for only ${gpus.length}`;
  return [
    noResult("node", summary, [
      advise.task("Compare with the output of `nvidia-smi -L` on the node.", "nvidia-smi -L"),
    ]),
  ];
}

function explain({
  run,
  hardware,
  isContainer = false,
  pod = null,
  otherDriver = null,
}: GpuObservation): SmiFailure {
  if (hasFreeDriver(otherDriver) && (run.kind === "missing" || (run.kind === "exited" && run.code === 9)))
    return {
      reason: `the GPUs are bound to the ${otherDriver} driver`,
      remedy: [advise.service(`Blacklist ${otherDriver}, install the NVIDIA driver and reboot.`)],
    };
  const { driverLoaded } = hardware;
  const failure = explainRun(run, { isContainer, driverLoaded });
  return { ...failure, remedy: (pod && podAdvice(run, pod, driverLoaded)) ?? failure.remedy };
}

/** @param foundNone nvidia-smi works and lists no GPU, which is more than its absence says. */
function judgeNone(observation: GpuObservation, foundNone: boolean): GpuJudgement {
  const { hardware, expectedGpus } = observation;
  const { lost, faults } = findLostGpus(
    { ...observation, calledLost: gpusCalledLost(observation.run) },
    new Set(),
  );
  const details = { ...hardwareDetails(observation), listed: 0 };
  const rest = { utilizationRatio: null };
  const isExpected = expectedGpus !== null && expectedGpus > 0;
  const isConfirmed = foundNone || (isConfirmedAbsent(hardware) && lost.length === 0);
  const { reason, shortReason = reason, ...advice } = explain(observation);
  const why = foundNone ? "nvidia-smi found no GPUs" : reason;
  if (isConfirmed && faults.length > 0) {
    const explained = faults.map((fault) =>
      explainMissing(fault, `0 of ${expectedGpus} GPUs were found`, why),
    );
    const judgement = { faults: explained, reason: why, details };
    return { ...rest, gpus: lost.map(({ status }) => status), judgement };
  }
  const isPresent = (hardware.pciGpus?.length ?? 0) > 0 || hardware.driverLoaded;
  if (!isExpected && !isPresent && lost.length === 0) {
    const none =
      observation.otherDriver == null
        ? "no NVIDIA GPUs found or expected"
        : `the GPUs are bound to the ${observation.otherDriver} driver`;
    return { ...rest, gpus: [], judgement: { faults: [], absence: "not_applicable", reason: none, details } };
  }
  const wanted =
    lost.length > 0 ? `this node previously had ${lost.length} GPUs` : `${expectedGpus} GPUs are expected`;
  const known = isPresent ? "NVIDIA GPUs detected" : wanted;
  return {
    ...rest,
    gpus: null,
    judgement: {
      faults: [],
      absence: "unknown",
      reason: `${known}, but ${why}`,
      shortReason: `${known}, but ${foundNone ? why : shortReason}`,
      ...advice,
      details,
    },
  };
}

/** The fault with what nvidia-smi said, in its summary where it names no GPU. */
function explainMissing(fault: Fault, found: string, why: string): Fault {
  if (fault.kind !== "gpus_missing") return withEvidence(fault, why);
  const summary = `${found}: ${why}`;
  return withWholeText(createFault("gpus_missing", "node", summary), summary);
}

function judgeFailure(observation: GpuObservation): GpuJudgement {
  const { run, fault, seen, missing, silentSeconds = 0 } = observation;
  const hasExitedWell = run.kind === "exited" && run.code === 0;
  const failure =
    hasExitedWell && fault !== null
      ? {
          reason: fault,
          remedy: [
            advise.task("Run `nvidia-smi -q -x` on the node and inspect the output.", "nvidia-smi -q -x"),
          ],
        }
      : explain(observation);
  const details = { ...hardwareDetails(observation), driverHang: run.kind === "hung" };
  const calledLost = [...gpusCalledLost(run), ...allRefused(observation)];
  if (calledLost.length === 0) {
    const judgement: Judgement =
      silentSeconds < driverHungSeconds
        ? { faults: [], absence: "unknown", ...failure, details }
        : { faults: [driverHung(failure.reason, silentSeconds)], reason: "", details };
    return { judgement, gpus: null, utilizationRatio: null };
  }
  // It names the GPUs that it lost; of the others nothing is known.
  const unread = new Map(missing.map((busId) => [busId, { index: null, uuid: "", busId, name: "" }]));
  const others = new Map<string, GpuIdentity>([...unread, ...seen]);
  for (const busId of calledLost) others.delete(busId);
  const lostBefore = new Map([...seen].filter(([busId]) => calledLost.includes(busId)));
  const { lost, faults } = findLostGpus(
    { ...observation, seen: lostBefore, calledLost, missing: [], expectedGpus: null },
    new Set(),
  );
  return {
    // The faults of the lost GPUs say it all.
    judgement: { faults: faults.map((fault) => withEvidence(fault, failure.reason)), reason: "", details },
    gpus: [
      ...lost.map(({ status }) => status),
      ...[...others.values()].map((gpu) =>
        unknownGpu(gpu, "nvidia-smi cannot query any GPU while one is lost"),
      ),
    ],
    utilizationRatio: null,
  };
}

/** With its age: it has lasted already, so it is an alert at once. */
function driverHung(evidence: string, silentSeconds: number): OpenFault {
  const summary = "nvidia-smi is hung: GPU health is unknown";
  const fault = createFault("gpu_driver_hung", "node", summary, { evidence });
  return { ...fault, ageSeconds: Math.round(silentSeconds) };
}

function hardwareDetails({ hardware, expectedGpus }: GpuObservation): Record<string, unknown> {
  return {
    expected: expectedGpus,
    pciGpus: hardware.pciGpus?.map((gpu) => gpu.busId) ?? null,
    driverLoaded: hardware.driverLoaded,
  };
}

function detailsOf(facts: GpuFacts, status: GpuStatus, notes: readonly string[]): Record<string, unknown> {
  const { index, busId, uuid, name, state } = status;
  return {
    index,
    busId,
    uuid,
    name,
    state,
    notes,
    recoveryAction: facts.recoveryAction,
    migEnabled: facts.migEnabled,
    migDevices: facts.migDevices.length,
    virtualization: facts.virtualization,
    fabric: facts.fabric,
  };
}
