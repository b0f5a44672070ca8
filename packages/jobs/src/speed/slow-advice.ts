// core: pure
import type { JobProgress } from "@ringrift/protocol";
import { type JobAdvice, operatorStep, ownerStep, shellWord } from "@ringrift/protocol/internal";

export function slowAdvice({ speed }: JobProgress): readonly JobAdvice[] {
  if (!speed?.cause) return [];
  const { kind, node } = speed.cause;
  const place = node ?? "the job's nodes";
  const inspect = (text: string): JobAdvice =>
    operatorStep("task", text, node === null ? "ringrift nodes" : `ringrift node ${shellWord(node)}`);
  const move = ownerStep(
    "note",
    `If it persists, ask an administrator to inspect ${place}, or resume the job elsewhere after its next checkpoint.`,
  );
  switch (kind) {
    case "data_loader":
      return [
        ownerStep(
          "fix_job",
          `Check the dataset's storage and the data loader workers on ${place}. More workers or prefetching can hide the wait.`,
        ),
        inspect(`Check the disks and network of ${place}.`),
      ];
    case "cpu_contention":
      return [
        ownerStep(
          "fix_job",
          `Find the processes that compete for CPU on ${place}. If they are the job's own, use fewer loader workers or threads, or request more CPUs.`,
        ),
      ];
    case "cpu_quota":
      return [ownerStep("fix_job", "Raise the job's CPU limit, or use fewer loader workers or threads.")];
    case "gpu_throttled":
      return [inspect(`Check the GPU cooling, power limits and clock settings of ${place}.`), move];
    case "node_fault":
      return [inspect(`Fix the fault on ${place}.`), move];
  }
}
