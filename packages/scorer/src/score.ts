// core: pure
import {
  type CircuitState,
  type ClusterScore,
  type HealthLevel,
  HealthThresholds,
  RingRiftError,
  type ThresholdValues,
} from "@ringrift/protocol";
import { circuitStates, durationText, type ScoreComponent } from "@ringrift/protocol/internal";

/** What the score is made of; null means not known. */
export interface SystemInputs {
  /** Nodes online of those expected; `expected` counts neither retired ones nor servers. */
  readonly nodes: {
    readonly online: number;
    readonly expected: number;
    /** Further nodes of which nothing is known yet: they are neither online nor offline. */
    readonly unknown?: number;
    /** Nodes that were stopped cleanly a moment ago, and how many of them took work: they count as they were. */
    readonly justLeft?: { readonly online: number; readonly total: number };
    /**
     * All further nodes that were shut down cleanly, and how many of them count as online. It replaces `justLeft` in the
     * availability, but not in the offline share that pauses the pipeline.
     */
    readonly shutDown?: { readonly online: number; readonly total: number };
  } | null;
  readonly circuits:
    | readonly { readonly name: string; readonly state: CircuitState; readonly critical: boolean }[]
    | null;
  /** Nodes on which something critical began within `ERROR_WINDOW_SECONDS`. */
  readonly recentErrors: number | null;
  /** The share of all nodes that they are, 0-1; absent counts as all. */
  readonly recentErrorNodes?: number;
  /** Recoveries that ended in the last 24 h; attempts in flight are not counted. */
  readonly recoveries: { readonly succeeded: number; readonly finished: number } | null;
  /** Null where no quorum is needed (standalone) or nothing is known of it. */
  readonly quorumHeld: boolean | null;
  /** The reason shown while `quorumHeld` is false. Default: "Quorum is lost". */
  readonly quorumLossReason?: string;
  /** False when the data behind the inputs is too old; absent means fresh. */
  readonly fresh?: boolean;
}

export interface Cap {
  readonly cap: number;
  readonly reason: string;
}

export interface SystemScore {
  /** 0-100 after caps; null when no component is known. */
  readonly score: number | null;
  /** 0-100 before caps. */
  readonly rawScore: number | null;
  readonly level: HealthLevel;
  /** True when a component is not known and the others carry its weight. */
  readonly partial: boolean;
  readonly caps: readonly Cap[];
  readonly components: ClusterScore["components"];
  /** What pauses the pipeline, as `name` or `name:value`. */
  readonly pauseTriggers: readonly string[];
}

const capWithoutQuorum = 39;
const capAllOffline = 39;
const capPaused = 59;
const capStale = 59;
const openCriticalPenalty = 20;
/** The names come from the nodes, so their number needs a bound. */
const mostStages = 4;
/** A burst of faults on fewer nodes than this share pauses nothing: the others go on. */
const burstNodeRatio = 0.1;

/**
 * The system's score: a weighted mean (nodes 40 %, circuits 25 %, errors 20 %, recovery 15 %) with vetoes, because a mean
 * alone calls a cluster with every node offline "60, degraded". Pure.
 *
 * @throws RingRiftError `SCORE_INPUT_INVALID` naming the field that is negative, fractional, not finite, or more than its whole.
 *
 * @example
 * scoreSystem({ nodes: { online: 0, expected: 4 }, circuits: [], recentErrors: 0, recoveries: null, quorumHeld: true }).score; // 39
 */
export function scoreSystem(inputs: SystemInputs, overrides: Partial<ThresholdValues> = {}): SystemScore {
  checkInputs(inputs);
  const thresholds = { ...HealthThresholds, ...overrides };
  const components = {
    nodeAvailability: nodeAvailability(inputs.nodes),
    circuitHealth: circuitHealth(inputs.circuits),
    errorRate: errorRate(inputs.recentErrors, thresholds),
    recovery: recovery(inputs.recoveries),
  };
  const all = Object.values(components);
  const rawScore = weightedMean(all);
  const pauseTriggers = triggers(inputs, rawScore, thresholds);
  const caps = capsOf(inputs, pauseTriggers);
  const score = rawScore === null ? null : Math.min(rawScore, ...caps.map(({ cap }) => cap));
  return {
    score,
    rawScore,
    level: levelOf(score, thresholds),
    partial: all.some((component) => !component.known),
    caps,
    components,
    pauseTriggers,
  };
}

