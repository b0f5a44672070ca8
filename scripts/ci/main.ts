import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { planRun, type Step, usage } from "./plan.ts";
import { isPresent, planInstallation } from "./prerequisites.ts";
import type { Suite } from "./suites.ts";

interface Result {
  readonly isPassed: boolean;
  readonly summary: string;
  readonly output: string;
}

/** Installs what the suites need. @returns a line for each prerequisite that is still missing */
function prepare(suites: readonly Suite[]): string[] {
  const needs = [...new Set(suites.flatMap((suite) => suite.needs))];
  const { commands, obstacles } = planInstallation(needs, isPresent);
  if (obstacles.size === 0)
    for (const [program = "", ...args] of commands) {
      console.log(`=== ${program} ${args.join(" ")}`);
      spawnSync(program, args, { stdio: "inherit" });
    }
  const missing = obstacles.size > 0 ? [...obstacles.keys()] : needs.filter((name) => !isPresent(name));
  return missing.map((name) => {
    const users = suites.flatMap((suite) => (suite.needs.includes(name) ? suite.name : []));
    return `  ${name} (for ${users.join(", ")}): ${obstacles.get(name) ?? "the installation failed"}`;
  });
}

async function run({ name, command, budgetSeconds }: Step): Promise<Result> {
  console.log(`=== ${name}`);
  const startedAt = performance.now();
  const child = spawn("bash", ["-c", `${command} 2>&1`], { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    process.stdout.write(text);
    output = (output + text).slice(-10_000);
  });
  const closed = once(child, "close");
  const [code] = await once(child, "exit");
  // A process that a failed test left behind can hold the pipe open.
  await Promise.race([closed, sleep(1000)]);
  child.stdout.destroy();
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  const budget = budgetSeconds === undefined ? "" : ` (budget: ${budgetSeconds} s)`;
  return { isPassed: code === 0, summary: `${name}: ${seconds} s${budget}`, output };
}

function checkoutState(): string {
  return spawnSync("git", ["status", "--porcelain"], { encoding: "utf8" }).stdout;
}

/** @returns the exit code of `.ci/run` */
async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(usage);
    return 0;
  }
  const plan = planRun(args);
  if (plan === null) {
    console.error(`Invalid arguments: ${args.join(" ")}\n\n${usage}`);
    return 2;
  }
  const missing = prepare(plan.suites);
  if (missing.length > 0) {
    console.error(["No test was started. Missing prerequisites:", ...missing].join("\n"));
    return 1;
  }
  const before = checkoutState();
  const results: Result[] = [];
  for (const step of plan.steps) results.push(await run(step));
  const after = checkoutState();
  results.push({ isPassed: after === before, summary: "checkout is unchanged", output: after });

  const failed = results.filter(({ isPassed }) => !isPassed);
  for (const { summary, output } of failed) console.log(`=== FAILED: ${summary}\n${output}`);
  console.log(`=== finished in ${Math.round(process.uptime())} s`);
  for (const { isPassed, summary } of results) console.log(`${isPassed ? "passed" : "FAILED"}  ${summary}`);
  for (const reason of plan.skipped) console.log(`skipped ${reason}`);
  console.log(
    `${results.length - failed.length} passed, ${failed.length} failed, ${plan.skipped.length} skipped`,
  );
  return failed.length === 0 ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
