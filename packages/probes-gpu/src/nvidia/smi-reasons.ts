// core: pure

import { noResult } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { busIdsIn } from "./bus-id.ts";
import { deviceRights, waitForDriver } from "./smi-failure.ts";
import { startCauses, startFault } from "./start-causes.ts";

const maxLines = 64;
const askHost = [
  advise.task("Run nvidia-smi on the host."),
  advise.note(
    "If it lists the GPU, restart this container to restore access. If not, drain the node and reboot it.",
  ),
];

/** What NVML gives as the reason why it cannot reach a GPU. With any other reason, the GPU is lost. */
const reasons: readonly (readonly [RegExp, (busId: string, isContainer: boolean) => Fault])[] = [
  [/insufficiently powered|insufficient external power/i, (busId) => startFault(startCauses.power, busId)],
  [/interrupt|\bIRQ\b/i, (busId) => startFault(startCauses.interrupts, busId)],
  [/not supported|no supported GPU/i, (busId) => startFault(startCauses.unsupported, busId)],
  [
    /requires reset/i,
    (busId) => createFault("gpu_needs_reset", `gpu:${busId}`, `GPU ${busId} needs a reset`),
  ],
  [
    /inforom/i,
    (busId) => createFault("gpu_broken", `gpu:${busId}`, `GPU ${busId} is unusable: corrupted infoROM`),
  ],
  [
    /insufficient permissions|blocked by the operating system/i,
    (busId, isContainer) =>
      noResult(
        `gpu:${busId}`,
        `nvidia-smi was denied access to GPU ${busId}`,
        isContainer ? askHost : deviceRights,
      ),
  ],
  [
    /in use by another|insufficient (?:memory|resources)|not in (?:ready|correct) state/i,
    (busId) =>
      noResult(`gpu:${busId}`, `nvidia-smi is temporarily unable to open GPU ${busId}`, waitForDriver),
  ],
];

/**
 * Faults by bus id, for GPUs that nvidia-smi cannot reach and that are not simply lost.
 *
 * @param mayBeWithheld Whether nothing but nvidia-smi in a container speaks against this GPU. `Unknown Error` is also what a
 * container gets for a GPU whose device it lacks.
 */
export function faultsByReason(
  output: string,
  isContainer: boolean,
  mayBeWithheld: (busId: string) => boolean,
): ReadonlyMap<string, Fault> {
  const faults = new Map<string, Fault>();
  for (const line of (output.match(/Unable to determine the device handle.*/gi) ?? []).slice(0, maxLines)) {
    const [busId] = busIdsIn(line);
    if (busId === undefined) continue;
    const known = reasons.find(([shape]) => shape.test(line));
    if (known !== undefined) faults.set(busId, known[1](busId, isContainer));
    else if (isContainer && /unknown error/i.test(line) && mayBeWithheld(busId))
      faults.set(
        busId,
        noResult(`gpu:${busId}`, `nvidia-smi in this container cannot reach GPU ${busId}`, askHost),
      );
  }
  return faults;
}
