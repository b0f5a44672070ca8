// core: pure
import type { SchedulerAccess } from "@ringrift/protocol";

const minResumeSeconds = 1800;

/** @param config The output of `scontrol show config`. */
export function rebootWarnings(config: string): NonNullable<SchedulerAccess["rebootWarnings"]> {
  if (!/^RebootProgram[ \t]*=[ \t]*(?!\(null\))\S/m.test(config))
    return [
      {
        problem:
          "Slurm has no RebootProgram, so automatic repairs can reboot only nodes that have a rebootCommand.",
        nextStep: "Set RebootProgram=/usr/sbin/reboot in slurm.conf.",
        preventsReboot: true,
      },
    ];
  const seconds = Number(/^ResumeTimeout\s*=\s*(\d+)/m.exec(config)?.[1] ?? minResumeSeconds);
  if (seconds >= minResumeSeconds) return [];
  return [
    {
      problem: `Slurm marks a rebooting node down after ${seconds} s, but GPU servers can take 30 minutes to boot.`,
      nextStep: `Set ResumeTimeout=${minResumeSeconds} in slurm.conf.`,
    },
  ];
}
