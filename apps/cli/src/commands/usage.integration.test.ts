import { clusterReliability, clusterUsage, idleJobUsage, sweepArray } from "@ringrift/protocol/test-kit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";

const csv = "user,gpu_hours\r\nanna,40\r\n";
const period = "from=1793577600&to=1793664000&price=2";
const job = { kind: "slurm", id: "1", name: "", user: null, command: "", startedAt: null, endedAt: null };
const noJobs = { schema: "ringrift.past-jobs/1", jobs: [], truncated: false, timestamp: 0 };
const responses: Readonly<Record<string, object>> = {
  [`/v1/usage?${period}`]: clusterUsage,
  "/v1/usage/reliability?limit=1000": clusterReliability,
  "/v1/usage?job=4711": idleJobUsage,
  "/v1/usage?job=slurm%3A1": idleJobUsage,
  "/v1/usage?job=7": { ...idleJobUsage, array: sweepArray },
  "/v1/usage?job=7&limit=1000": { ...idleJobUsage, total: null, array: sweepArray },
  "/v1/past-jobs?job=7&limit=50": { ...noJobs, array: sweepArray },
  "/v1/past-jobs?job=slurm%3A7&limit=50": noJobs,
  "/v1/jobs": {
    schema: "ringrift.jobs/1",
    jobs: [{ ...job, gpus: 8, memoryBytes: null, nodes: [], progress: null }],
    unknownNodes: [],
    timestamp: 0,
  },
};
const current = new SmallServer(({ url = "" }, response) => {
  if (url === `/v1/usage.csv?${period}&by=user`) response.setHeader("content-type", "text/csv").end(csv);
  else response.writeHead(url in responses ? 200 : 404).end(JSON.stringify(responses[url]));
});

beforeAll(async () => {
  await current.start();
});
afterAll(() => {
  current.kill();
});

it("exports CSV, with notes on stderr", async () => {
  const args = "usage --since 2026-11-02 --until 2026-11-03 --price 2 --by user --csv".split(" ");
  expect(await ringrift([current.url], ...args)).toEqual({
    code: 0,
    stdout: csv,
    stderr: "Period: 2026-11-02 00:00 to 03:30 UTC\nNote: No scheduler is connected.\n",
  });
});

it.each([
  ["usage --price $2", 'Invalid --price "$2"'],
  ["usage --since 1d --until 2d", "--since must be earlier"],
  ["usage --reliability --by user", "expected fault, rack, model or node"],
  ["usage --by rack --csv", "does not support --csv"],
  ["usage --csv --json", "cannot be used together"],
])("explains why `%s` fails", async (args, message) => {
  const { code, stderr } = await ringrift([current.url], ...args.split(" "));
  expect(code).not.toBe(0);
  expect(stderr).toContain(message);
});

it("prints each reliability figure with its sample size, and averages no small sample", async () => {
  const { stdout } = await ringrift([current.url], "usage", "--by", "rack");
  expect(stdout).toContain("Availability: 99.00% (9,696 GPU-hours)");
  expect(stdout).toContain(
    "Time to return to service: 30 min (5 returns; mean 2 h)\n  Previous: too little data (1 return)",
  );
  expect(stdout).toContain("1 node with a fault has not returned to service yet.");
  expect(stdout).toMatch(/^<b>r1<\/b> +1 +50 +99\.00% +- +1 +- +0 +3\n2 more rows omitted/m);
});

it.each([
  ["1", "8 GPUs"],
  ["4711", "Only GPU usage is available"],
])("shows the breakdown of job %s with: %s", async (id, text) => {
  const { code, stdout } = await ringrift([current.url], "job", id);
  expect(code).toBe(0);
  expect(stdout).toContain(text);
  expect(stdout).toContain("Lost work in 1 failure: unknown");
  expect(stdout).toMatch(/^Allocated, idle +40 +100%/m);
});

it.each(["job 7", "usage --job 7"])("summarizes an array by outcome in `%s`", async (args) => {
  const { code, stdout } = await ringrift([current.url], ...args.split(" "));
  expect(code).toBe(0);
  expect(stdout).toContain("Job array 7: 20 failed, 80 completed");
  expect(stdout).toMatch(/failed +20 +7_3, 7_4 +CUDA out of memory/);
});
