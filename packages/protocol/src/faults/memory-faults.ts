// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Faults of the memory and the swap space of a node. */
export const memoryFaults = faultsOfPart({
  memory_low: {
    title: "Memory low",
    severity: "critical",
    meaning:
      "Less than 2% of memory is available. The severity is warning below 5%. Huge pages and GPU memory are excluded, and the ZFS ARC counts as available.",
    howToTell: "Run `free -h` on the node and check the `available` column.",
    remedy: [advise.task("Find the largest processes: ps -eo rss,pid,cmd --sort=-rss | head")],
    jobEffect: "none",
    expectedDuring: "load_test",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 60,
  },
  out_of_memory: {
    title: "Out of memory",
    severity: "warning",
    meaning:
      "The kernel OOM killer terminated a process. The fault is informational if the process only exceeded its own memory limit.",
    howToTell: "`dmesg -T | grep -i 'killed process'` on the node identifies the process.",
    remedy: [advise.task("Allocate more memory to the job, or reduce its memory usage.")],
    jobEffect: "oom",
    looks: 1,
  },
  swap_low: {
    title: "Swap low",
    severity: "warning",
    meaning: "More than 95% of swap is in use, and less than 10% of memory is available.",
    howToTell: "Run `free -h` on the node and check the `free` column of the `Swap` row.",
    remedy: [advise.task("Free up memory, or move a job to another node.")],
    jobEffect: "none",
    expectedDuring: "load_test",
    lookAgainSeconds: 30,
    looksToEnd: 2,
  },
  swapping: {
    title: "Swapping",
    severity: "warning",
    meaning:
      "The node is swapping more than 1,000 pages per second (25,000 with zram), which slows down all jobs.",
    howToTell: "Run `vmstat 1 5` on the node and check whether the `si` and `so` columns stay above 0.",
    remedy: [advise.task("Free up memory, or move a job to another node.")],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "load_test",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  memory_pressure: {
    title: "Memory pressure",
    severity: "warning",
    meaning: "All non-idle tasks were stalled on memory for more than 10% of the last minute.",
    howToTell: "Run `cat /proc/pressure/memory` on the node and check `avg60` on the `full` line.",
    remedy: [advise.task("Find the workload using the most memory (pidstat -r 5) and move it.")],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "load_test",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  memory_missing: {
    title: "Memory missing",
    severity: "warning",
    meaning: "The node has less memory than its hardware baseline, usually because a DIMM failed.",
    howToTell: "`free -h` on the node shows less total memory than expected.",
    remedy: [
      advise.task("Identify the missing DIMM (`dmidecode -t memory`).", "dmidecode -t memory"),
      advise.accept(),
    ],
    jobEffect: "none",
    lookAgainSeconds: 15,
  },
});
