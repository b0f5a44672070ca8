// core: pure
import type { JobOwner } from "@ringrift/protocol";
import type { Hang, NodeSample, Sample, Share } from "../sample/sample.ts";
import type { Block, BlockState, Cause } from "./block.ts";
import { daySeconds, hourSeconds } from "./periods.ts";
import { jobRowKey, type Row, type Rows } from "./rows.ts";

/** A longer gap is left unrecorded, because it is more likely a wrong clock. */
const maxFilledSeconds = 7 * daySeconds;
const maxBackdatedSeconds = daySeconds;

interface CountedNode {
  readonly sample: NodeSample;
  readonly gpus: number;
  readonly cause: Cause | null;
  readonly isNewIncident: boolean;
  readonly wasKnown: boolean;
}

interface HungShare extends Share {
  readonly node: string;
  readonly job: JobOwner;
  readonly hang: Hang;
}

/** A sample combined with the state after the previous one. */
export interface Interval {
  readonly sample: Sample;
  readonly from: number;
  /** Earlier than `from` if a new hang is backdated. */
  readonly changesFrom: number;
  readonly isGap: boolean;
  readonly nodes: readonly CountedNode[];
  readonly hung: readonly HungShare[];
}

export function intervalOf(sample: Sample, previous: Pick<Block, "until" | "state"> | null): Interval {
  const from =
    previous === null || sample.at - previous.until > maxFilledSeconds ? sample.at : previous.until;
  const known = new Map(previous?.state.nodes.map((node) => [node[0], node]));
  const hungUntil = new Map(previous?.state.hungUntil);
  const hung: HungShare[] = [];
  let changesFrom = from;
  const nodes = sample.nodes.map((node): CountedNode => {
    for (const share of node.shares) {
      const { job, hang } = share;
      if (job === undefined || hang === undefined) continue;
      hung.push({ ...share, job, hang, node: node.id });
      const since = Math.max(hang.since, hungUntil.get(jobRowKey(job)) ?? sample.at - maxBackdatedSeconds);
      changesFrom = Math.min(changesFrom, since);
    }
    const [, gpus, before = null] = known.get(node.id) ?? [];
    const cause = lastingCause(node, before);
    const isNewIncident = cause !== null && cause.name !== before?.name;
    return {
      sample: node,
      gpus: node.gpus ?? (gpus || node.expectedGpus || 0),
      cause,
      isNewIncident,
      wasKnown: gpus !== undefined,
    };
  });
  return { sample, from, changesFrom, isGap: sample.at - from > sample.maxGapSeconds, nodes, hung };
}

/** An outage keeps its first diagnosis through the drain and the reboot, until the node is seen to be available. */
function lastingCause({ cause, gpus }: NodeSample, before: Cause | null): Cause | null {
  if (cause === null) return gpus === null ? before : null;
  return before === null || (cause.isDiagnosed && !before.isDiagnosed) ? cause : before;
}

/** Adds the part of the interval that lies in this hour. Adding it again changes nothing. */
export function addInterval(block: Block, interval: Interval): void {
  const { sample, isGap, nodes, hung } = interval;
  const { rows } = block;
  const hungUntil = backdateHangs(block, hung);
  const until = Math.max(block.until, Math.min(sample.at, block.id + hourSeconds));
  const seconds = Math.max(0, until - Math.max(block.until, interval.from));
  const isFirst = block.state.nodes.length === 0;
  if (seconds === 0 && !isFirst) {
    block.state = { ...block.state, hungUntil: [...hungUntil] };
    return;
  }
  if (isGap) addGap(rows, nodes, seconds);
  else addObserved(rows, nodes, seconds);
  if (sample.at < block.id + hourSeconds)
    for (const { sample: node, cause, isNewIncident, gpus } of nodes)
      if (isNewIncident && cause !== null && gpus > 0) rows.fault(node.id, cause.name).incidents += 1;
  for (const { job } of hung) hungUntil.set(jobRowKey(job), until);
  const stalled = hung
    .filter(({ hang }) => hang.fault)
    .map(({ job, hang }) => [jobRowKey(job), hang.since] as const);
  block.until = until;
  block.recorded += seconds;
  block.observed += isGap ? 0 : seconds;
  block.state = {
    nodes: nodes.map(({ sample: { id }, gpus, cause }): BlockState["nodes"][number] => [id, gpus, cause]),
    hungUntil: [...hungUntil],
    stalledSince: [...new Map([...block.state.stalledSince, ...stalled])],
    observedSince: isGap ? until : block.state.observedSince,
    schedulerProblem: sample.schedulerProblem,
  };
}

