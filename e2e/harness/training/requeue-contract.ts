import type { ListedEvent, PastJobList } from "@ringrift/protocol";
import type { JobHang } from "@ringrift/protocol/internal";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import type { Member } from "../cluster/cluster.ts";
import { unpackRelease } from "../releases/released.ts";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { consent, graceSeconds, type RequeueCluster, startRequeueCluster } from "./requeue-cluster.ts";

let cluster: RequeueCluster;
const patiently = { interval: 3000, timeout: (300 + 3 * graceSeconds) * 1000 };

const decisions = async (job: string): Promise<string> =>
  (await cluster.records(job)).map(({ state, reason }) => `${state} ${reason}`.trim()).join(", ");
const requeued = (): string[] =>
  cluster
    .commands()
    .flatMap((line) => /^requeue .*?(\S+)$/.exec(line)?.[1] ?? [])
    .sort();
const notified = (type: string): string[] =>
  cluster.owners.calls
    .flatMap(({ text }): { type: string; jobs: string[] }[] => JSON.parse(text).data.events ?? [])
    .flatMap((event) => (event.type === type ? event.jobs : []))
    .sort();

/** The first of the five spans two nodes. */
async function trainFive(failure: string): Promise<readonly string[]> {
  const jobs = [];
  for (const nodes of [2, 1, 1, 1, 1]) jobs.push(await cluster.train(failure, `--nodes=${nodes}`));
  return jobs;
}

/** @returns When Slurm started the second attempt. */
async function expectResumed(job: string, cause: RegExp): Promise<number> {
  await expect.poll(() => cluster.field(job, "State"), patiently).toBe("COMPLETED");
  expect(cluster.output(job)).toMatch(
    /attempt 0 resumes from step 0\n.*interrupted.*attempt 1 resumes from step 60\n/s,
  );
  // Under a rate limit, the confirmation and the agents' records can follow the end of a short job.
  await expect
    .poll(() => cluster.records(job), patiently)
    .toMatchObject([{ state: "released", cause: expect.stringMatching(cause) }]);
  const firstAttempt = async (): Promise<string | undefined> =>
    (await cluster.get<PastJobList>(`past-jobs?job=${job}`)).jobs.at(-1)?.why;
  await expect.poll(firstAttempt, patiently).toMatch(cause);
  return Number(await cluster.field(job, "StartTime"));
}

