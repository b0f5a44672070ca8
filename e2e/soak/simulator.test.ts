import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));

async function sim(...flags: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, ["scripts/sim.ts", ...flags], { cwd: root })).stdout;
}

test.concurrent("1,500 schedules of faults hold every invariant", async () => {
  expect(await sim("--seeds", "1500")).toContain("1500 schedules from seed 1 passed");
});

test.concurrent("1,000 schedules with changes of the list of servers hold them, too", async () => {
  expect(await sim("--changes", "--seeds", "1000")).toContain("1000 schedules from seed 1 passed");
});

test.concurrent("every order of events among three voters to term 3 holds the rules of voting", async () => {
  expect(await sim("--exhaustive")).toContain("3 voters up to term 3 passed");
});

test.concurrent("every order of events among four voters in term 1 holds them, too", async () => {
  expect(await sim("--exhaustive", "--nodes", "4", "--terms", "1")).toContain("4 voters up to term 1 passed");
});

test.concurrent("every bug put into the cores is caught", { timeout: 600_000 }, async () => {
  expect(await sim("--mutants")).toMatch(/(\d+) of \1 bugs caught by every/);
});
