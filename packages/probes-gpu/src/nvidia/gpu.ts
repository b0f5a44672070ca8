// core: pure

import {
  distinctFaults,
  type NamedGpu,
  nameGpu,
  noResult,
  withWholeText,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault, type FaultKind } from "@ringrift/protocol";
import { advise, type Remedy, withRemedy } from "@ringrift/protocol/internal";
import { alikeGpus, differences, type LackingParts, lackingParts } from "./alike-gpus.ts";
import { fabricFault, hasUnfamiliarState } from "./fabric.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { heatFaults } from "./gpu-heat.ts";
import { memoryFaults, withRepairsJoined } from "./gpu-memory-faults.ts";
import { isSuperchip, isWithoutValues } from "./gpu-model.ts";
import { clockFaults, linkSpeedFaults, loweredPowerLimit, missingLanes, powerFaults } from "./gpu-speed.ts";
import { type NvlinkErrors, noActiveLink } from "./nvlink.ts";
import { deviceRights } from "./smi-failure.ts";
import { type Cell, isUnfamiliar } from "./smi-value.ts";

/** What is wrong with the NVLinks of a GPU; null for nothing, and where it is not known. */
interface NvlinkFindings {
  /** Links that went down or failed to recover. */
  readonly fault: string | null;
  /** Errors that grow. */
  readonly errors: NvlinkErrors | null;
  /** Links whose state could not be read. */
  readonly unread: string | null;
  readonly isUnfamiliar?: boolean;
}
const noFindings: NvlinkFindings = { fault: null, errors: null, unread: null };

/** Faults that say why a GPU is odd beside the others, and are the one row for it. */
const slowing: ReadonlySet<string> = new Set<FaultKind>([
  "gpu_broken",
  "gpu_differs",
  "gpu_needs_reset",
  "gpu_overheating",
  "gpu_pcie_lanes_missing",
  "gpu_pcie_slow",
  "gpu_slowed",
]);

export interface GpuVerdict {
  /** The worst first. */
  readonly faults: readonly Fault[];
  /** Facts that people want to know and that are no fault. */
  readonly notes: readonly string[];
  /** Values that were not checked because of their format. */
  readonly unchecked: readonly string[];
}

/**
 * Judges one GPU by its own limits and by its driver's answers. Load is never a fault.
 * @param slotWidth Lanes of the GPU's slot; null when unknown, as in virtual machines.
 * @param all Every GPU of the host: those of its model are the measure.
 * @param odd How it is far from them.
 * @param isFabricOverdue Its fabric has not been ready for longer than a normal start takes.
 */
export function judgeGpu(
  facts: GpuFacts,
  slotWidth: number | null,
  links: NvlinkFindings = noFindings,
  all: readonly GpuFacts[] = [],
  odd: readonly Fault[] = [],
  isFabricOverdue = false,
): GpuVerdict {
  const gpu = nameGpu(facts);
  const alike = alikeGpus(facts, all);
  const lacking = lackingParts(facts, alike);
  const faults = [
    ...withRepairsJoined([...driverFaults(facts, gpu), ...memoryFaults(facts, gpu)]),
    ...heatFaults(facts, gpu),
    ...powerFaults(facts, alike, gpu),
    ...clockFaults(facts, gpu),
    ...linkSpeedFaults(facts, slotWidth, gpu),
    ...differences(facts, alike, slotWidth, lacking),
    ...fabricFaults(facts, alike, gpu, isFabricOverdue),
    ...licenseFaults(facts, gpu),
    // MIG switches the NVLinks of a GPU off.
    ...(facts.migEnabled ? [] : nvlinkFaults(links, gpu)),
    ...unreadFaults(facts, lacking, gpu),
  ];
  const isExplained = faults.some(({ kind, severity }) => severity !== "info" && slowing.has(kind));
  const unchecked = unfamiliarParts(facts, links);
  return {
    faults: distinctFaults(isExplained ? faults : [...faults, ...odd]),
    notes: [...formatNotes(unchecked), ...notesOf(facts, slotWidth)],
    unchecked,
  };
}

