// core: pure
import type { JobOwner } from "@ringrift/protocol";
import type { Hang, Sample, Share } from "../sample/sample.ts";
import type { Block, BlockState, Cause } from "./block.ts";
import { profileLabel } from "./node-profile.ts";
import { countOutage, nextOutage, type OutageChange } from "./outages.ts";
import { daySeconds, hourSeconds } from "./periods.ts";
import { jobRowKey, type Row, type Rows } from "./rows.ts";

/** A longer gap is left unrecorded, because it is more likely a wrong clock. */
const maxFilledSeconds = 7 * daySeconds;
const maxBackdatedSeconds = daySeconds;
/** An outage that begins or ends in a longer gap has no known duration. */
const maxUndatedSeconds = 900;

interface CountedNode extends OutageChange {
  readonly gpus: number;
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
  /** When the nodes reached the sampled state. Undefined after a long gap. */
  readonly changedAt: number | undefined;
  readonly nodes: readonly CountedNode[];
  readonly hung: readonly HungShare[];
}

export function intervalOf(sample: Sample, previous: Pick<Block, "until" | "state"> | null): Interval {
  const from =
    previous === null || sample.at - previous.until > maxFilledSeconds ? sample.at : previous.until;
  const isGap = sample.at - from > sample.maxGapSeconds;
  const isUndated = sample.at - (previous?.until ?? 0) > Math.max(sample.maxGapSeconds, maxUndatedSeconds);
  const changedAt = isUndated ? undefined : from;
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
    return {
      sample: node,
      gpus: node.gpus ?? (gpus || node.expectedGpus || 0),
      before,
      cause: nextOutage(node, before, gpus === undefined ? undefined : changedAt),
      wasKnown: gpus !== undefined,
    };
  });
  return { sample, from, changesFrom, isGap, changedAt, nodes, hung };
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
  for (const node of nodes.filter(({ gpus }) => gpus > 0)) {
    const { id, profile } = node.sample;
    if (profile !== undefined) rows.row("node", id, profileLabel({ ...profile, gpus: node.gpus }));
    if (sample.at < block.id + hourSeconds) countOutage(rows, node, interval.changedAt);
  }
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
