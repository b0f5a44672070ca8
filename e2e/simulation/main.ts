import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { plant, plantedBugs } from "./planted-bugs.ts";

const usage = `Usage: pnpm sim:cluster [options]

Check the guarantees of docs/reference/guarantees.md on random scenarios in virtual time. Exits with 1 after a violation.
  --minutes N    duration, default 1
  --runs N       number of scenarios, instead of a duration
  --seed N       seed of the first scenario, default random
  --restarts     run the scenarios with job restarts instead of the others
  --busy         run the scenarios with unmodified jobs and reservations instead
  --scheduler    run the scenarios with exposed, lost and stranded nodes instead
  --fabric       run the scenarios with fabric tests instead
  --no-shrink    print a failing scenario without minimizing it
  --replay JSON  run one scenario and print its timeline
  --plant BUG    inject a bug, and check only the guarantee that it breaks:
${Object.keys(plantedBugs)
  .map((name) => `                   ${name}`)
  .join("\n")}`;

function refuse(problem: string): never {
  console.error(`${problem}\n\n${usage}`);
  process.exit(64);
}

function parsed<Value>(parse: () => Value): Value {
  try {
    return parse();
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
const { values } = parsed(() =>
  parseArgs({
    args: process.argv.slice(2).filter((argument) => argument !== "--"),
    options: {
      minutes: text,
      runs: text,
      seed: text,
      replay: text,
      plant: text,
      "no-shrink": flag,
      restarts: flag,
      busy: flag,
      scheduler: flag,
      fabric: flag,
      help: flag,
    },
  }),
);

function integer(name: "minutes" | "runs" | "seed", fallback: number): number {
  const given = values[name];
  if (given === undefined) return fallback;
  return /^[1-9]\d{0,8}$/.test(given)
    ? Number(given)
    : refuse(`Invalid --${name} "${given}": expected an integer from 1 to 999999999.`);
}

if (values.help) {
  console.log(usage);
  process.exit(0);
}
const seed = integer("seed", randomInt(1, 900_000_000));
const runs = integer("runs", Number.POSITIVE_INFINITY);
const seconds = 60 * integer("minutes", values.runs === undefined ? 1 : Number.POSITIVE_INFINITY);
const bug =
  values.plant === undefined ? null : (plantedBugs[values.plant] ?? refuse(`Unknown bug "${values.plant}".`));
// Before the product is loaded.
if (bug !== null) plant(bug);
const { guarantees, runScenario } = await import("./run-scenario.ts");
const { search } = await import("./search.ts");
const { busyScenarios, fabricScenarios, restartScenarios, scenarios, schedulerScenarios } = await import(
  "./scenario.ts"
);
const checked = Object.keys(guarantees).filter((_, index) => bug === null || bug.guarantee === index + 1);

if (values.replay === undefined) {
  console.log(`Starting at seed ${seed}.`);
  const usual = values.fabric ? fabricScenarios : scenarios;
  const others = values.scheduler || bug?.guarantee === 12 || bug?.needsExposure ? schedulerScenarios : usual;
  const restarts = values.restarts || bug?.guarantee === 10 ? restartScenarios : others;
  const result = await search({
    scenarios: values.busy || bug?.needsBusyCluster ? busyScenarios : restarts,
    seed,
    runs,
    seconds,
    checked,
    shrinks: !values["no-shrink"],
  });
  const counts = [...result.exercised]
    .sort()
    .map(([situation, count]) => `${String(count).padStart(7)}  ${situation}`);
  console.log(result.failure ?? [`${result.runs} scenarios passed. They exercised:`, ...counts].join("\n"));
  process.exitCode = Number(result.failure !== null);
} else {
  const { timeline, violation } = await runScenario(
    parsed(() => JSON.parse(values.replay ?? "")),
    checked,
  );
  console.log(timeline.join("\n"));
  process.exitCode = Number(violation !== null);
}
