import { open, readlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import { type Check, listKernelFolder, readIfPossible, type Started } from "@ringrift/probe-kit/internal";
import { busKey } from "./bus-id.ts";
import { hasOtherDriver } from "./gpu-absence.ts";
import { expectedGpusOf } from "./gpu-parts.ts";
import type { GpuRoster } from "./gpu-roster.ts";
import { type GpuIdentity, type LostGpu, lostGpu } from "./gpu-status.ts";
import { withReason } from "./lost-gpus.ts";

export interface GpuPresenceOptions {
  readonly procRoot: string;
  readonly sysRoot: string;
  readonly parts: HostParts;
  readonly roster: GpuRoster;
}

/** Where a GPU shows, with what is wrong when it no longer does. */
const absences = {
  bus: "is lost: no longer on the PCI bus",
  driver: "is lost: no longer listed by the driver",
  answer: "is lost: not responding on the PCI bus",
} as const;
type Place = keyof typeof absences;
const places = Object.keys(absences) as Place[];

/**
 * Whether the GPUs that worked are still there, without nvidia-smi, which takes seconds. A GPU is
 * missing only where this process saw it before: a container may see GPUs of others, or never see
 * its own.
 */
export const gpuPresenceCheck: Check<GpuPresenceOptions> = {
  name: "gpu-presence",
  title: "GPUs on the PCI bus",
  reads: "/sys/bus/pci/devices and /proc/driver/nvidia/gpus: presence of each GPU",
  // So that a GPU is an alert 70 s after it went: it must be gone for 60 s.
  intervalSeconds: 8,
  timeoutSeconds: 5,
  cost: "0.1 ms per GPU; does not run nvidia-smi",
  comparesParts: true,
  faults: ["gpu_lost", "gpu_driver_failed"],
  readings: [],
  start,
};

function start(options: GpuPresenceOptions): Started {
  const { procRoot, sysRoot, parts, roster } = options;
  const seen = new Map<string, ReadonlySet<Place>>();
  let missingBefore = "";
  let missingKnown = "";

  /**
   * Asks for nvidia-smi once two runs miss the same GPUs, since it may disturb a reset; at once
   * when a GPU is back.
   */
  function requestQueryIfChanged(missing: string): void {
    if (missing !== missingKnown && (missing === missingBefore || missing.length < missingKnown.length)) {
      missingKnown = missing;
      roster.requestQuery();
    }
    missingBefore = missing;
  }

  return {
    async check(signal) {
      const expected = expectedGpusOf(parts.known("gpu"), []);
      const reason = "no working NVIDIA GPU has been detected yet";
      if (expected.size === 0) return { judgement: { faults: [], absence: "not_applicable", reason } };
      const entries = (await listKernelFolder(join(procRoot, "driver/nvidia/gpus"), signal)) ?? [];
      const inDriver = new Set(entries.map(busKey));
      const lost = [];
      for (const [busId, gpu] of expected) {
        const device = join(sysRoot, "bus/pci/devices", busId);
        const now = await placesOf(device, inDriver.has(busId), signal);
        const before = seen.get(busId) ?? new Set<Place>();
        // Without any entry the driver itself is gone, as while it is upgraded.
        const missing = places.find(
          (place) => before.has(place) && !now.has(place) && (place !== "driver" || inDriver.size > 0),
        );
        seen.set(busId, new Set([...before, ...now]));
        if (missing !== undefined && !hasOtherDriver(await driverOf(device)))
          lost.push(missingGpu(gpu, missing, roster));
      }
      requestQueryIfChanged(lost.map(({ status }) => status.busId).join());
      const faults = lost.map(({ fault }) => fault);
      return { judgement: { faults, reason: `${expected.size} GPUs present` } };
    },
  };
}

/** A driver that was changed may no longer take a GPU. Then no reboot brings it back. */
function missingGpu(gpu: GpuIdentity, place: Place, roster: GpuRoster): LostGpu {
  const lost = lostGpu(gpu, absences[place]);
  const refusal = place === "driver" ? roster.refusalOf(gpu.busId) : undefined;
  return refusal === undefined ? lost : withReason(lost, refusal, true);
}

async function placesOf(device: string, inDriver: boolean, signal: AbortSignal): Promise<Set<Place>> {
  const found = new Set<Place>();
  if (inDriver) found.add("driver");
  if (!isPresent(device)) return found;
  found.add("bus");
  // To read the registers of a GPU that sleeps would wake it up.
  const power = await readIfPossible(join(device, "power/runtime_status"), signal);
  if (power?.trim().startsWith("suspend") === true || (await answers(device))) found.add("answer");
  return found;
}

/**
 * A device that has fallen off the bus reads as ones only. The read may take long, so it runs in a
 * thread.
 */
async function answers(device: string): Promise<boolean> {
  try {
    const file = await open(join(device, "config"), "r");
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(4), 0, 4, 0);
      return bytesRead === 4 && buffer.readUInt32LE() !== 0xffffffff;
    } finally {
      await file.close();
    }
  } catch {
    return false;
  }
}

function driverOf(device: string): Promise<string | null> {
  return readlink(join(device, "driver")).then(
    (target) => basename(target),
    () => null,
  );
}
