import type { JobRow, PastJob } from "@ringrift/protocol";
import { afterEach, expect, it } from "vitest";
import { ringrift, SmallServer, StartedCli } from "../cli.test.kit.ts";

const now = 1_800_000_000;
const owner = { kind: "slurm", id: "4711", name: "llama", user: "anna" } as const;
const running: JobRow = {
  ...owner,
  command: "python3 train.py",
  startedAt: now - 60,
  endedAt: null,
  gpus: 8,
  memoryBytes: null,
  nodes: [{ node: "gpu-1", gpus: 8, memoryBytes: null, endedAt: null, fault: null }],
  progress: null,
};
const past: PastJob = {
  ...owner,
  id: "4700",
  startedAt: null,
  endedAt: now - 60,
  nodes: ["gpu-1"],
  gpus: 8,
  failed: true,
  why: "rank 3 ended first",
  step: null,
  loss: null,
  checkpoint: null,
  lostGpuHours: null,
};
const servers: SmallServer[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.kill();
});

/** A server that has these answers, and says of all else that it does not exist. */
async function serverWith(answers: Readonly<Record<string, object | "hangs">>): Promise<string> {
  const server = new SmallServer(({ url = "" }, response) => {
    const answer = answers[url] ?? answers[url.split("?")[0] ?? ""];
    if (answer === "hangs") return;
    response.statusCode = answer === undefined ? 404 : 200;
    response.end(JSON.stringify(answer ?? { detail: `${url} was not found.`, code: "NOT_FOUND" }));
  });
  servers.push(server);
  return await server.start();
}
const jobs = { schema: "ringrift.jobs/1", jobs: [running], unknownNodes: [], timestamp: now };
const ended = { schema: "ringrift.past-jobs/1", jobs: [past], truncated: false, timestamp: now };

it("shows the nodes of a job without details", async () => {
  const server = await serverWith({ "/v1/jobs": jobs });
  const { code, stdout } = await ringrift([server], "job", "4711");
  expect(code).toBe(0);
  expect(stdout).toMatch(/^job 4711 \(llama\), user anna, 8 GPUs, started 60 s ago$/m);
});

it("says how a job ended that is over, and lists all of them", async () => {
  const server = await serverWith({
    "/v1/jobs": jobs,
    "/v1/past-jobs": ended,
    "/v1/past-jobs?job=1&limit=50": { ...ended, jobs: [] },
  });
  const one = await ringrift([server], "job", "4700");
  expect(one.code).toBe(0);
  expect(one.stdout).toMatch(/^■ job 4700 \(llama\) failed 60 s ago.*\n {2}rank 3 ended first$/m);
  expect((await ringrift([server], "jobs", "--ended")).stdout).toMatch(/^job 4700 .* rank 3 ended first$/m);
  const unknown = await ringrift([server], "job", "1");
  expect(unknown).toMatchObject({ code: 1, stdout: "" });
  expect(unknown.stderr).toContain("Job 1 not found");
});

it("filters running and ended jobs by user", async () => {
  const pod = { kind: "kubernetes", id: "ml/train", name: "ml/train" };
  const server = await serverWith({
    "/v1/jobs": { ...jobs, jobs: [running, { ...running, ...pod }] },
    "/v1/past-jobs": { ...ended, jobs: [past, { ...past, ...pod }] },
    "/v1/past-jobs?user=anna": { ...ended, user: "anna" },
  });
  const [mine, filtered] = await Promise.all([
    new StartedCli(["jobs", "--mine", "--json"], [server], { SUDO_USER: "anna" }).ended,
    ringrift([server], "jobs", "--ended", "--user", "anna"),
  ]);
  expect(JSON.parse(mine.stdout)).toMatchObject({ jobs: [{ id: "4711" }] });
  expect(filtered.stdout).not.toContain("ml/train");
  expect(filtered).toMatchObject({ stdout: expect.stringContaining("job 4700"), stderr: "" });
});

it("lets the server filter, and says when its list is truncated", async () => {
  const server = await serverWith({
    "/v1/jobs": jobs,
    "/v1/past-jobs": { ...ended, jobs: [{ ...past, id: "9000", failed: false }], truncated: true },
    "/v1/past-jobs?failed=true": { ...ended, truncated: false },
    "/v1/past-jobs?job=4700&limit=50": {
      ...ended,
      jobs: [past, { ...past, why: "an earlier error" }],
      truncated: false,
    },
  });
  expect((await ringrift([server], "jobs", "--ended")).stdout).toMatch(
    /^job 9000 .*\n\nOlder jobs are omitted/m,
  );
  const failed = (await ringrift([server], "jobs", "--ended", "--bad")).stdout;
  expect(failed).toMatch(/^job 4700 /m);
  expect(failed).not.toContain("omitted");
  expect((await ringrift([server], "job", "4700")).stdout).toMatch(
    /ended first\n[\s\S]*Attempts:\n[\s\S]*an earlier error/,
  );
});

it("shows that a job was requeued, and says if that is unknown", async () => {
  const advice = [{ text: "Resubmit it.", command: null }];
  const diagnosis = { verdict: "node", summary: "Xid 48", rank: 3, node: "gpu-1", evidence: [], advice };
  const answers = { "/v1/jobs": jobs, "/v1/past-jobs": { ...ended, jobs: [{ ...past, diagnosis }] } };
  const times = { startedAt: now - 600, since: now - 60, checkpointAt: null, at: now - 40 };
  const record = {
    ...times,
    job: past,
    attempt: 0,
    cause: "Xid 48",
    exclude: "gpu-1",
    state: "released",
    reason: "",
    text: "Requeued.",
    advice: [],
  };
  const requeue = { schema: "ringrift.job-requeue/1", coverage: null, records: [record], timestamp: now };
  const current = await serverWith({ ...answers, "/v1/jobs/4700/requeue": requeue });
  const hanging = await serverWith({ ...answers, "/v1/jobs/4700/requeue": "hangs" });
  const [text, json, fromAgent, unknown] = await Promise.all([
    ringrift([current], "job", "4700"),
    ringrift([current], "job", "4700", "--json"),
    ringrift([await serverWith(answers)], "job", "4700"),
    ringrift([hanging], "job", "4700", "--timeout", "1h"),
  ]);
  expect(text.stdout).toMatch(/and was requeued.*Decision: Requeued.*Attempt 2: not seen yet/s);
  expect(JSON.parse(json.stdout)).toMatchObject({ attempts: [{ decision: { state: "released" } }] });
  expect(fromAgent.stdout).toContain("Resubmit it.");
  expect(fromAgent.stdout).not.toContain("Automatic job restart");
  expect(unknown).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("Automatic job restart: Unknown"),
  });
});
