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

export const usage: string = `Usage: bash .ci/run [--full | SUITE...]

Without arguments: lint, types, layering, docs, build and these suites:
  ${namesOf([...ofTier("test"), ...ofTier("ci")])}
--full adds:
  ${namesOf(ofTier("full"))}`;

/** What `.ci/run` does with these arguments. Null when they are invalid. */
export function planRun(args: readonly string[], env: NodeJS.ProcessEnv = process.env): Plan | null {
  const isFull = args.join() === "--full";
  if (args.length > 0 && !isFull) {
    const named = suites.filter(({ name }) => args.includes(name));
    if (named.length < new Set(args).size) return null;
    const active = named.filter((suite) => !isSkipped(suite, env));
    const tests = active.length > 0 ? [{ name: namesOf(active), command: vitest(active) }] : [];
    return { suites: active, steps: [...packSteps(active), ...tests], skipped: skipReasons(named, env) };
  }
  const selected = suites.filter(({ tier }) => isFull || tier !== "full");
  const steps = [
    { name: "layering, docs, lint and types", command: turbo("layering docs:check lint typecheck") },
    { name: "build", command: turbo("bundle build") },
    { name: "unit and smoke tests", command: `${pnpm} test`, budgetSeconds: 120 },
    ...packSteps(selected),
    { name: "integration and core system tests", command: vitest(ofTier("ci")), budgetSeconds: 660 },
    ...(isFull ? [{ name: "platform and soak tests", command: vitest(ofTier("full")) }] : []),
  ];
  return { suites: selected, steps, skipped: skipReasons(selected, env) };
}

function isSkipped({ skippedWithout }: Suite, env: NodeJS.ProcessEnv): boolean {
  return skippedWithout !== undefined && !env[skippedWithout];
}

function skipReasons(selected: readonly Suite[], env: NodeJS.ProcessEnv): string[] {
  return selected
    .filter((suite) => isSkipped(suite, env))
    .map(({ name, skippedWithout }) => `${name}: ${skippedWithout} is not set`);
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
