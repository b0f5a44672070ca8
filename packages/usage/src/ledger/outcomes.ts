// core: pure
import type { PastJob } from "@ringrift/protocol";
import type { Verdict } from "@ringrift/protocol/internal";
import type { Block } from "./block.ts";
import { jobRowKey, nodeOfRow, outcomeColumns, type Row, Rows, type Section, sections } from "./rows.ts";

/** Concurrent jobs that fail on one node within this time share a cause. */
const incidentSeconds = 120;
/** An agent can notice the end of a job this long after the next one has started. */
const detectionSeconds = 15;

/** The verdicts of job interruptions: failures that the cluster caused. */
export const interruptionVerdicts: readonly string[] = ["node", "network", "storage"] satisfies Verdict[];

/** The lost work and failure counts of the attempts that ended in one hour. */
export class HourOutcomes {
  /** Counts from an incomplete history are only a lower bound. */
  isComplete = true;
  readonly #rows = new Rows();
  readonly #incidents = new Map<string, PastJob[]>();
  /** Their fault is known only from the block. */
  readonly #nodeFailures: (readonly [node: string, job: PastJob])[] = [];

  constructor(ended: readonly PastJob[] = []) {
    for (const job of ended.toSorted((a, b) => a.endedAt - b.endedAt)) this.add(job);
  }

  /**
   * Call it in the order in which the attempts ended.
   *
   * @param isShared It failed in a shared incident, which says nothing about its nodes.
   * @param isRestarted An automatic job restart followed it.
   */
  add(job: PastJob, isShared: boolean = false, isRestarted: boolean = false): void {
    if (job.gpus <= 0) return;
    const rows = this.#rows;
    const { verdict = "unknown", node = null } = job.diagnosis ?? {};
    if (job.failed === true)
      for (const row of [rows.cluster(), rows.row("verdict", verdict), ...rows.ofOwner(job)])
        addLostWork(row, job);
    this.#countRestart(job.failed === true && interruptionVerdicts.includes(verdict), isRestarted);
    if (verdict === "job" || verdict === "scheduler") return;
    if (job.failed === true && node !== null) {
      if (verdict === "node") {
        addLostWork(rows.row("node", node), job);
        this.#nodeFailures.push([node, job]);
      }
      if (isShared || !this.#countFailure(node, job)) return;
    }
    for (const id of job.nodes) addExposure(rows.row("node", id), job);
  }

  #countRestart(isInterruption: boolean, isRestarted: boolean): void {
    if (isInterruption) this.#rows.restarts(isRestarted ? "restarted" : "notRestarted").failed += 1;
    else if (isRestarted) this.#rows.restarts("otherRestart").failed += 1;
  }

  /** @returns False if it only repeats an earlier failure. */
  #countFailure(node: string, job: PastJob): boolean {
    const earlier = this.#incidents.get(node) ?? [];
    if (earlier.some((other) => isSameIncident(other, job))) return false;
    if (!hasNodeEvidence(job)) {
      // A broken script, and its sweep or array, tends to land on the node that it has just freed.
      const ofUser = this.#rows.unconfirmed(node, job);
      if (ofUser.failures > 0) return false;
      ofUser.failures = 1;
      addExposure(ofUser, job);
    }
    this.#incidents.set(node, [...earlier, job]);
    this.#rows.row("node", node).failures += 1;
    return true;
  }

  /** Replaces the block's counts, because records change as nodes report late. @returns Whether any differed. */
  applyTo(block: Block): boolean {
    if (!this.isComplete && this.#rows.cluster().failed <= block.rows.cluster().failed) return false;
    this.#attributeToFaults(block);
    return sections.map((section) => this.#replace(block.rows, section)).includes(true);
  }

  #attributeToFaults({ rows, state }: Block): void {
    const faults = Map.groupBy(rows.of("fault").values(), nodeOfRow);
    const stalledSince = new Map(state.stalledSince);
    for (const [node, job] of this.#nodeFailures.splice(0)) {
      const [outage] = (faults.get(node) ?? [])
        .filter((row) => row.unavailable + row.hung > 0 || row.incidents > 0)
        .sort((a, b) => b.unavailable - a.unavailable);
      // The fault's cost already includes the time for which the job hung before it failed.
      const stalled = stalledSince.get(jobRowKey(job)) ?? job.endedAt;
      const hung = stalled >= (job.checkpoint?.at ?? 0) ? Math.max(0, job.endedAt - stalled) : 0;
      addLostWork(this.#rows.fault(node, outage?.label ?? "Job failure"), job, job.gpus * hung);
    }
  }

  #replace(rows: Rows, section: Section): boolean {
    // Several counted rows can end up in the overflow row.
    const counted = Map.groupBy(this.#rows.of(section).values(), ({ key, label }) => {
      const known = rows.of(section).get(key);
      return known !== undefined && known.label >= label ? known : rows.row(section, key, label);
    });
    let isChanged = false;
    for (const row of rows.of(section).values()) {
      const parts = counted.get(row) ?? [];
      for (const column of outcomeColumns) {
        const value = parts.reduce((sum, part) => sum + part[column], 0);
        // SQLite prints 15 digits.
        if (Math.abs(value - row[column]) < 1e-6) continue;
        rows.row(section, row.key)[column] = value;
        isChanged = true;
      }
    }
    return isChanged;
  }
}

function addLostWork(row: Row, { lostGpuHours }: PastJob, excludedSeconds: number = 0): void {
  row.failed += 1;
  if (lostGpuHours === null) row.unmarked += 1;
  else row.lost += Math.max(0, Math.round(lostGpuHours * 3600 - excludedSeconds));
}

function addExposure(row: Row, { startedAt, endedAt, nodes }: PastJob): void {
  row.jobs += 1;
  row.jobSeconds += Math.max(0, Math.round(endedAt - (startedAt ?? endedAt)));
  row.jobShares += 1 / nodes.length;
}

function isSameIncident(earlier: PastJob, later: PastJob): boolean {
  const wasConcurrent = later.startedAt !== null && later.startedAt < earlier.endedAt - detectionSeconds;
  return wasConcurrent && later.endedAt - earlier.endedAt <= incidentSeconds;
}

/** A network error names no rank, so only a fault can single out one of several nodes. */
function hasNodeEvidence({ diagnosis, nodes }: PastJob): boolean {
  return diagnosis?.verdict === "node" || (diagnosis?.verdict === "network" && nodes.length > 1);
}
