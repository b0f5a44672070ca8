import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createCpuDelayReader } from "./cpu-delays.ts";

type Files = Readonly<Record<string, string>>;

/** Returns a function that writes files and then reads the delays of process 7. */
function host(membership: string): (files: Files, now?: number) => unknown {
  const root = mkdtempSync(join(tmpdir(), "ringrift-cpu-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const read = createCpuDelayReader(root, root);
  return (files, now = 0) => {
    for (const [path, text] of Object.entries({ "7/cgroup": membership, ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `${text}\n`);
    }
    return read([{ pid: 7, startTicks: 1 }], now).get(7);
  };
}

const group = (path: string, throttled: number, quota = "200000"): Files => ({
  [`fs/cgroup/${path}/cpu.max`]: `${quota} 100000`,
  [`fs/cgroup/${path}/cpu.stat`]: `nr_periods 9000\nnr_throttled ${throttled}\nthrottled_usec 5`,
});

it("reports the run queue wait only if the kernel measures it", () => {
  const read = host("");
  expect(read({})).toEqual({});
  expect(read({ "7/schedstat": "0 0 0" })).toEqual({});
  expect(read({ "7/schedstat": "99 1234567890 3" })).toEqual({ cpuWaitSeconds: 1.23 });
});

it("finds the quota of an ancestor in cgroup v1", () => {
  const files = {
    "fs/cgroup/cpu/job/task/cpu.cfs_quota_us": "-1",
    "fs/cgroup/cpu/job/cpu.cfs_quota_us": "1000",
    "fs/cgroup/cpu/job/cpu.cfs_period_us": "50000",
    "fs/cgroup/cpu/job/cpu.stat": "nr_throttled 30",
  };
  expect(host("3:cpuset:/\n2:cpu,cpuacct:/job/task\n0::/")(files)).toEqual({ cpuQuotaSeconds: 1.5 });
});

it("counts nested quotas once, whichever is reached", () => {
  const read = host("0::/pod/main");
  expect(read({ ...group("pod", 100), ...group("pod/main", 0) })).toEqual({ cpuQuotaSeconds: 10 });
  expect(read(group("pod/main", 20))).toEqual({ cpuQuotaSeconds: 12 });
  expect(read({ ...group("pod", 110), ...group("pod/main", 30) })).toEqual({ cpuQuotaSeconds: 13 });
});

it("reports nothing without a quota, and notices a new one without counting its past", () => {
  const read = host("0::/job");
  expect(read(group("job", 500, "max"))).toEqual({});
  expect(read(group("job", 510), 60)).toEqual({ cpuQuotaSeconds: 0 });
  expect(read(group("job", 520), 65)).toEqual({ cpuQuotaSeconds: 1 });
});

it("finds another pod from the agent's cgroup namespace", () => {
  const files = { ...group("kubepods/burstable/pod1/a", 90), ...group("kubepods/burstable/pod2/b", 20) };
  expect(host("0::/../../pod2/b")(files)).toEqual({ cpuQuotaSeconds: 2 });
  expect(host("0::/../../pod3/c")(files)).toEqual({});
});