/** Counts the rest of a past hour as unknown. */
export function closeHour(block: Block): void {
  const seconds = block.id + hourSeconds - block.until;
  for (const [id, gpus] of block.state.nodes) addUnknown(block.rows, id, gpus * seconds);
  block.until += seconds;
  block.recorded += seconds;
  block.state = { ...block.state, observedSince: block.until };
}

function addUnknown(rows: Rows, node: string, gpuSeconds: number): void {
  for (const row of [rows.cluster(), rows.row("node", node)]) row.unknown += gpuSeconds;
}

/** Only nodes that were present both before and after the gap add capacity. */
function addGap(rows: Rows, nodes: readonly CountedNode[], seconds: number): void {
  for (const { sample, gpus } of nodes.filter(({ wasKnown }) => wasKnown))
    addUnknown(rows, sample.id, gpus * seconds);
}

function addObserved(rows: Rows, nodes: readonly CountedNode[], seconds: number): void {
  const jobs = { idle: new Set<Row>(), hung: new Set<Row>() };
  const add = ({ sample: { id, hasScheduler }, cause }: CountedNode, share: Share, amount: number): void => {
    const name = share.hang === undefined ? share.class : "hung";
    for (const row of [...rowsOf(rows, id, share), ...faultRows(rows, id, share, cause)]) row[name] += amount;
    if (name === "free" && !hasScheduler) rows.cluster().unverified += amount;
    if (share.job !== undefined && (name === "idle" || name === "hung"))
      jobs[name].add(rows.ofOwner(share.job)[0]);
  };
  for (const node of nodes) {
    let remaining = node.gpus;
    for (const share of [...node.sample.shares, { gpus: remaining, class: node.sample.rest }]) {
      const gpus = Math.min(share.gpus, remaining);
      remaining -= gpus;
      // Thirds of a GPU do not add up exactly.
      if (gpus > 1e-9) add(node, share, gpus * seconds);
    }
  }
  for (const row of jobs.idle) row.idleElapsed += seconds;
  for (const row of jobs.hung) row.hungElapsed += seconds;
}

function rowsOf(rows: Rows, node: string, { job }: Share): Row[] {
  const own = [rows.cluster(), rows.row("node", node)];
  return job === undefined ? own : [...own, ...rows.ofOwner(job)];
}

function faultRows(rows: Rows, node: string, share: Share, cause: Cause | null): Row[] {
  if (share.hang?.fault) return [rows.fault(share.hang.fault.node, share.hang.fault.name)];
  return share.class === "unavailable" && cause !== null ? [rows.fault(node, cause.name)] : [];
}

/**
 * Reclassifies the time between each job's last progress and the detection of its hang.
 *
 * @returns The new end of each job's hung time.
 */
function backdateHangs({ rows, state, until }: Block, hung: readonly HungShare[]): Map<string, number> {
  const hungUntil = new Map(state.hungUntil);
  for (const [key, shares] of Map.groupBy(hung, ({ job }) => jobRowKey(job))) {
    const seconds =
      until - Math.max(shares[0]?.hang.since ?? until, state.observedSince, hungUntil.get(key) ?? 0);
    if (seconds <= 0 || !rows.of("job").has(key)) continue;
    const job = rows.row("job", key);
    const { idle, hung: hungBefore } = job;
    for (const share of shares) moveToHung(rows, share, share.gpus * seconds);
    job.hungElapsed += (job.hung - hungBefore) / shares.reduce((sum, { gpus }) => sum + gpus, 0);
    if (idle > 0) job.idleElapsed *= job.idle / idle;
    hungUntil.set(key, until);
  }
  return hungUntil;
}

function moveToHung(rows: Rows, share: HungShare, gpuSeconds: number): void {
  const affected = rowsOf(rows, share.node, share);
  let remaining = gpuSeconds;
  for (const name of share.class === "idle" ? (["idle", "inUse"] as const) : (["inUse", "idle"] as const)) {
    const moved = Math.min(remaining, ...affected.map((row) => row[name]));
    for (const row of affected) row[name] -= moved;
    for (const row of [...affected, ...faultRows(rows, share.node, share, null)]) row.hung += moved;
    remaining -= moved;
  }
}
