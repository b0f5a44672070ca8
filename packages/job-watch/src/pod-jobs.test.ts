import { setImmediate as settle } from "node:timers/promises";
import type { JobOwner } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { createPodJobs } from "./pod-jobs.ts";

type Labels = Readonly<Record<string, string>> | null;
const pod = (id: string): JobOwner => ({ kind: "kubernetes", id, name: `ml/${id}`, user: null });

function agent(answer: () => Promise<Labels>, patienceMs = 60_000) {
  const seen = { now: 0, asked: [] as string[], errors: 0 };
  const jobOf = createPodJobs({
    jobLabels: ["team/run"],
    readLabels: (name) => {
      seen.asked.push(name);
      return answer();
    },
    nowSeconds: () => seen.now,
    onError: () => void seen.errors++,
    patienceMs,
  });
  return { seen, jobOf };
}

const ofJob = { "batch.kubernetes.io/job-name": "inner" };
const ofSet = { "leaderworkerset.sigs.k8s.io/name": "vllm" };
const ofGroup = { ...ofSet, "leaderworkerset.sigs.k8s.io/group-index": "0" };
it.each<[Labels, string | null]>([
  [ofJob, "inner"],
  [{ ...ofJob, "jobset.sigs.k8s.io/jobset-name": "outer" }, "outer"],
  [{ ...ofJob, "training.kubeflow.org/job-name": "outer" }, "outer"],
  [{ "ray.io/cluster": "outer", "team/run": "own" }, "own"],
  [{ ...ofJob, "team/run": "" }, "inner"],
  [ofGroup, "vllm-0"],
  [{ ...ofGroup, "team/run": "own" }, "own"],
  [{ "kueue.x-k8s.io/pod-group-name": "run" }, "run"],
  [{ ...ofGroup, "kueue.x-k8s.io/pod-group-name": "vllm-0-1a2b3" }, "vllm-0"],
  [ofSet, null],
  [{ app: "web" }, null],
  [null, null],
])("The labels %j name the job %s, and are read once", async (labels, job) => {
  const { seen, jobOf } = agent(async () => labels);
  expect(await Promise.all([jobOf(pod("a")), jobOf(pod("a"))])).toEqual([job, job]);
  seen.now += 3600;
  expect(await jobOf(pod("a"))).toBe(job);
  expect(seen.asked).toEqual(["ml/a"]);
});

it("An API that fails is told once, and asked again after half a minute", async () => {
  let isDown = true;
  const { seen, jobOf } = agent(async () => (isDown ? Promise.reject(new Error("403")) : ofJob));
  for (const id of ["a", "b", "a"]) expect(await jobOf(pod(id))).toBeNull();
  expect(seen).toMatchObject({ asked: ["ml/a", "ml/b"], errors: 1 });
  isDown = false;
  seen.now += 30;
  expect(await jobOf(pod("a"))).toBe("inner");
});

it("No look waits for an API that hangs, and its late answer counts", async () => {
  const { promise, resolve } = Promise.withResolvers<Labels>();
  const { seen, jobOf } = agent(() => promise, 1);
  expect(await jobOf(pod("a"))).toBeNull();
  resolve(ofJob);
  await settle();
  expect(await jobOf(pod("a"))).toBe("inner");
  expect(seen.asked).toHaveLength(1);
});
