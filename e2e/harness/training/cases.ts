/** A real training, and what people must be told of it. */
export interface RunCase {
  /** A file of `cases/`, and its argument. */
  readonly command: string;
  /** How many ranks are started, and how many they expect. Without it the script is started once, as by hand. */
  readonly ranks?: readonly [started: number, world: number] | number;
  readonly env?: Readonly<Record<string, string>>;
  /** What `ringrift job` must say. Times are left out. */
  readonly says: string;
  /** Whether it came from a public report. */
  readonly isReported?: boolean;
}

const atWork = "Busy, no step completed";
const reported = (cases: readonly RunCase[]): readonly RunCase[] =>
  cases.map((one) => ({ ...one, isReported: true }));

/** Those that need only Python and PyTorch. */
export const runCases: readonly RunCase[] = [
  ...reported([
    { command: "evaluates-without-a-word.py", says: atWork },
    { command: "iterator-in-hand.py", says: atWork },
    { command: "hang-after-the-loop.py", ranks: 3, says: "Stuck: rank 1 is sleeping" },
    { command: "hang-after-a-restart.py", says: "Stuck: rank 2 is blocked in the data loader" },
    { command: "uneven-data.py", ranks: 3, says: "Stuck: rank 1 left its loop at step 60" },
    { command: "rank-left-with-code-0.py", ranks: 3, says: "Stuck: rank 1 exited at step 101" },
    {
      command: "hang-with-one-rank.py",
      env: { SLURM_PROCID: "0" },
      says: "Stuck: rank 0 is blocked in the data loader",
    },
    {
      command: "all-are-rank-0.py",
      env: { SLURM_PROCID: "0", SLURM_NTASKS: "1" },
      says: "Stuck: rank 2 is sleeping",
    },
  ]),
  // Slurm names the tasks of a job also to a script that starts none.
  { command: "plain.py finishes-and-stays", env: { SLURM_PROCID: "0", SLURM_NTASKS: "4" }, says: "Idle" },
  { command: "notebook/ipykernel_launcher.py", says: "Idle" },
  { command: "plain.py prepares-for-long", says: "Starting" },
  { command: "plain.py waits-for-its-job", says: atWork },
  { command: "plain.py hangs-at-its-start", ranks: 1, says: "Stuck: rank 0 is still starting" },
  { command: "plain.py hangs-at-its-start", ranks: [2, 3], says: "Stuck: rank 2 never started" },
  { command: "plain.py hangs-after-an-evaluation", ranks: 1, says: "Stuck: rank 0 is sleeping in step 120" },
  { command: "plain.py hangs-beside-a-logger", ranks: 1, says: "Stuck: rank 0 is sleeping in step 60" },
  {
    command: "plain.py fails-and-does-not-end",
    ranks: 1,
    says: "Stuck: rank 0 failed but has not exited: ZeroDivisionError: division by zero",
  },
  {
    command: "plain.py hangs-as-its-loader-begins-again",
    ranks: 1,
    says: "Stuck: rank 0 is blocked in the data loader",
  },
  {
    command: "plain.py one-fails-at-once",
    ranks: 3,
    says: "Stuck: rank 0 exited: ZeroDivisionError: division by zero",
  },
  {
    command: "plain.py one-is-started-again",
    ranks: 3,
    says: "Stuck: rank 1 restarted without the other ranks",
  },
  { command: "plain.py one-does-not-end", ranks: 3, says: "Stuck: rank 2 has not exited" },
  {
    command: "distributed.py one-does-not-join",
    ranks: 3,
    says: "Stuck: rank 2 has not joined the process group",
  },
  { command: "distributed.py a-worker-works", ranks: 2, says: atWork },
  { command: "distributed.py one-evaluates-alone", ranks: 2, says: atWork },
];

/** More of the same, for who has the time. */
export const furtherCases: readonly RunCase[] = [
  { command: "distributed.py one-does-not-begin", ranks: 4, says: "Stuck: rank 1 is still starting" },
  { command: "distributed.py one-does-not-begin", ranks: [2, 3], says: "Stuck: rank 2 never started" },
  { command: "distributed.py one-breaks-off", ranks: 2, says: "Stuck: rank 1 left its loop at step 31" },
  { command: "distributed.py one-hangs-between-loops", ranks: 2, says: "Stuck: rank 0 is sleeping" },
];

const lightning = (what: string, says: string): RunCase => ({
  command: `libraries.py lightning-${what}`,
  says,
});
const onTwo = (what: string, says: string): RunCase => ({ command: `libraries.py ${what}`, ranks: 2, says });

/** Those that need Lightning, Transformers, Accelerate and Jupyter. */
export const libraryCases: readonly RunCase[] = [
  { command: "lightning-saves.py", says: "Saving a checkpoint", isReported: true },
  { command: "real-notebook.py", says: "Idle" },
  { command: "torchrun.py", says: "Stuck: rank 2 is blocked in the data loader" },
  lightning("data-hangs", "Stuck: rank 1 is blocked in the data loader"),
  lightning("step-hangs", "Stuck: rank 1 is sleeping"),
  lightning("evaluation-works", "Evaluating"),
  lightning("evaluation-hangs", "Stuck: rank 1 is sleeping"),
  lightning("checkpoint-works", "Saving a checkpoint"),
  lightning("end-hangs", "Stuck: rank 1 is sleeping"),
  onTwo("trainer-data-hangs", "Stuck: rank 1 is blocked in the data loader"),
  onTwo("trainer-evaluation-works", "Evaluating"),
  onTwo("trainer-checkpoint-works", "Saving a checkpoint"),
  onTwo("trainer-checkpoint-hangs", "Stuck: rank 1 is saving a checkpoint"),
  onTwo("trainer-end-hangs", "Stuck: rank 1 is sleeping"),
  onTwo("accelerate-data-hangs", "Stuck: rank 1 is blocked in the data loader"),
  onTwo("accelerate-checkpoint-works", atWork),
  onTwo("accelerate-end-hangs", "Stuck: rank 1 is sleeping"),
];
