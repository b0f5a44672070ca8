import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { type Block, packRows } from "../ledger/block.ts";
import { at, endedJob, memoryStore, node, record, recordEnded, slurmJob } from "../ledger.test.kit.ts";
import { UsageRecorder } from "../recorder.ts";
import type { NodeSample, Sample } from "../sample/sample.ts";
import type { UsageStore } from "./usage-store.ts";

const jobs = [slurmJob(0), slurmJob(1), slurmJob(2)] as const;
const busy = (index: 0 | 1 | 2, since?: number): NodeSample[] => [
  node("gpu-1", {
    shares: [
      {
        job: jobs[index],
        gpus: 8,
        class: "inUse",
        hang: since === undefined ? undefined : { since, fault: null },
      },
    ],
  }),
];
const sampleAt = (hours: number, nodes: NodeSample[]): Sample => ({
  at: at(hours),
  nodes,
  maxGapSeconds: 3600,
  schedulerProblem: null,
});

async function contents(store: UsageStore): Promise<unknown> {
  const blocks = await Promise.all((await store.headers()).map(({ id }) => store.get(id)));
  return blocks.map(
    (block) => block && [block.until, block.state, block.rows.of("job").size, packRows(block.rows)],
  );
}

it("stores and replicates the same blocks with patches as with whole writes, across failovers", async () => {
  const [a, b, plain] = [memoryStore(), memoryStore(), memoryStore()];
  const leaders = [new UsageRecorder(a), new UsageRecorder(b)] as const;
  const wholeWrites = {
    headers: () => plain.headers(),
    get: plain.get.bind(plain),
    put: (block: Block) => plain.put(block),
  };
  const step = fc.record({
    leader: fc.constantFrom(0, 0, 1),
    job: fc.constantFrom(0, 1, 2),
    isHung: fc.boolean(),
    failed: fc.subarray([1, 7, 8]),
  });
  const steps = await fc.sample(step, { seed: 106, numRuns: 25 });
  for (const [index, { leader, job, isHung, failed }] of steps.entries()) {
    const hours = index / 10;
    for (const recorder of [leaders[leader], new UsageRecorder(wholeWrites)]) {
      await recorder.addSample(sampleAt(hours, busy(job, isHung ? at(hours - 0.3) : undefined)));
      await recorder.setEndedJobs(
        at(0),
        failed.map((id) => endedJob(id, 0, "node")),
      );
      await recorder.flush();
    }
    await replicate([a, b], at(hours));
    for (const store of [a, b]) expect(await contents(store)).toEqual(await contents(plain));
  }
});

it("neither reads nor sends the rows of ended jobs for a sample", async () => {
  const [a, b] = [memoryStore(), memoryStore()];
  await record(a, [0], busy(0));
  await recordEnded(
    a,
    0,
    Array.from({ length: 500 }, (_, id) => endedJob(10 + id, 0, "job")),
  );
  const [recorder, get, packed] = [new UsageRecorder(a), vi.spyOn(a, "get"), vi.spyOn(a, "packed")];
  for (const hours of [0.1, 0.2, 0.3]) {
    await recorder.addSample(sampleAt(hours, busy(0)));
    await recorder.flush();
    await replicate([a, b], at(hours));
  }
  expect(get).toHaveBeenCalledOnce();
  expect(packed.mock.settledResults.map(({ value }) => JSON.parse(value).rows.length)).toEqual([505, 4, 4]);
  expect(await contents(b)).toEqual(await contents(a));
});

it("downloads the whole block if its own copy changes before the patch arrives", async () => {
  const [a, b] = [memoryStore(), memoryStore()];
  await record(a, [0, 0.1], busy(0));
  await replicate([a, b], at(1));
  await record(a, [0.3], busy(1));
  vi.spyOn(a, "packed").mockImplementationOnce(async (...request) => {
    await record(b, [0.2], busy(2));
    return await a.packed(...request);
  });
  await replicate([a, b], at(1));
  expect(await contents(b)).toEqual(await contents(a));
});
