import { advise } from "@ringrift/protocol/internal";
import { type FaultRule, minute } from "../fault-rule.ts";

/** Processes that the kernel killed for memory. */
export const memoryRules: readonly FaultRule[] = [
  {
    name: "memory_limit",
    kind: "out_of_memory",
    part: "process",
    summary: "Process % was OOM-killed: it exceeded its memory limit",
    shapes: [
      /^Memory cgroup out of memory(?: \([^)]*\))?: Kill(?:ed)? process \d+(?:, UID \d+,)? \(([^)]*)\)/,
      // All pods together are the node.
      /^oom-kill:constraint=CONSTRAINT_MEMCG,(?!.*oom_memcg=\/kubepods(?:\.slice)?,).*,task=([^,]+),/,
    ],
    severity: "info",
    remedy: [
      advise.task(
        "Increase the job or container memory limit, or reduce its memory usage. This is not a node fault.",
      ),
    ],
    windowSeconds: 10 * minute,
  },
  {
    name: "oom_kill",
    kind: "out_of_memory",
    part: "process",
    summary: "Process % was OOM-killed: the node ran out of memory",
    shapes: [
      /^Out of memory(?: \([^)]*\))?: Kill(?:ed)? process \d+(?:, UID \d+,)? \(([^)]*)\)/,
      /^oom-kill:.*,task=([^,]+),/,
    ],
    words: (_, message) =>
      /^oom-kill:constraint=CONSTRAINT_(?:CPUSET|MEMORY_POLICY)/.test(message)
        ? {
            summary: "Process % was OOM-killed: its NUMA nodes ran out of memory",
            remedy: [
              advise.task(
                "Allow the job to use more NUMA nodes (numactl, cpuset.mems), or reduce its memory usage.",
              ),
            ],
          }
        : {},
    windowSeconds: 10 * minute,
  },
];
