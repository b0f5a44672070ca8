// core: pure
import type { Link } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";

/** A partial report with only these fields has measurements, which the next run of each check replaces. */
export const routineFields: ReadonlySet<string> = new Set<keyof NodeReport>([
  "full",
  "seq",
  "sentAt",
  "version",
  "startedAt",
  "checks",
  "gpus",
  "resources",
  "runs",
]);

/** The longest delay of a routine update. */
export const batchMs = 200;
/** Bounds the memory of a batch, and the pause while it is read. */
export const maxBatchSize = 128;
/** Fewer peers send too few reports to gain anything. */
export const minBatchPeers = 64;

/** Every check has a `state` too, so its value decides. A match in a nested field only skips the batch. */
const urgentFacts = Object.keys(unknownFacts).filter((name) => name !== "state" && !routineFields.has(name));
const urgent = new RegExp(`"(?:${urgentFacts.join("|")})":|"state":"(?:degraded|unhealthy|evicted)`);

/**
 * The links whose routine update has not been read yet. Read one after another, updates cost much less than
 * between thousands of heartbeats, because the code stays in the CPU's caches. Faults never wait.
 */
export class ReportBatch {
  readonly #links = new Set<Pick<Link, "readDeferred">>();

  /** True if `text` can wait for the next `flush`. It is validated then, like any other frame. */
  defers(link: Pick<Link, "readDeferred">, text: string): boolean {
    if (!text.startsWith('{"type":"report_update"') || urgent.test(text)) return false;
    if (this.#links.size >= maxBatchSize) this.flush();
    this.#links.add(link);
    return true;
  }

  flush(): void {
    const links = [...this.#links];
    this.#links.clear();
    for (const link of links) link.readDeferred();
  }
}