/** Level of a score: each bound belongs to the better level. */
export function levelOf(score: number | null, overrides: Partial<ThresholdValues> = {}): HealthLevel {
  if (score === null) return "UNKNOWN";
  const thresholds = { ...HealthThresholds, ...overrides };
  if (score >= thresholds.SCORE_HEALTHY) return "HEALTHY";
  if (score >= thresholds.SCORE_DEGRADED) return "DEGRADED";
  if (score >= thresholds.SCORE_UNHEALTHY) return "UNHEALTHY";
  return "CRITICAL";
}

function nodeAvailability(nodes: SystemInputs["nodes"]): ScoreComponent {
  const weight = 0.4;
  if (nodes === null) return notKnown(weight, "no node data");
  const { online, expected, unknown = 0 } = nodes;
  const shutDown = nodes.shutDown?.total ?? 0;
  if (expected + shutDown === 0) return notKnown(weight, "no nodes expected");
  const detail = [
    `${online} of ${expected + unknown + shutDown} nodes are healthy or degraded`,
    ...(unknown === 0 ? [] : [`${unknown} unknown`]),
    ...(shutDown === 0 ? [] : [`${shutDown} shut down`]),
  ].join(", ");
  return known(weight, 100 * (1 - offlineRatio(nodes, nodes.shutDown)), detail);
}

/** Share of all nodes that are known to take no work, 0-1. */
function offlineRatio(
  { online, expected, unknown = 0, justLeft }: NonNullable<SystemInputs["nodes"]>,
  left = justLeft ?? { online: 0, total: 0 },
): number {
  return (Math.max(0, expected - online) + left.total - left.online) / (expected + unknown + left.total);
}

function circuitHealth(circuits: SystemInputs["circuits"]): ScoreComponent {
  const weight = 0.25;
  if (circuits === null) return notKnown(weight, "no circuit breaker data");
  if (circuits.length === 0) return known(weight, 100, "no open circuit breakers");
  const notOpen = circuits.filter((circuit) => circuit.state !== "open").length;
  const openCritical = circuits.filter((circuit) => circuit.state === "open" && circuit.critical);
  const score = Math.max(0, (100 * notOpen) / circuits.length - openCriticalPenalty * openCritical.length);
  const open = circuits.length - notOpen;
  const failing = failingStages(circuits).join(", ");
  return known(
    weight,
    score,
    `${open} of ${circuits.length} circuit breakers ${open === 1 ? "is" : "are"} open${failing === "" ? "" : `: ${failing} failed repeatedly`}`,
  );
}

/** The names of critical circuits that are open, each once: a stage may fail on a thousand nodes in the same minute. */
function failingStages(circuits: NonNullable<SystemInputs["circuits"]>): readonly string[] {
  const names = circuits
    .filter(({ state, critical }) => state === "open" && critical)
    .map(({ name }) => name);
  return [...new Set(names)].slice(0, mostStages);
}

function errorRate(
  recentErrors: number | null,
  { ERROR_BURST: burst, ERROR_WINDOW_SECONDS: window }: ThresholdValues,
): ScoreComponent {
  const weight = 0.2;
  if (recentErrors === null) return notKnown(weight, "no error data");
  const score = recentErrors >= burst ? 0 : (100 * (burst - recentErrors)) / burst;
  return known(
    weight,
    score,
    `${recentErrors} ${recentErrors === 1 ? "node" : "nodes"} with a new critical fault in the last ${durationText(window)} (pause threshold: ${burst})`,
  );
}

function recovery(recoveries: SystemInputs["recoveries"]): ScoreComponent {
  const weight = 0.15;
  if (recoveries === null) return notKnown(weight, "no recovery data");
  const { succeeded, finished } = recoveries;
  if (finished === 0) return known(weight, 100, "no recoveries in 24 h");
  return known(
    weight,
    (100 * succeeded) / finished,
    `${succeeded} of ${finished} recoveries succeeded in 24 h`,
  );
}

function known(weight: number, score: number, detail: string): ScoreComponent {
  return { score, weight, known: true, detail };
}

function notKnown(weight: number, detail: string): ScoreComponent {
  return { score: null, weight, known: false, detail };
}

