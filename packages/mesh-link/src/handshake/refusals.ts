import type { PeerIdentity } from "@ringrift/protocol/internal";
import { baselineVersion } from "@ringrift/protocol/internal";
import { Counts } from "../counts.ts";
import { BoundedLog } from "../limits/bounded-log.ts";
import { limits } from "../limits.ts";
import type { RefusedPeer } from "../link-status.ts";
import type { MeshLog } from "../mesh-log.ts";
import type { RefusalReason } from "./auth.ts";
import { isOutdated } from "./outdated-peer.ts";

interface Refusal {
  readonly reason: RefusalReason;
  readonly address: string;
  readonly nodeId: string | null;
  readonly kid: string | null;
  readonly at: number;
}

/** Counts refusals by reason, keeps the newest for the status, and logs them up to a limit. */
export class Refusals {
  readonly #counts = new Counts();
  readonly #now: () => number;
  readonly #log: BoundedLog;
  #newest: readonly Refusal[] = [];

  constructor(now: () => number, log: MeshLog) {
    this.#now = now;
    this.#log = new BoundedLog(log, limits.refusalsLogged, now);
  }

  add(
    reason: RefusalReason,
    peer: Pick<PeerIdentity, "nodeId" | "role" | "kid" | "version" | "programVersion"> | null,
    address: string,
  ): void {
    const at = this.#now();
    this.#counts.add(reason);
    const { nodeId = null, role, kid = null } = peer ?? {};
    this.#newest = [{ reason, address, nodeId, kid, at }, ...this.#newest].slice(0, limits.refusalsShown);
    this.#log.write("warn", "peer connection rejected", {
      reason,
      address,
      nodeId,
      role,
      kid,
      ...(reason === "version" &&
        peer !== null &&
        isOutdated(peer) && {
          nextStep: `${nodeId} runs version ${peer.programVersion}, which is no longer supported. Upgrade it to ${baselineVersion} first.`,
        }),
    });
  }

  counts(): Readonly<Record<string, number>> {
    return this.#counts.snapshot();
  }

  /** The newest first. Names and keys are what the peers claimed. */
  newest(): RefusedPeer[] {
    const now = this.#now();
    return this.#newest.map(({ at, ...facts }) => ({ ...facts, ageSeconds: (now - at) / 1000 }));
  }
}
