// core: pure

import { type NamedGpu, withEvidence } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import type { GpuFacts } from "./gpu-facts.ts";
import type { Cell } from "./smi-value.ts";

/** A GPU can retire 64 pages. Its maker takes it back from 60 on. */
const manyRetiredPages = 60;
/** As many as one bank has to spare. A GPU that goes on losing rows after that wears out. */
const manyRemappedRows = 8;
/** So many rows with uncorrected errors can be remapped. */
const mostRemappedRows = 512;
/** More uncorrected errors of SRAM in its life are a reason to return a GPU. */
const mostSramErrors = 4;

/** Bad memory of a GPU: what is broken, what a reset repairs, and errors that ECC did not correct. */
export function memoryFaults(facts: GpuFacts, { subject, name }: NamedGpu): Fault[] {
  const faults: Fault[] = [];
  const broken = (what: string) => faults.push(createFault("gpu_broken", subject, `${name} ${what}`));
  const pending = (what: string) =>
    faults.push(createFault("gpu_repair_pending", subject, `${name} ${what} pending until the next reset`));
  if (facts.remapFailure.value === true) broken("has a row remapping failure");
  else if (facts.remapPending.value === true) pending("has a row remap");
  if (facts.unrepairableMemory.value === true) broken("has unrepairable memory");
  if (facts.sramThresholdExceeded.value === true) broken("exceeded its lifetime SRAM error threshold");
  if (facts.retirementPending.value === true) pending("has a page retirement");
  if (facts.repairPending.value === true) pending("has an on-chip repair");
  const fullBanks = facts.readings.find(
    ({ name: reading, labels }) => reading === "gpu_row_remap_banks" && labels.available === "none",
  )?.cell.value;
  if ((fullBanks ?? 0) > 0) {
    const summary = `${name} has no spare memory rows left in ${fullBanks} of its banks`;
    const remedy = [
      advise.task("Plan to replace the GPU. Further faulty rows in these banks cannot be remapped."),
    ];
    faults.push(createFault("gpu_broken", subject, summary, { severity: "warning", remedy }));
  }
  const uncorrected = uncorrectedSinceLoad(facts);
  if (uncorrected > 0) {
    const errors =
      uncorrected === 1 ? "1 uncorrectable ECC error" : `${uncorrected} uncorrectable ECC errors`;
    const summary = `${name} had ${errors}`;
    const rows = facts.readings.find(
      ({ name: reading, labels }) => reading === "gpu_remapped_rows" && labels.cause === "uncorrected",
    )?.cell.value;
    const remedy = [
      advise.drain(),
      advise.service(
        `Replace the GPU: ${rows} memory rows have already been remapped, so a reset is only a temporary fix.`,
      ),
      advise.task("Notify the job owners: their results may be corrupted."),
    ];
    faults.push(
      createFault(
        "gpu_memory_errors",
        subject,
        summary,
        (rows ?? 0) >= manyRemappedRows ? { remedy, needsInspection: true } : {},
      ),
    );
  }
  return [...faults, ...wearFaults(facts, { subject, name })];
}

/** A repair that can wait is part of a fault that needs the reset now. */
export function withRepairsJoined(faults: readonly Fault[]): readonly Fault[] {
  const urgent = faults.find(({ kind }) => kind === "gpu_memory_errors" || kind === "gpu_needs_reset");
  const repairs = faults.filter(({ kind }) => kind === "gpu_repair_pending");
  if (urgent === undefined || repairs.length === 0) return faults;
  const joined = withEvidence(urgent, repairs.map(({ summary }) => summary).join("; "));
  return faults
    .filter((fault) => !repairs.includes(fault))
    .map((fault) => (fault === urgent ? joined : fault));
}

/** What a GPU has gathered in its life. No reset ends it, but jobs run until a repair fails, which is a fault of its own. */
function wearFaults(
  { readings, ecc, sramThresholdExceeded }: GpuFacts,
  { subject, name }: NamedGpu,
): Fault[] {
  const sum = (cells: readonly Cell<number>[]): number =>
    cells.reduce((total, { value }) => total + (value ?? 0), 0);
  const counted = (reading: string, cause?: string): number =>
    sum(
      readings
        .filter((one) => one.name === reading && (cause === undefined || one.labels.cause === cause))
        .map(({ cell }) => cell),
    );
  const worn = (what: string): Fault[] => [
    createFault("gpu_broken", subject, `${name} ${what}`, {
      severity: "warning",
      remedy: [advise.task("Plan to replace the GPU. A reset does not undo this wear.")],
    }),
  ];
  const pages = counted("gpu_retired_pages");
  if (pages >= manyRetiredPages) return worn(`has retired ${pages} memory pages (limit 64)`);
  const rows = counted("gpu_remapped_rows", "uncorrected");
  if (rows >= mostRemappedRows) return worn(`has remapped ${rows} memory rows and reached the limit`);
  // Newer drivers judge this themselves, for each bank.
  if (sramThresholdExceeded.value !== null) return [];
  const sram = sum(
    ecc
      .filter(({ kind, scope, location }) => `${kind} ${scope} ${location}` === "uncorrected aggregate sram")
      .map(({ count }) => count),
  );
  return sram > mostSramErrors ? worn(`has ${sram} lifetime uncorrectable SRAM errors`) : [];
}

/** Since the driver was loaded. */
function uncorrectedSinceLoad(facts: GpuFacts): number {
  const whole = facts.ecc
    .filter((counter) => counter.kind === "uncorrected" && counter.scope === "volatile")
    .reduce((total, counter) => total + (counter.count.value ?? 0), 0);
  // A partition's errors are part of the GPU's, so they are not added.
  return Math.max(whole, ...facts.migDevices.map((device) => device.uncorrectedErrors.value ?? 0));
}
