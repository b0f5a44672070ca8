// core: pure
import type { GpuStatus, OpenFault } from "@ringrift/protocol";
import { type GpuInventory, gpuIdentities } from "@ringrift/protocol/internal";

/** Keeps a record within the servers' event retention. */
const refreshSeconds = 30 * 86_400;
/** A flapping fault raises 2 alerts, and no more until it has been absent for 10 minutes. */
const episode = { maxRecords: 2, quietSeconds: 600 } as const;
/** Most warnings that are shorter raise no alert. */
const minWarningSeconds = 30;

/** Decides when to record the GPU inventory: at startup, after a change, and when a GPU has a new fault. */
export class InventoryRecorder {
  readonly #episodes = new Map<string, { readonly starts: number; readonly seenAt: number }>();
  #open: ReadonlySet<string> = new Set();
  #driver: string | null = null;
  #last = { text: "", at: 0 };

  /** @param driver Unknown while nvidia-smi fails. @returns null if no record is due */
  next(
    listed: readonly GpuStatus[],
    driver: unknown,
    faults: readonly OpenFault[],
    now: number,
  ): GpuInventory | null {
    if (listed.length === 0) return null;
    if (typeof driver === "string") this.#driver = driver.slice(0, 200);
    const ofGpus = faults.filter(
      ({ subject, severity }) => subject.startsWith("gpu:") && severity !== "info",
    );
    const gpus = gpuIdentities(listed);
    const text = JSON.stringify([this.#driver, gpus.map(({ busId, uuid, serial }) => [busId, uuid, serial])]);
    if (!this.#trackFaults(ofGpus, now) && text === this.#last.text && now - this.#last.at < refreshSeconds)
      return null;
    this.#last = { text, at: now };
    return {
      driver: this.#driver,
      gpus: gpus.map((gpu) => {
        const kinds = ofGpus.flatMap(({ subject, kind }) => (subject === `gpu:${gpu.busId}` ? kind : []));
        return kinds.length === 0 ? gpu : { ...gpu, faults: kinds };
      }),
    };
  }

  /** Returns whether one of the faults can raise or join a new alert. */
  #trackFaults(faults: readonly OpenFault[], now: number): boolean {
    for (const [key, { seenAt }] of this.#episodes)
      if (now - seenAt >= episode.quietSeconds) this.#episodes.delete(key);
    const before = this.#open;
    const lasting = faults.filter(
      ({ severity, ageSeconds }) => severity === "critical" || ageSeconds >= minWarningSeconds,
    );
    this.#open = new Set(lasting.map(({ kind, subject }) => `${kind} ${subject}`));
    let hasNew = false;
    for (const key of this.#open) {
      const starts = (this.#episodes.get(key)?.starts ?? 0) + Number(!before.has(key));
      this.#episodes.set(key, { starts, seenAt: now });
      hasNew ||= !before.has(key) && starts <= episode.maxRecords;
    }
    return hasNew;
  }
}
