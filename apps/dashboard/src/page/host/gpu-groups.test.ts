import type { LiveJob } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { groupGpus } from "./gpu-groups.ts";
import type { HostGpu } from "./hour.ts";

const jobs = ["a", "b"].map((key) => ({ key }) as LiveJob);

function groups(...gpus: Partial<HostGpu>[]): readonly string[] {
  const all = gpus.map(
    (gpu, number) => ({ number, lostAt: null, isBusy: true, jobs: [], ...gpu }) as HostGpu,
  );
  return groupGpus(all, jobs).map(
    (group) =>
      `${group.jobs.map(({ key }) => key).join("+") || group.kind} ${group.gpus.map(({ number }) => number)}`,
  );
}

it("keeps the order of the GPUs, and cuts where the work changes", () => {
  const [a, b] = [{ jobs: ["a"] }, { jobs: ["b"] }];
  expect(groups(a, a, b, { jobs: ["a", "b"] }, a)).toEqual(["a 0,1", "b 2", "a+b 3", "a 4"]);
});

it("leaves a lost GPU with the job that waits for it", () => {
  const lost = { lostAt: 1, isBusy: null };
  expect(groups({ jobs: ["a"] }, { ...lost, jobs: ["a"] }, lost)).toEqual(["a 0,1", "lost 2"]);
});

it("calls a GPU free only where it is known to be", () => {
  expect(groups({ isBusy: false }, { isBusy: true }, { isBusy: null }, { jobs: null })).toEqual([
    "free 0",
    "nameless 1",
    "unknown 2,3",
  ]);
});
