import { diagnoseJob } from "@ringrift/diagnosis/internal";
import type { NodeJob } from "@ringrift/protocol";
import type { LogFinding } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { scanOutput } from "../output/scan-output.ts";
import { now, owner, readingOf } from "../ranks/rank.test.kit.ts";
import { GpuHolders } from "./gpu-holders.ts";

const gib = 2 ** 30;
const gpus = [0, 1].map((index) => ({ index, busId: `gpu-${index}`, memoryTotalBytes: 80 * gib }));
const bare = "[rank1]: RuntimeError: CUDA error: out of memory";
const oom = (others = ""): string =>
  `[rank1]: torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 1.00 GiB. GPU 0 has a total capacity of 80.00 GiB of which 0 bytes is free. ${others} Including non-PyTorch memory, this process has 10.00 GiB memory in use.`;

function onGpu(pid: number, size: number, fields: Partial<NodeJob> = {}, gpu = "gpu-1"): NodeJob {
  const processes = [{ pid, gpu, memoryBytes: size * gib, command: "" }];
  return { ...owner, startedAt: now - 600, processes, omittedProcesses: 0, ...fields };
}

function causeOf(log: readonly LogFinding[]): string {
  const { verdict, summary } = diagnoseJob([jobOutcome("a", now, { failed: true, logs: [log] })]);
  return `${verdict}: ${summary}`;
}

const bob = { id: "9", user: "bob" };
const named = /^unknown: .*holds 70 GiB of GPU 1: PID 55, job 9, user bob/;
const self = onGpu(101, 10);

it.each([
  ["names a stranger that has exited since", oom(), [self, onGpu(55, 70, bob)], [], named],
  ["names a stranger that the message does not show", bare, [self, onGpu(55, 70, bob)], [], named],
  [
    "finds the GPU of a rank that was never listed",
    oom("Process 55 has 70.00 GiB memory in use."),
    [],
    [onGpu(55, 70, bob)],
    named,
  ],
  [
    "blames the job for its own other rank",
    oom(),
    [self, onGpu(100, 70)],
    [],
    /^job: .*several of the job's/,
  ],
  ["ignores another GPU", bare, [self, onGpu(55, 70, bob, "gpu-0")], [], /^job: CUDA out of memory$/],
  ["ignores a small process", bare, [self, onGpu(55, 1, bob)], [], /^job: CUDA out of memory$/],
  [
    "ignores the next job",
    bare,
    [self],
    [onGpu(55, 70, { ...bob, startedAt: now })],
    /^job: CUDA out of memory$/,
  ],
  ["names nobody if the holder is unknown", oom(), [self], [], /^unknown: .*of GPU 0\)$/],
])("%s", async (_, output, before, after, expected) => {
  const group = [0, 1].map((rank) => ({
    ...readingOf(rank, before.length === 0 ? { gpus: [] } : {}),
    processAt: now,
  }));
  const holders = new GpuHolders();
  for (const jobs of [before, after]) holders.update({ gpus, jobs }, group);
  expect(causeOf((await scanOutput(output)).map((finding) => holders.explain(finding, group)))).toMatch(
    expected,
  );
});

it("names the holder in a shared log only on the failing rank's node, and prefers that report", async () => {
  const findings = await scanOutput(oom("Process 55 has 70.00 GiB memory in use."));
  const onNode = (rank: number, world: number): LogFinding[] => {
    const group = [{ ...readingOf(rank, { world }), processAt: now }];
    const holders = new GpuHolders();
    holders.update({ gpus, jobs: [onGpu(55, 70, bob)] }, group);
    return findings.map((finding) => holders.explain(finding, group));
  };
  expect(causeOf(onNode(0, 2))).not.toMatch(named);
  expect(causeOf([...onNode(0, 2), ...onNode(1, 2)])).toMatch(named);
  expect(causeOf(onNode(0, 1))).toMatch(named);
});

it("reports a location without its path", async () => {
  const frame = '[rank1]:   File "/secret/train.py", line 88, in <module>';
  const findings = await scanOutput(`${frame}\n${oom()}`);
  expect(findings).toMatchObject([{ rule: "gpu_occupied", numbers: { scriptLine: 88 } }]);
  expect(JSON.stringify(findings)).not.toContain("secret");
});
