import type { RankPhase } from "@ringrift/protocol/internal";

/** What the kernel and nvidia-smi show of a rank. Processor time is in cores, bytes are those of a second. */
export interface Signs {
  readonly cpu: number;
  readonly helpers?: number;
  readonly job?: number;
  readonly bytes?: number;
  readonly load: number;
  /** Of a limit of 700. */
  readonly watts: number;
  readonly memoryUse?: number;
}

const rests = { load: 0, watts: 70 };
/** The rows of the table in docs/internals/decisions/0025. */
export const signs = {
  trains: { cpu: 1, helpers: 2, bytes: 5e7, load: 1, watts: 600 },
  evaluates: { cpu: 1, helpers: 1, bytes: 2e7, load: 0.3, watts: 310 },
  generates: { cpu: 1, load: 1, watts: 320 },
  computes: { cpu: 1, ...rests },
  spins: { cpu: 1, load: 1, watts: 100 },
  blocks: { cpu: 0, load: 1, watts: 100 },
  saves: { cpu: 0.01, bytes: 2e8, ...rests },
  sleeps: { cpu: 0.005, helpers: 0.01, bytes: 2000, ...rests },
  waitsForWorker: { cpu: 0, helpers: 1, ...rests },
  waitsForJob: { cpu: 0, job: 3, ...rests },
} as const satisfies Readonly<Record<string, Signs>>;

/** A time in which the run makes no step. */
export interface Stop {
  readonly seconds: number;
  /** Where the script is; `done` is between two loops. In a step unless given. */
  readonly phase?: RankPhase;
  readonly does: Signs;
  /** Where only one rank does that, the others show this in their next step. */
  readonly others?: Signs;
}

/** How a training behaves. Times are seconds. */
export interface JobHabits {
  readonly step: number;
  readonly trains?: Signs;
  readonly start?: Stop;
  /** Each takes 0.8 to 1.2 times its seconds, after every so many steps. */
  readonly stops: readonly (Stop & { readonly every: number })[];
  /** Four on two nodes unless given. */
  readonly ranks?: 1;
  /** The agents' `nvidiaSmiInterval`. */
  readonly pollSeconds?: number;
  readonly isNotebook?: boolean;
  /** Without `ringrift.py`. */
  readonly isSilent?: boolean;
}

const { evaluates, generates, computes, spins, blocks, saves, sleeps, waitsForWorker, waitsForJob } = signs;

/** Trainings that people have. None marks a checkpoint or an evaluation. */
export const habits: Readonly<Record<string, JobHabits>> = {
  "an evaluation on all ranks": { step: 0.4, stops: [{ every: 2000, seconds: 600, does: evaluates }] },
  "an evaluation that only its GPUs show": {
    step: 1,
    stops: [{ every: 900, seconds: 600, does: generates }],
  },
  "an evaluation on one rank": {
    step: 1,
    stops: [{ every: 900, seconds: 400, does: generates, others: spins }],
  },
  "metrics on one processor": {
    step: 0.5,
    stops: [{ every: 3000, seconds: 1400, phase: "done", does: computes, others: spins }],
  },
  "metrics that take longer each time": {
    step: 1,
    stops: [
      { every: 3000, seconds: 2600, does: computes, others: blocks },
      { every: 1000, seconds: 1400, does: computes, others: blocks },
    ],
  },
  "a checkpoint of one rank": {
    step: 0.4,
    stops: [{ every: 3000, seconds: 400, does: saves, others: spins }],
  },
  "a checkpoint of all ranks": { step: 10, stops: [{ every: 100, seconds: 150, does: saves }] },
  "rare checkpoints and frequent evaluations": {
    step: 2,
    stops: [
      { every: 3000, seconds: 900, does: saves, others: blocks },
      { every: 100, seconds: 45, does: evaluates },
    ],
  },
  "steps of 2 min": {
    step: 120,
    start: { seconds: 1500, does: computes },
    stops: [{ every: 20, seconds: 1200, does: saves }],
  },
  "compilations now and then": {
    step: 3,
    start: { seconds: 900, does: waitsForWorker },
    stops: [{ every: 700, seconds: 200, does: computes }],
  },
  "data that rank 0 prepares at the start": {
    step: 1,
    start: { seconds: 1500, does: waitsForWorker, others: spins },
    stops: [],
  },
  "workers that fill a buffer in each epoch": {
    step: 0.2,
    stops: [{ every: 5000, seconds: 200, phase: "data", does: waitsForWorker }],
  },
  "shards that the rank reads itself": {
    step: 1,
    stops: [{ every: 500, seconds: 90, phase: "data", does: saves, others: spins }],
  },
  "rollouts in its loader": { step: 5, stops: [{ every: 16, seconds: 300, phase: "data", does: generates }] },
  "rollouts of a server in its job": { step: 5, stops: [{ every: 32, seconds: 500, does: waitsForJob }] },
  "a slow drive": {
    step: 1.5,
    stops: [{ every: 300, seconds: 40, phase: "data", does: sleeps, others: spins }],
  },
  "a silent upload between its epochs": {
    step: 1,
    stops: [{ every: 1000, seconds: 150, phase: "done", does: sleeps }],
  },
  "one GPU that is half used": {
    step: 0.1,
    ranks: 1,
    trains: { cpu: 1, load: 0.4, watts: 130 },
    stops: [{ every: 9000, seconds: 300, does: { cpu: 1, load: 0.2, watts: 90 } }],
  },
  "a notebook whose user goes to lunch": {
    step: 0.3,
    ranks: 1,
    isNotebook: true,
    stops: [{ every: 2000, seconds: 4000, does: sleeps }],
  },
  "no line, and metrics on one processor": {
    step: 1,
    isSilent: true,
    stops: [{ every: 1500, seconds: 1200, does: computes, others: spins }],
  },
};
