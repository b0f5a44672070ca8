// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of the memory and the swap space of a node. */
export const memoryFaults = faultsOfPart({
  memory_low: {
    severity: "critical",
    meaning:
      "Almost no memory is available: under 2 %. It is a warning under 5 %. Huge pages and the memory of GPUs do not count. The cache of ZFS counts as available.",
    howToTell: "`free -h` on the node: the column `available` is close to 0.",
    action: "Find the largest processes: ps -eo rss,pid,cmd --sort=-rss | head",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 60,
  },
  out_of_memory: {
    severity: "warning",
    meaning:
      "The kernel killed a process because the memory was full. It is info when the process only hit its own limit.",
    howToTell: "`dmesg -T | grep -i 'killed process'` on the node names the process.",
    action: "Give the job more memory, or let it use less.",
    looks: 1,
  },
  swap_low: {
    severity: "warning",
    meaning: "Over 95 % of the swap space is used, and under 10 % of the memory is available.",
    howToTell: "`free -h` on the node: in the row `Swap`, the column `free` is close to 0.",
    action: "Free memory or move a job.",
    lookAgainSeconds: 30,
    looksToEnd: 2,
  },
  swapping: {
    severity: "warning",
    meaning:
      "The node moves over 1,000 pages of memory a second to and from swap (25,000 with zram), which slows every job.",
    howToTell: "`vmstat 1 5` on the node: the columns `si` and `so` stay above 0.",
    action: "Free memory or move a job.",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  memory_pressure: {
    severity: "warning",
    meaning: "All tasks of the node had to wait for memory for over 10 % of the last minute.",
    howToTell: "`cat /proc/pressure/memory` on the node: `avg60` of the line `full` is high.",
    action: "Find what uses most memory (pidstat -r 5) and move it.",
    lookAgainSeconds: 30,
    looksToEnd: 2,
    alertAfterSeconds: 300,
  },
  memory_missing: {
    severity: "warning",
    meaning: "The node has less memory than it had, usually because a memory module failed.",
    howToTell: "`free -h` on the node shows less total memory than it should have.",
    action:
      "Look for the module that is missing (`dmidecode -t memory`). If the change is wanted, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 15,
  },
});
