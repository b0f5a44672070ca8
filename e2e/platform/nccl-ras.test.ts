import { readFileSync } from "node:fs";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { type RasJob, type RasJobOptions, startRasJob } from "../harness/training/ras-jobs.ts";
import { type StackCluster, startStackCluster } from "../harness/training/stack-cluster.ts";

const hasty = await buildHastyPrograms({
  "packages/job-watch/src/ranks/gpu-load.ts": { learningSeconds: 15 },
  "packages/jobs/src/runs/motion-by-gpus.ts": { gpusAloneSeconds: 30 },
});
afterAll(hasty.remove);

const newPorts = async (count: number): Promise<number[]> =>
  await Promise.all(Array.from({ length: count }, () => freePort()));
const sharedPorts = await newPorts(2);
const plans = {
  stalled: { ports: sharedPorts },
  stopped: { ports: await newPorts(2) },
  killed: { ports: await newPorts(2) },
  healthyOnSharedPort: { ports: sharedPorts },
  healthy: { ports: await newPorts(1) },
  withoutConsent: { ports: await newPorts(1), hasConsent: false },
  old: { ports: await newPorts(1), version: "2.27" },
  communicating: { ports: await newPorts(1) },
} as const satisfies Record<string, RasJobOptions>;
type Name = keyof typeof plans;
const names = Object.keys(plans) as Name[];
const idOf = (name: Name): string => String(101 + names.indexOf(name));

let cluster: StackCluster;
const jobs = {} as Record<Name, RasJob>;
/** The local ports of this host's connections so far. A closed one stays in the table for a minute. */
const connectedPorts = new Set<number>();
const portWatch = setInterval(() => {
  const tables = ["tcp", "tcp6"].map((name) => readFileSync(`/proc/net/${name}`, "utf8")).join("");
  for (const [, local = "", remote = ""] of tables.matchAll(/:(\w{4}) \w+:(?!0000)(\w{4}) /g))
    for (const port of [local, remote]) connectedPorts.add(Number.parseInt(port, 16));
}, 2000);
const wasContacted = (name: Name): boolean => plans[name].ports.some((port) => connectedPorts.has(port));

function setPower(wattsOf: (name: Name) => number, without = 0): void {
  for (const node of [0, 1]) {
    const gpus = names.flatMap((name) =>
      jobs[name].pids.slice(2 * node, 2 * node + 2).map((pid) => ({ pid, watts: wattsOf(name) })),
    );
    // Only the last GPU can be left out without renumbering the others.
    const [kept, last] = [
      gpus.filter(({ pid }) => pid !== jobs.killed.pids[3]),
      gpus.filter(({ pid }) => pid === jobs.killed.pids[3] && pid !== without),
    ];
    cluster.setGpus(`gpu-${node + 1}`, [...kept, ...last]);
  }
}

beforeAll(async () => {
  cluster = await startStackCluster(hasty.programs, 2, {
    RINGRIFT_NCCL_RAS: "true",
    RINGRIFT_PY_SPY: "/nonexistent/py-spy",
  });
  for (const name of names) jobs[name] = await startRasJob(cluster, idOf(name), plans[name]);
  setPower(() => 650);
  for (const node of ["gpu-1", "gpu-2"])
    await waitFor("the usual power", async () => {
      const { runs } = ((await (await fetch(`${cluster.server}/v1/nodes/${node}`)).json()) as NodeDetail)
        .node;
      const ranks = runs.flatMap((run) => run.ranks);
      return (ranks.length > 0 && ranks.every(({ load }) => load?.usualWatts === 650)) || null;
    });
  expect(names.filter(wasContacted)).toEqual([]);
  // All GPUs of a hung job look alike, so that only NCCL can name a rank.
  jobs.stalled.setCounts(3);
  jobs.withoutConsent.setCounts(1);
  jobs.communicating.setCounts("advancing");
  process.kill(jobs.stopped.pids[1] as number, "SIGSTOP");
  process.kill(jobs.killed.pids[3] as number, "SIGKILL");
  setPower((name) => (name.startsWith("healthy") ? 650 : 130), jobs.killed.pids[3]);
}, 400_000);
afterAll(async () => {
  clearInterval(portWatch);
  await cluster.stop();
});

const page = (name: Name, ...flags: string[]): Promise<string> =>
  cluster.ringrift("job", idOf(name), ...flags);
const waitForPage = (name: Name, text: string): Promise<string> =>
  waitFor(`"${text}" in job ${idOf(name)}`, async () => {
    const output = (await page(name)).replace(/\s+/g, " ");
    if (!output.includes(text)) throw new Error(output);
    return output;
  });

it.each([
  ["stalled", "rank 3", "gpu-2", "has not entered the collective"],
  ["stopped", "rank 1", "gpu-1", "is unresponsive"],
  ["killed", "rank 3", "gpu-2", "is unresponsive"],
] as const)(
  "names a %s rank in the job's first notification, without py-spy",
  async (name, rank, node, why) => {
    const job = `job ${idOf(name)} `;
    const first = await waitFor(
      `a notification of ${job}`,
      async () => cluster.receiver.calls.find(({ text }) => text.includes(job))?.text ?? null,
    );
    expect(first).toContain(`${job}may be stuck: ${rank} on ${node} ${why} (NCCL RAS)`);
    expect(await page(name)).toContain(`${rank} ${why} (NCCL RAS)`);
    expect([jobs[name].wasQueried(), wasContacted(name), cluster.pySpyCalls()]).toEqual([true, true, []]);
  },
  300_000,
);

it("names no rank while the counts advance", async () => {
  expect(await waitForPage("communicating", "counts are advancing")).toContain("no stalled rank identified");
}, 300_000);

it("requests no report from NCCL 2.27, even for an operator", async () => {
  await waitForPage("old", "NCCL before 2.29 can crash");
  expect(await page("old", "--nccl-ras")).toContain("NCCL before 2.29 can crash");
  expect(jobs.old.wasQueried()).toBe(false);
}, 300_000);

it("leaves healthy jobs and a job without consent alone", async () => {
  await waitForPage("withoutConsent", "no stalled rank identified");
  expect(await page("healthy", "--nccl-ras")).toContain("not suspected of a hang");
  // Each query has three connections, and each reaches the other job first in half of the cases.
  expect(await page("stalled", "--nccl-ras")).toContain("rank 3 on gpu-2 has not entered the collective");
  const others = ["healthy", "healthyOnSharedPort", "withoutConsent"] as const;
  expect(others.filter((name) => jobs[name].wasQueried())).toEqual([]);
  expect([wasContacted("healthy"), wasContacted("withoutConsent")]).toEqual([false, false]);
}, 300_000);

it("queries a job without consent on an operator's request", async () => {
  expect(await page("withoutConsent", "--nccl-ras")).toContain(
    "NCCL RAS: rank 1 on gpu-1 has not entered the collective.",
  );
  await waitForPage("withoutConsent", "rank 1 has not entered the collective");
}, 300_000);
