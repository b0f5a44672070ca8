import { jobKey } from "@ringrift/jobs";
import { liveParts, lostParts, requeuedRuns, silentNodeSeconds } from "@ringrift/jobs/internal";
import type { EventOccurrence, NodeHealth, NodeReport } from "@ringrift/protocol";
import { bootTag, type JobOutcome, readOccurrence, type SchedulerReading } from "@ringrift/protocol/internal";
import type { TrackerOptions } from "./tracker-options.ts";

const intervalSeconds = 10;
/** A node connects shortly before it reports its boot ID. */
const firstReportSeconds = 30;
/** Enough for the records of one outage. */
const maxEvents = 100;
const maxQueued = 10_000;

type Loss = NonNullable<JobOutcome["confirmedLoss"]>;

/** Records the jobs of a node that goes down, and revises those records once the jobs are known to be dead. */
export class LostJobs {
  readonly #options: TrackerOptions;
  /** The node whose report is being applied, as it was in its previous boot. */
  #beforeBoot: NodeHealth | null = null;
  #confirmed: ReadonlySet<string> = new Set();
  /** The jobs that were last given up with Slurm's confirmation, by node. */
  #ended: ReadonlyMap<string, readonly string[]> = new Map();
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  #dueAt = 0;

  constructor(options: TrackerOptions) {
    this.#options = options;
  }

  beforeReport(nodeId: string, { bootId }: NodeReport): void {
    const { orchestrator } = this.#options;
    const boot = bootId === undefined ? undefined : orchestrator.boots.current(nodeId);
    this.#beforeBoot =
      boot === undefined || boot === bootTag(bootId) ? null : orchestrator.getNodeHealth(nodeId);
  }

  onEvent({ name, data }: EventOccurrence): void {
    if (!this.#options.isServer) return;
    if (name === "NODE_DOWN")
      for (const part of this.#partsOf(this.#options.orchestrator.getNodeHealth(data.nodeId)))
        this.#options.emit({ name: "JOB_OUTCOME", data: part });
    // A fast reboot can finish before the node is declared down.
    if (name === "UNEXPECTED_REBOOT") this.#confirm(data.nodeId, "rebooted", this.#partsOf(this.#beforeBoot));
    if (name === "NODE_FORGOTTEN") this.#confirm(data.nodeId, "gone");
  }

  /** Gives up the jobs of nodes that stay down, or whose jobs have ended or restarted elsewhere. */
  tick(): void {
    const now = this.#options.nowSeconds();
    if (now < this.#dueAt) return;
    this.#dueAt = now + intervalSeconds;
    const nodes = this.#options.orchestrator.getNodes();
    const gone = goneNodes(nodes);
    for (const node of gone) if (!this.#confirmed.has(node)) this.#confirm(node, "gone");
    this.#confirmed = new Set(gone);
    const ended = endedJobs(nodes, this.#options.slurmReading?.());
    for (const [node, jobs] of ended)
      if (jobs.some((job) => !this.#ended.get(node)?.includes(job))) this.#confirm(node, "gone", [], jobs);
    this.#ended = ended;
  }

  #partsOf(node: NodeHealth | null): readonly JobOutcome[] {
    return node === null ? [] : lostParts(node, this.#options.nowSeconds(), this.#options.wallSeconds());
  }

  #confirm(
    node: string,
    confirmedLoss: Loss,
    lastKnown: readonly JobOutcome[] = [],
    only?: readonly string[],
  ): void {
    if (this.#queued >= maxQueued) return;
    this.#queued += 1;
    const at = this.#options.wallSeconds();
    this.#queue = this.#queue.then(async () => {
      const recorded = await this.#partsOfOutage(node, at).catch(() => []);
      this.#queued -= 1;
      // The latest record of each job.
      const parts = new Map([...lastKnown, ...recorded].map((part) => [jobKey(part.job, node), part]));
      for (const [key, part] of parts)
        if (
          (only?.includes(key) ?? true) &&
          part.confirmedLoss !== confirmedLoss &&
          part.confirmedLoss !== "rebooted"
        )
          this.#options.emit({ name: "JOB_OUTCOME", data: { ...part, confirmedLoss } });
    });
  }

  /** From the log, because this server may have started during the outage. */
  async #partsOfOutage(node: string, at: number): Promise<readonly JobOutcome[]> {
    const { eventLog } = this.#options;
    await eventLog.opened;
    const events = await eventLog.query({ node, names: ["NODE_UP", "JOB_OUTCOME"], limit: maxEvents });
    const lastUp = events.findLastIndex(
      ({ name, time }) => name === "NODE_UP" && time < at - firstReportSeconds,
    );
    return events.slice(lastUp + 1).flatMap(({ name, data }) => {
      const event = readOccurrence(name, data);
      return event?.name === "JOB_OUTCOME" && event.data.nodeLoss === "down" ? event.data : [];
    });
  }
}

function goneNodes(nodes: readonly NodeHealth[]): readonly string[] {
  // The host of a stopped agent still responds, and runs its jobs.
  const down = nodes.filter(
    ({ link, faults }) =>
      link === "down" && !faults.some(({ kind }) => kind === "agent_stopped" || kind === "agent_refused"),
  );
  if (down.length === 0) return [];
  const requeued = requeuedRuns(nodes);
  const downSeconds = ({ reportAgeSeconds, faults }: NodeHealth): number =>
    reportAgeSeconds ?? faults.find(({ kind }) => kind === "node_down")?.ageSeconds ?? 0;
  return down
    .filter((node) => downSeconds(node) > silentNodeSeconds || node.runs.some((run) => requeued.has(run)))
    .map(({ id }) => id);
}

/**
 * For each node that neither the servers nor Slurm can reach, the jobs that have ended on their other nodes. Slurm
 * usually forgets such a job before its node has rebooted.
 */
function endedJobs(
  nodes: readonly NodeHealth[],
  slurm: SchedulerReading | undefined,
): ReadonlyMap<string, readonly string[]> {
  const out = (slurm?.state === "listed" && slurm.nodes?.outOfService) || [];
  const unresponsive = new Set(out.flatMap(({ node, isUnresponsive }) => (isUnresponsive ? node : [])));
  const lost = nodes.filter(({ id, link }) => link === "down" && unresponsive.has(id));
  const live = new Set(
    liveParts(lost.length === 0 ? [] : nodes).map(({ owner, node }) => jobKey(owner, node)),
  );
  return new Map(
    lost.map(({ id, runs }) => [id, runs.map((run) => jobKey(run, id)).filter((key) => !live.has(key))]),
  );
}
