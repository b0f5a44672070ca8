import { describe, expect, it } from "vitest";
import { watchedHost } from "./host-files.test.kit.ts";
import { judgeLoad } from "./load.ts";

type Files = Readonly<Record<string, string>>;

function neighbours(entries: number, forcedRuns: number): Files {
  const line = (runs: number): string => `${entries.toString(16)} 0 ${runs.toString(16)}`;
  return {
    "proc/net/stat/arp_cache": `entries allocs forced_gc_runs\n${line(0)}\n${line(forcedRuns)}`,
    "proc/sys/net/ipv4/neigh/default/gc_thresh3": "1000",
  };
}

function group(path: string, used: number): Files {
  return { [`sys/fs/cgroup/${path}/pids.max`]: "1000", [`sys/fs/cgroup/${path}/pids.current`]: `${used}` };
}

async function find(files: Files): Promise<string[]> {
  const host = watchedHost();
  host.write(files);
  return host.start().find("limits");
}

describe("a limit of the kernel", () => {
  it.each<[string, (used: number) => Files]>([
    [
      "processes and threads",
      (used) => ({
        "proc/loadavg": `1.0 1.0 1.0 2/${used} 7`,
        "proc/sys/kernel/pid_max": "1000",
        "proc/sys/kernel/threads-max": "9000",
      }),
    ],
    [
      "processes and threads",
      (used) => ({
        "proc/loadavg": `1.0 1.0 1.0 2/${used} 7`,
        "proc/sys/kernel/pid_max": "9000",
        "proc/sys/kernel/threads-max": "1000",
      }),
    ],
    ["IPv4 neighbor entries", (used) => neighbours(used, 12)],
    [
      "TCP memory pages",
      (used) => ({
        "proc/net/sockstat": `TCP: inuse 4 orphan 0 tw 4 alloc 17 mem ${used}\nUDP: inuse 0 mem 0`,
        "proc/sys/net/ipv4/tcp_mem": "500\t700\t1000",
      }),
    ],
    [
      "root keyring keys",
      (used) => ({
        "proc/key-users": `    0:    9 8/8 ${used}/1000 50/25000\n 1000:   200 200/200 200/200 9/20000`,
      }),
    ],
    ["tasks for containerd.service", (used) => group("system.slice/containerd.service", used)],
    ["tasks for all pods", (used) => group("pids/kubepods", used)],
  ])("is near above 90 %%: %s", async (things, files) => {
    expect(await find(files(900))).toEqual([]);
    expect(await find(files(901))).toEqual([`warning: Using 901 of 1000 allowed ${things}`]);
  });

  it("is not near for permanent neighbours, or for a unit that starts no jobs", async () => {
    expect(await find({ ...neighbours(990, 0), ...group("system.slice/cron.service", 1000) })).toEqual([]);
    expect(await find(neighbours(5000, 12))).toEqual([]);
  });
});

describe("a high load", () => {
  const summaryOf = (load1: number, runnable: number): string | undefined =>
    judgeLoad({ load1, load5: 500, load15: 500, runnable, tasks: 2000 }, 8).faults[0]?.summary;

  it("says whether the tasks wait for CPUs, and ends when they are gone", () => {
    expect([summaryOf(500, 480), summaryOf(500, 2), summaryOf(3, 2)]).toEqual([
      "The 15-minute load average is 63 per CPU core",
      "About 498 tasks are blocked on a disk, mount or driver",
      undefined,
    ]);
  });
});
