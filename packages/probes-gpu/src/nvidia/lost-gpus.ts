// core: pure

import { stateOfFaults } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, type Remedy, withRemedy } from "@ringrift/protocol/internal";
import { hasOtherDriver } from "./gpu-absence.ts";
import { type GpuIdentity, type LostGpu, lostGpu } from "./gpu-status.ts";
import type { GpuHardware } from "./pci-devices.ts";

const notListed = "is on the PCI bus, but nvidia-smi does not list it";
const neverAnswered: Remedy = [
  advise.task("Run `dmesg | grep NVRM` to find the cause.", "dmesg | grep NVRM"),
  {
    type: "accept",
    text: "If the driver does not support the GPU, install one that does, or run `ringrift accept NODE`.",
  },
  advise.note("Otherwise drain the node, then reboot it."),
];

/** What says which GPUs should answer. */
export interface GpuExpectation {
  /** GPUs that answered before, by bus id. */
  readonly seen: ReadonlyMap<string, GpuIdentity>;
  /** Bus ids that nvidia-smi itself calls lost. */
  readonly calledLost: readonly string[];
  /** Bus ids of GPUs that nvidia-smi should list and does not. */
  readonly missing: readonly string[];
  readonly expectedGpus: number | null;
  readonly hardware: GpuHardware;
  /** Faults by bus id, for GPUs of which it is known why they do not answer. */
  readonly explained?: ReadonlyMap<string, Fault>;
}

/** The GPU with the fault that says why it does not answer. A node needs the GPUs that it had. */
export function withReason({ status }: LostGpu, reason: Fault, isNeeded: boolean): LostGpu {
  const isRaised = isNeeded && reason.kind === "gpu_driver_failed";
  const fault: Fault = isRaised ? { ...reason, severity: "critical" } : reason;
  return { status: { ...status, state: stateOfFaults([fault]), reason: fault.summary }, fault };
}

/**
 * The GPUs that should answer and are not among `present`: each is one fault. One more fault stands for those that are expected
 * and that nothing names.
 */
export function findLostGpus(
  { seen, calledLost, missing, expectedGpus, hardware, explained }: GpuExpectation,
  present: ReadonlySet<string>,
): { readonly lost: readonly LostGpu[]; readonly faults: readonly Fault[] } {
  const lost = new Map<string, LostGpu>();
  const add = (busIds: Iterable<string>, what: string): void => {
    for (const busId of busIds) {
      if (present.has(busId) || lost.has(busId)) continue;
      const gpu = lostGpu(seen.get(busId) ?? { index: null, uuid: "", busId, name: "" }, what);
      const reason = explained?.get(busId);
      if (reason !== undefined)
        lost.set(busId, withReason(gpu, reason, seen.has(busId) || present.size === 0));
      else if (what === notListed)
        lost.set(busId, {
          ...gpu,
          fault: withRemedy(gpu.fault, neverAnswered),
        });
      else lost.set(busId, gpu);
    }
  };
  add(seen.keys(), "is lost: nvidia-smi no longer lists it");
  add(calledLost, "is lost: nvidia-smi cannot reach it");
  add(missing, notListed);
  // An old card for the screen is none of the GPUs that are expected.
  const countUnnamed = (): number =>
    (expectedGpus ?? 0) -
    present.size -
    [...lost.values()].filter(({ status }) => status.state !== "degraded").length;
  const onBus = (hardware.pciGpus ?? [])
    .filter(({ busId, driver }) => !present.has(busId) && !lost.has(busId) && !hasOtherDriver(driver))
    .map(({ busId }) => busId);
  // A container sees GPUs on the bus that are not its own. With more of them than are missing, nothing says which ones are.
  if (onBus.length <= countUnnamed()) add(onBus, notListed);
  const summary = `${present.size} of ${expectedGpus} expected GPUs detected`;
  return {
    lost: [...lost.values()],
    faults: [
      ...[...lost.values()].map(({ fault }) => fault),
      ...(countUnnamed() > 0 ? [createFault("gpus_missing", "node", summary)] : []),
    ],
  };
}

/** Bus ids of all GPUs where the driver took none of them, which is why nvidia-smi fails; else empty. */
export function allRefused({
  hardware,
  explained,
}: Pick<GpuExpectation, "hardware" | "explained">): readonly string[] {
  const busIds = (hardware.pciGpus ?? []).map(({ busId }) => busId);
  return busIds.every((busId) => explained?.has(busId)) ? busIds : [];
}