function weightedMean(components: readonly ScoreComponent[]): number | null {
  let sum = 0;
  let weights = 0;
  for (const { score, weight } of components) {
    if (score === null) continue;
    // Weights in whole percent keep the sum exact where the scores are whole.
    sum += Math.round(weight * 100) * score;
    weights += Math.round(weight * 100);
  }
  if (weights === 0) return null;
  const mean = Math.min(100, Math.max(0, sum / weights));
  // 79.99999999999999 is 80 written in binary; truncation alone would make it 79.
  return Math.trunc(Math.round(mean * 1e9) / 1e9);
}

function triggers(inputs: SystemInputs, rawScore: number | null, thresholds: ThresholdValues): string[] {
  const found: string[] = [];
  if (rawScore !== null && rawScore < thresholds.PAUSE_SCORE) found.push(`health_score_critical:${rawScore}`);
  const { nodes } = inputs;
  if (nodes !== null && nodes.expected > 0) {
    const offline = offlineRatio(nodes);
    if (offline >= thresholds.PAUSE_OFFLINE_RATIO && offline > 0)
      found.push(`nodes_offline:${Math.round(offline * 100)}%`);
  }
  found.push(...failingStages(inputs.circuits ?? []).map((name) => `critical_circuit_open:${name}`));
  const { recentErrors, recentErrorNodes = 1 } = inputs;
  if (recentErrors !== null && recentErrors >= thresholds.ERROR_BURST && recentErrorNodes >= burstNodeRatio)
    found.push("error_burst_detected");
  return found;
}

function capsOf(inputs: SystemInputs, pauseTriggers: readonly string[]): Cap[] {
  const caps: Cap[] = [];
  if (inputs.quorumHeld === false)
    caps.push({
      cap: capWithoutQuorum,
      reason: inputs.quorumLossReason ?? "Quorum is lost",
    });
  if (inputs.nodes !== null && offlineRatio(inputs.nodes, inputs.nodes.shutDown) === 1)
    caps.push({ cap: capAllOffline, reason: "No nodes are usable" });
  if (pauseTriggers.length > 0) caps.push({ cap: capPaused, reason: "A pause condition is active" });
  if (inputs.fresh === false) caps.push({ cap: capStale, reason: "All data is stale" });
  return caps;
}

function checkInputs(inputs: SystemInputs): void {
  const { nodes, circuits, recentErrors, recoveries } = inputs;
  for (const field of ["nodes", "circuits", "recentErrors", "recoveries", "quorumHeld"] as const) {
    if (inputs[field] === undefined) throw invalid(`${field} is missing.`);
  }
  if (nodes !== null) {
    checkCount("nodes.online", nodes.online);
    checkCount("nodes.expected", nodes.expected);
    checkCount("nodes.unknown", nodes.unknown ?? 0);
    checkCount("nodes.justLeft.online", nodes.justLeft?.online ?? 0);
    checkCount("nodes.justLeft.total", nodes.justLeft?.total ?? 0);
    checkCount("nodes.shutDown.online", nodes.shutDown?.online ?? 0);
    checkCount("nodes.shutDown.total", nodes.shutDown?.total ?? 0);
  }
  if (recentErrors !== null) checkCount("recentErrors", recentErrors);
  if (recoveries !== null) {
    checkCount("recoveries.succeeded", recoveries.succeeded);
    checkCount("recoveries.finished", recoveries.finished);
    if (recoveries.succeeded > recoveries.finished)
      throw invalid(
        `recoveries.succeeded (${recoveries.succeeded}) exceeds recoveries.finished (${recoveries.finished}).`,
      );
  }
  for (const [index, { state, critical }] of (circuits ?? []).entries()) {
    if (!circuitStates.includes(state))
      throw invalid(`circuits[${index}].state is ${state}; expected one of ${circuitStates.join(", ")}.`);
    if (typeof critical !== "boolean")
      throw invalid(`circuits[${index}].critical is ${critical}; expected true or false.`);
  }
}

function checkCount(field: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0)
    throw invalid(`${field} is ${value}; expected a non-negative integer.`);
}

function invalid(text: string): RingRiftError {
  return new RingRiftError(`Cannot compute the score: ${text}`, {
    code: "SCORE_INPUT_INVALID",
    nextStep: "Use null for unknown values.",
  });
}