/** What the driver itself says is wrong, or wants done. */
function driverFaults({ fault, recoveryAction }: GpuFacts, { subject, name }: NamedGpu): Fault[] {
  if (fault === "lost")
    return [createFault("gpu_lost", subject, `${name} is lost: the driver cannot reach it`)];
  if (fault === "requires_reset") return [createFault("gpu_needs_reset", subject, `${name} needs a reset`)];
  if (recoveryAction === null) return [];
  const summary = `${name} needs recovery: the driver asks for "${recoveryAction}"`;
  const isUrgent = /reset|reboot/i.test(recoveryAction) && !/drain/i.test(recoveryAction);
  const kind = isUrgent ? "gpu_needs_reset" : "gpu_repair_pending";
  return [createFault(kind, subject, summary, { remedy: recoveryRemedy(recoveryAction) })];
}

/** Undefined where the catalog's remedy applies. Newer drivers have more recovery actions than any list. */
function recoveryRemedy(recoveryAction: string): Remedy | undefined {
  // After a GPU is lost, the driver requests a reboot for all others. `joinGpuFaults` recognizes that by this step.
  if (/reboot/i.test(recoveryAction)) return [advise.drain(), advise.reboot()];
  if (/bus reset/i.test(recoveryAction)) return [advise.drain(), advise.resetGpu("Reboot the node.")];
  if (/reset|drain/i.test(recoveryAction)) return undefined;
  return [
    advise.task("Check the kernel log."),
    advise.note("For an IMEX domain error, restart nvidia-imex on all nodes in the domain."),
  ];
}

const startLinks = [
  advise.task("Check Fabric Manager and the NVreg_NvLinkDisable driver option."),
  advise.resetGpu("Then reset all GPUs together."),
  advise.accept("NVLink is disabled intentionally"),
];
const askRack = [
  advise.task("Run `nvidia-smi -q | grep -A 12 Fabric`.", "nvidia-smi -q | grep -A 12 Fabric"),
  advise.task("Check the node's partition and Fabric Manager on the rack's switch trays."),
  advise.note("Then drain the node and reset its GPUs."),
];

function nvlinkFaults({ fault, errors, unread }: NvlinkFindings, { subject, name }: NamedGpu): Fault[] {
  const faults: Fault[] = [];
  if (fault !== null) {
    const summary = `${name}: ${fault}`;
    const more = fault === noActiveLink ? { remedy: startLinks } : {};
    faults.push(withWholeText(createFault("nvlink_down", subject, summary, more), summary));
  }
  if (errors !== null) {
    const summary = `${name} has recurring errors on ${errors.links}`;
    faults.push(createFault("nvlink_errors", subject, summary, { evidence: errors.evidence }));
  }
  if (unread !== null) {
    const remedy = [advise.task("Run `nvidia-smi nvlink -s` on the node.", "nvidia-smi nvlink -s")];
    faults.push(noResult(subject, `${name} did not report the state of ${unread}`, remedy));
  }
  return faults;
}

function fabricFaults(
  facts: GpuFacts,
  alike: readonly GpuFacts[],
  { subject, name }: NamedGpu,
  isOverdue: boolean,
): Fault[] {
  const fault = fabricFault(
    facts.fabric,
    alike.map(({ fabric }) => fabric),
  );
  if (fault === null) return [];
  const severity = fault.broken || isOverdue ? "critical" : "warning";
  const summary = `${name}: ${fault.reason}`;
  const usual = withWholeText(createFault("nvlink_fabric_error", subject, summary, { severity }), summary);
  // The cause may be in the rack, so the node is not drained automatically.
  return [isSuperchip(facts) ? { ...withRemedy(usual, askRack), drainAdvice: "keep_drained" } : usual];
}

/** At boot a virtual GPU runs at full speed until its licence comes: `Unlicensed (Unrestricted)`. */
function licenseFaults({ license }: GpuFacts, { subject, name }: NamedGpu): Fault[] {
  if (license === null || !/^(?:unlicensed|expired)/i.test(license)) return [];
  const hasGrace = /\(unrestricted\)/i.test(license);
  const summary = `${name} is unlicensed and ${hasGrace ? "will be" : "is being"} throttled by the driver`;
  return [createFault("gpu_unlicensed", subject, summary, hasGrace ? { severity: "info" } : {})];
}

/**
 * A GPU that is listed and does not answer is unknown. A GPU without sensors (a virtual one) is
 * not.
 */
