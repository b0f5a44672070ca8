import { createHost, type Host } from "@ringrift/api/test-kit";
import { start } from "@ringrift/cluster-state/test-kit";
import type { NodeRank } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, it } from "vitest";
import { end, logged, recordOf, report, safety, tick } from "./job-interruptions.test.kit.ts";

type Ranks = readonly [Partial<NodeRank>, Partial<NodeRank>];
const gpu = (kind: "full" | "weak" | "idle"): Partial<NodeRank> => ({
  load: { kind, at: start, usualWatts: 600 },
});
const timeout = logged("collective_timeout", { numbers: { timeoutMs: 600_000 } });
let host: Host;

beforeEach(() => {
  host = createHost();
});

async function observe([first, second]: Ranks, from: number): Promise<void> {
  for (let at = from; at < from + 30; at += 5) {
    await tick(host, at);
    report(host, "a", at, first);
    report(host, "b", at, second);
  }
}

function fail(fields: Partial<JobOutcome>, second = 610): ReturnType<typeof recordOf> {
  end(host, "a", second, fields);
  end(host, "b", second, { failed: null });
  return recordOf(host);
}

describe.each<[string, Ranks, string, string]>([
  ["one GPU is idle", [gpu("weak"), gpu("idle")], "JOB_HUNG", "rank 1 on b has an idle GPU"],
  ["all GPUs wait", [gpu("weak"), gpu("weak")], "JOB_MAY_BE_STUCK", "no stalled rank identified"],
])("a job that may be stuck because %s", (_, ranks, event, why) => {
  it("is interrupted by a collective timeout", async () => {
    await observe(ranks, 200);
    expect(host.names().filter((name) => name.startsWith("JOB_"))).toEqual([event]);
    expect(fail(timeout)).toMatchObject({
      interruption: { since: start, faultyNode: null, ...safety },
      job: { diagnosis: { summary: `The job was stuck: ${why}` } },
    });
  });

  it.each<[string, Partial<JobOutcome>, number?]>([
    ["without a timeout", {}],
    ["by its own error", logged("exception", { exception: "KeyError" })],
    ["with an invalid loss", { ...timeout, loss: "NaN" }],
    ["by the timeout of a much later collective", timeout, 1600],
  ])("is not interrupted if it fails %s", async (_, fields, second) => {
    await observe(ranks, 200);
    expect(fail(fields, second)?.interruption).toBeUndefined();
  });

  it("is not interrupted after it has resumed", async () => {
    await observe(ranks, 200);
    await observe([gpu("full"), gpu("full")], 230);
    expect(fail(timeout)?.interruption).toBeUndefined();
  });

  it("is not interrupted if a rank was stopped", async () => {
    await observe([ranks[0], { ...ranks[1], process: "stopped" }], 200);
    expect(fail(timeout)?.interruption).toBeUndefined();
  });
});

it("does not interrupt a job for a collective timeout alone", async () => {
  await observe([gpu("full"), gpu("full")], 200);
  expect(fail(timeout)?.interruption).toBeUndefined();
});

it("does not fail a canceled job for low GPU power alone", async () => {
  await observe([gpu("weak"), gpu("weak")], 200);
  expect(fail({ failed: null, scheduler: { state: "cancelled" } })?.job.outcome).toBe("canceled");
});

it("records the hang once a GPU stands out", async () => {
  await observe([gpu("weak"), gpu("weak")], 200);
  await observe([gpu("weak"), gpu("idle")], 230);
  expect(fail(timeout)).toMatchObject({ interruption: safety, job: { diagnosis: { rank: 1 } } });
});