/** Defines the tests of automatic job restarts for one version of Slurm. */
export function testRequeue(version: SlurmVersion): void {
  // Five simultaneous restarts send about 120 requests more than the rate limit's bucket holds, at 2 per second.
  const throttledSeconds = version === "22.05" ? 0 : 60;
  vi.setConfig({ testTimeout: 2 * patiently.timeout });
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") console.log(await cluster.describe());
    await cluster.stop();
  });

  it(`restarts 5 hung PyTorch jobs within ${30 + throttledSeconds} s of the grace period`, async () => {
    cluster = await startRequeueCluster(version, { isSite: true });
    const jobs = await trainFive("hang");
    const delays = [];
    for (const job of jobs) {
      const restartedAt = await expectResumed(job, /stuck: rank 1/);
      const { events } = await cluster.get<{ events: ListedEvent[] }>("events?name=JOB_HUNG");
      const hang = events.map(({ data }) => data as unknown as JobHang).find((each) => each.job.id === job);
      delays.push(Math.round(restartedAt - Number(hang?.detectedAt) - graceSeconds));
    }
    console.log(
      `Slurm ${version}: running again ${delays.join(", ")} s after the grace period`,
      await cluster.cli("job", "1"),
    );
    for (const delay of delays)
      expect(delay).toSatisfy((seconds: number) => seconds >= 0 && seconds <= 30 + throttledSeconds);
    await expect.poll(() => notified("requeued"), patiently).toEqual(jobs);
    expect(notified("requeue_scheduled")).toEqual(jobs);
  });

  it(`restarts 5 PyTorch jobs on another node within ${60 + throttledSeconds} s of an Xid`, async () => {
    cluster = await startRequeueCluster(version, { isSite: true });
    const jobs = await trainFive("xid");
    const delays = [];
    for (const job of jobs) {
      const restartedAt = await expectResumed(job, /Xid 48/);
      const [, node = "", at] = /interrupted on (\S+) at (\S+)/.exec(cluster.output(job)) ?? [];
      expect(
        await cluster.slurm.ask("scontrol", "show", "hostnames", await cluster.field(job, "NodeList")),
      ).not.toContain(node);
      delays.push(Math.round(restartedAt - Number(at)));
    }
    console.log(
      `Slurm ${version}: running again ${delays.join(", ")} s after the Xid`,
      await cluster.cli("job", "1"),
    );
    expect(Math.max(...delays)).toBeLessThanOrEqual(60 + throttledSeconds);
    await expect.poll(() => notified("requeued"), patiently).toEqual(jobs);
    expect([...notified("failed"), ...notified("restarted")]).toEqual([]);
    expect((await cluster.cli("audit")).match(/Requeue job/g)).toHaveLength(5);
  });

  it("leaves all other jobs alone, and gives up on a job that always hangs", async () => {
    cluster = await startRequeueCluster(version, { isSite: true });
    const { submit, slurm } = cluster;
    const always = await submit("always-hang", ...consent);
    const timedOut = await submit("hang-timeout", ...consent);
    const array = await submit(
      "$([ $SLURM_ARRAY_TASK_ID = 2 ] && echo hang || echo none)",
      ...consent,
      "--array=1-2",
    );
    const resubmit = "trap 'sbatch --job-name=chain --wrap=\"sleep 3600\"' TERM";
    const chain = await submit(`hang & ${resubmit}; wait; sleep 1`, ...consent, "--job-name=chain");
    const [canceled, withdrawn] = [await submit("hang", ...consent), await submit("hang", ...consent)];
    const prerequisite = await submit("xid", ...consent);
    await submit("none", `--dependency=afterok:${prerequisite}`);
    const expected = {
      [always]: "released, released, refused no_checkpoint",
      [timedOut]: "released",
      [array]: "released",
      [canceled]: "",
      [withdrawn]: "refused no_consent",
      [prerequisite]: "refused dependent",
      [await submit("hang", "--requeue", "--open-mode=append")]: "",
      [await submit("hang", "--comment=ringrift:requeue=3")]: "refused truncates",
      [await submit("hang > own.log", ...consent)]: "refused truncates",
      [await submit("none", ...consent, "--no-requeue")]: "not_covered no_requeue",
      [await submit("log-only", ...consent)]: "refused unconfirmed",
      [await submit("xid || true", ...consent)]: "refused exit_hidden",
      [await submit("xid", ...consent, "--nodelist=n4")]: "refused required_node",
    };
    for (const job of [canceled, withdrawn])
      await expect.poll(() => decisions(job), patiently).toBe("scheduled");
    await slurm.ask("scancel", canceled);
    await slurm.ask("runuser", "-u", "daemon", "--", "scontrol", "update", `job=${withdrawn}`, "Comment=");
    await expect.poll(() => decisions(always), patiently).toBe(expected[always]);

    const actual = await Promise.all(Object.keys(expected).map(async (job) => [job, await decisions(job)]));
    console.log(
      cluster.owners.calls
        .map(({ text }) => JSON.parse(text).data)
        .map(({ title, lines }) => [title, ...lines].join("\n"))
        .join("\n"),
    );
    expect(Object.fromEntries(actual)).toEqual(expected);
    expect(requeued()).toEqual([always, always, timedOut, `${array}_2`, chain].sort());
    expect(await cluster.field(chain, "State,Reason")).toMatch(/^PENDING\s+Dependency$/);
    expect(await cluster.field(`${array}_1`, "State,RestartCnt")).toMatch(/^RUNNING\s+0$/);
    expect(await cluster.field(canceled, "State")).toBe("CANCELLED");
  });

  it("restarts a job exactly once if the leader is killed after each step", async () => {
    cluster = await startRequeueCluster(version, { isSite: true, servers: 3 });
    const kills = ["before-requeue", "after-requeue", "before-update", "after-update"].map(cluster.killAt);
    const job = await cluster.submit("hang", ...consent);
    await expect.poll(() => decisions(job), patiently).toBe("released");
    await expect.poll(() => notified("requeued"), patiently).toEqual([job]);
    await expect.poll(() => cluster.field(job, "State,RestartCnt"), patiently).toMatch(/^RUNNING\s+1$/);
    expect(kills.map((kill) => kill.hasHappened())).toEqual([true, true, true, true]);
    expect(requeued()).toEqual([job]);
    console.log(await cluster.cli("audit"), await cluster.cli("job", job));

    // After a rollback, the release must read the records.
    const released = unpackRelease();
    onTestFinished(() => released.remove());
    const [first] = cluster.servers as [Member];
    await first.program.kill("SIGTERM");
    first.programs = released.programs;
    first.start();
    await cluster.get("events");
    expect(await cluster.cli("audit")).toContain(`Requeue job ${job}`);
    expect((await first.status()).faults.map(({ kind }) => kind)).not.toContain("decisions_unreadable");
    const restarts = async (): Promise<string> => (await fetch(`${first.url}/v1/jobs/${job}/requeue`)).text();
    await expect.poll(restarts, patiently).toContain('"state":"released"');
  });
}