function unreadFaults(facts: GpuFacts, lacking: LackingParts, { subject, name }: NamedGpu): Fault[] {
  if (facts.fault !== null || isWithoutValues(facts)) return [];
  const essential = essentialCells(facts);
  const answered = essential.some(([, cell]) => cell.value !== null);
  const unreadable = [
    ...essential
      .filter(
        ([, cell]) =>
          cell.value === null && (!answered || (cell.absence === "unknown" && !isUnfamiliar(cell))),
      )
      .map(([part, cell]) => ({ part, text: cell.absence === undefined ? "" : (cell.text ?? "missing") })),
    ...[...facts.safety.values()].filter(({ absence }) => absence === "unknown"),
  ];
  const unread = lacking.unread.filter((part) => !unreadable.some((cell) => cell.part === part));
  unreadable.push(...unread.map((part) => ({ part, text: "missing" })));
  if (unreadable.length === 0) return [];
  const cells = new Set(
    unreadable.map(({ part, text }) => `${part} (${text === "" ? "empty" : text.slice(0, 60)})`),
  );
  const remedy = unreadable.every(({ text }) => /permission/i.test(text))
    ? deviceRights
    : [
        advise.task(
          "Run `nvidia-smi -q -i BUS_ID` and check the kernel log for NVRM messages.",
          "nvidia-smi -q -i BUS_ID",
        ),
      ];
  return [noResult(subject, `${name} did not report ${[...cells].join(", ")}`, remedy)];
}

type NamedCell = readonly [part: string, cell: Cell<unknown>];

function essentialCells(facts: GpuFacts): readonly NamedCell[] {
  return [
    ["temperature", facts.temperatures.gpu],
    ["memory", facts.memoryTotalBytes],
    ["utilisation", facts.utilization],
  ];
}

/** An unfamiliar format is not a fault of the GPU, but the operator must see what goes unchecked. */
export function formatNotes(parts: readonly string[]): string[] {
  return parts.length === 0 ? [] : [`unrecognized format, not checked: ${[...new Set(parts)].join(", ")}`];
}

function unfamiliarParts(facts: GpuFacts, links: NvlinkFindings): string[] {
  const { ecc, repairPending, unrepairableMemory, sramThresholdExceeded } = facts;
  const named = (part: string, cells: readonly Cell<unknown>[]): NamedCell[] =>
    cells.map((cell) => [part, cell]);
  const parts = [
    ...essentialCells(facts),
    ...named("temperature", Object.values(facts.temperatures)),
    ...named("throttle reasons", Object.values(facts.slowdowns)),
    ...named("ECC errors", [
      ...ecc.map(({ count }) => count),
      repairPending,
      unrepairableMemory,
      sramThresholdExceeded,
    ]),
    ...named("remapped rows", [facts.remapPending, facts.remapFailure]),
    ...named("retired pages", [facts.retirementPending]),
    ...named("memory", [facts.memoryUsedBytes]),
    ...named("power", [facts.powerWatts, facts.powerLimitWatts]),
    ...named("clocks", [facts.smClockHertz, facts.memoryClockHertz]),
    ...named("PCIe link", [facts.linkWidth, facts.linkGeneration]),
  ].flatMap(([part, cell]) => (isUnfamiliar(cell) ? part : []));
  if (hasUnfamiliarState(facts.fabric)) parts.push("NVLink fabric");
  if (links.isUnfamiliar) parts.push("NVLink state");
  return parts;
}

function notesOf(facts: GpuFacts, slotWidth: number | null): string[] {
  const notes: string[] = [];
  const missing = missingLanes(facts, slotWidth);
  if (missing !== null) notes.push(`using ${missing}`);
  const loweredLimit = loweredPowerLimit(facts);
  if (loweredLimit !== null) notes.push(loweredLimit);
  if (isWithoutValues(facts)) notes.push("the driver reports no metrics");
  if (facts.persistence.value === false) notes.push("persistence mode is off");
  const setting = (place: string): string | undefined => facts.safety.get(place)?.text;
  if (setting("compute_mode") === "Prohibited") notes.push("compute mode is Prohibited");
  const ecc = [setting("ecc_mode/current_ecc"), setting("ecc_mode/pending_ecc")];
  if (ecc.includes("Enabled") && ecc.includes("Disabled")) notes.push("ECC mode change pending a reset");
  if (facts.migChangePending) notes.push("MIG mode change pending a reset");
  if (facts.migEnabled) notes.push(`MIG with ${facts.migDevices.length} devices`);
  return notes;
}
