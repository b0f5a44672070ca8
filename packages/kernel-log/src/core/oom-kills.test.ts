import { expect, it } from "vitest";
import { createHostFaults } from "./host-faults.ts";
import type { KernelLine } from "./kernel-line.ts";

const now = 1_800_000_000;

it("keeps the PID and cgroup of each kill, although their fault merges them and truncates the line", () => {
  const faults = createHostFaults(null, false);
  const cgroup = (job: number): string => `/system.slice/slurmstepd.scope/job_${job}/step_0/user/task_0`;
  const ofJob = (job: number, pid: number): string[] => [
    `oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=task_0,mems_allowed=0-1,oom_memcg=${cgroup(job)},task_memcg=${cgroup(job)},task=python,pid=${pid},uid=1000`,
    `Memory cgroup out of memory: Killed process ${pid} (python) total-vm:100kB, anon-rss:50kB`,
  ];
  for (const message of [
    ...ofJob(7, 700),
    ...ofJob(8, 800),
    "Out of memory: Killed process 900 (python) total-vm:1kB",
  ])
    faults.take({ message, at: now, bootId: "boot" } as KernelLine, now);
  expect(faults.oomKills()).toEqual([
    { pid: 700, cgroup: cgroup(7), isAtLimit: true, at: now },
    { pid: 800, cgroup: cgroup(8), isAtLimit: true, at: now },
    { pid: 900, cgroup: null, isAtLimit: false, at: now },
  ]);
});

it.each([
  "MCE: Killing python:700 due to hardware memory corruption fault at 7f12",
  "Memory failure: 0x10a2f3: Sending SIGBUS to python:700 due to hardware memory corruption",
])("keeps the process of %s", (message) => {
  const faults = createHostFaults(null, false);
  faults.take({ message, at: now - 9, bootId: "boot" } as KernelLine, now);
  expect(faults.oomKills()).toMatchObject([{ pid: 700, isMemoryError: true, at: now - 9 }]);
});
