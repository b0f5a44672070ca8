import { isPresent } from "./prerequisites.ts";
import { shardCount, splitTests, testFiles } from "./shards.ts";
import { type Suite, suites } from "./suites.ts";

export interface Step {
  readonly name: string;
  /** A shell command, run in the repository root. */
  readonly command: string;
  /** On two cores. It is printed beside the duration and never fails a run. */
  readonly budgetSeconds?: number;
}

export interface Plan {
  readonly suites: readonly Suite[];
  readonly steps: readonly Step[];
  /** The selected suites that cannot run, each with the reason. */
  readonly skipped: readonly string[];
}

const pnpm = "npx --yes pnpm@12";
const ofTier = (tier: Suite["tier"]): Suite[] => suites.filter((suite) => suite.tier === tier);
const namesOf = (list: readonly Suite[]): string => list.map(({ name }) => name).join(" ");

export const usage: string = `Usage: bash .ci/run [--full [--shard I/N] | SUITE...]

Without arguments: lint, types, layering, docs, build and these suites:
  ${namesOf([...ofTier("test"), ...ofTier("ci")])}
--full adds:
  ${namesOf(ofTier("full"))}
--shard I/N runs part I of N of that, such as 2/${shardCount}. Shard 1 includes the default run.
Only by name:
  ${namesOf(ofTier("named"))}`;

/** What `.ci/run` does with these arguments. Null when they are invalid. */
export function planRun(
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
  isRoot: boolean = isPresent("root"),
): Plan | null {
  const selection = select(args);
  if (selection === null) return null;
  const { hasDefault, extra, title, files } = selection;
  const obstacleOf = ({ needs, skippedWithout }: Suite): string | null => {
    if (needs.includes("root") && !isRoot) return "requires root";
    return skippedWithout === undefined || env[skippedWithout] ? null : `${skippedWithout} is not set`;
  };
  const runnable = (list: readonly Suite[]): Suite[] => list.filter((suite) => obstacleOf(suite) === null);
  const selected = [...(hasDefault ? [...ofTier("test"), ...ofTier("ci")] : []), ...extra];
  const steps: Step[] = packSteps(runnable(selected));
  if (hasDefault) {
    steps.unshift(
      { name: "layering, docs, lint and types", command: turbo("layering docs:check lint typecheck") },
      { name: "build", command: turbo("bundle build") },
      { name: "unit and smoke tests", command: `${pnpm} test`, budgetSeconds: 120 },
    );
    steps.push({
      name: "integration and core system tests",
      command: vitest(runnable(ofTier("ci"))),
      budgetSeconds: 1150,
    });
  }
  if (runnable(extra).length > 0)
    steps.push({ name: title, command: [vitest(runnable(extra)), ...files].join(" ") });
  const skipped = selected.filter((suite) => obstacleOf(suite) !== null);
  return {
    suites: runnable(selected),
    steps,
    skipped: skipped.map((suite) => `${suite.name}: ${obstacleOf(suite)}`),
  };
}

interface Selection {
  /** Whether it includes the steps of a run without arguments. */
  readonly hasDefault: boolean;
  readonly extra: readonly Suite[];
  readonly title: string;
  /** Restricts the extra suites, unless it is empty. */
  readonly files: readonly string[];
}

function select(args: readonly string[]): Selection | null {
  const title = "platform and soak tests";
  if (args.join() === "--full") return { hasDefault: true, extra: ofTier("full"), title, files: [] };
  const [, index, count] =
    /^--shard[ =](\d+)\/(\d{1,2})$/.exec(args.filter((arg) => arg !== "--full").join(" ")) ?? [];
  if (args.includes("--full") && count !== undefined) {
    const shard = splitTests(testFiles(ofTier("full")), Number(count))[Number(index) - 1];
    if (shard === undefined) return null;
    const extra = [...new Set(shard.map(({ suite }) => suite))];
    return {
      hasDefault: Number(index) === 1,
      extra,
      title: `${title}, shard ${index}/${count}`,
      files: shard.map(({ path }) => path),
    };
  }
  const named = suites.filter(({ name }) => args.includes(name));
  if (named.length < new Set(args).size) return null;
  return { hasDefault: args.length === 0, extra: named, title: namesOf(named), files: [] };
}

function packSteps(selected: readonly Suite[]): Step[] {
  const wanted = new Set(selected.flatMap(({ pack }) => pack ?? []));
  // Suites that test the archives also use the npm package in the repository root.
  if (wanted.has("pack:all")) wanted.add("pack:release");
  return [...wanted].map((name) => ({ name, command: `${pnpm} run ${name}` }));
}

/** Turbo skips a task that has already passed with the same inputs. Tests depend on the machine, so they never use it. */
function turbo(tasks: string): string {
  return `${pnpm} run turbo ${tasks} --continue --output-logs=errors-only`;
}

function vitest(selected: readonly Suite[]): string {
  const reporters = ["default", "./scripts/vitest/early-failures.ts", "./scripts/vitest/duration-recorder.ts"]
    .map((reporter) => `--reporter=${reporter}`)
    .join(" ");
  return `${pnpm} exec vitest run ${reporters} ${selected.map(({ name }) => `--project=${name}`).join(" ")}`;
}
