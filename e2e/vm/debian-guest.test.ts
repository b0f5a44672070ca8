import { setTimeout as sleep } from "node:timers/promises";
import type { JobList, PastJobList } from "@ringrift/protocol";
import type { AlertList, EventList, NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { VmCluster } from "../harness/vm/vm-cluster.ts";

// A boot takes minutes, so the scenarios share one guest and run in this order.
vi.setConfig({ testTimeout: 1_800_000, hookTimeout: 1_800_000 });
let vm: VmCluster;

beforeAll(async () => {
  vm = new VmCluster();
  await vm.waitForBoot();
});
afterAll(() => vm?.stop());
beforeEach(({ task, skip }) => {
  if (task.file.tasks.some(({ result }) => result?.state === "fail")) skip("an earlier scenario failed");
});

const eventually = <Value>(read: () => Promise<Value>, minutes = 8) =>
  expect.poll(read, { interval: 2000, timeout: minutes * 60_000 });
const detail = () => vm.get<NodeDetail>("/v1/nodes/gpu-1");
const check = async (name: string) => (await detail()).node.checks.find((each) => each.check === name);
const events = async (name: string) => (await vm.get<EventList>(`/v1/events?node=gpu-1&name=${name}`)).events;
const firedKinds = async () => (await events("ALERT_FIRING")).map(({ data }) => data.kind);
const alerts = async () =>
  (await vm.get<AlertList>("/v1/alerts")).alerts.filter(
    ({ node, state }) => node === "gpu-1" && state === "firing",
  );
const runningJobs = async () =>
  (await vm.get<JobList>("/v1/jobs")).jobs.flatMap(({ id, endedAt }) => (endedAt === null ? id : [])).sort();
const metric = (name: string, label = "") =>
  vm.head(`curl -fsS head:8790/metrics | awk '/^${name}[{].*"gpu-1"/ && index($0, "${label}") { print $2 }'`);
const slurmState = () => vm.head("sinfo --noheader --format=%T");
const submitJob = () =>
  vm.head("cd ~ada; runuser -u ada -- sbatch --parsable --gres=gpu:1 --mem=150M --wrap 'srun train.py'");
const bootId = () => vm.guest("cat /proc/sys/kernel/random/boot_id");

/** Outlasts the usual alert delay of 1 minute, and the 5 minutes after a boot in which some faults are ignored. */
async function waitForLateAlerts(): Promise<void> {
  const uptimeSeconds = Number.parseFloat(await vm.guest("cat /proc/uptime"));
  await sleep((Math.max(0, 300 - uptimeSeconds) + 100) * 1000);
}

it("joins the cluster with the unmodified package and units", async () => {
  expect(await vm.guest(await vm.joinCommand())).toContain("Monitoring gpu-1.");
  expect(await vm.guest("cat /etc/debian_version")).toMatch(/^13\./);
  expect(await vm.guest("findmnt -no FSTYPE /sys/fs/cgroup")).toBe("cgroup2");
  expect(await vm.guest("dpkg --verify ringrift; systemctl show -P DropInPaths 'ringrift-*'")).toBe("");
  expect(await vm.guest("ps -o user= $(systemctl show -P MainPID ringrift-agent)")).toBe("ringrift");
});

it("is quiet on a healthy guest, and sees chrony from inside its sandbox", async () => {
  await waitForLateAlerts();
  const { node } = await detail();
  expect(node.checks.filter(({ state }) => state !== "healthy" && state !== "not_applicable")).toEqual([]);
  expect(node).toMatchObject({ state: "healthy", faults: [] });
  for (const name of ["gpu", "disks", "drive-health", "kernel-log", "parts", "services"])
    expect(await check(name)).toMatchObject({ state: "healthy" });
  expect((await check("clock"))?.reason).toContain("chronyd");
  expect(await metric("ringrift_clock_synchronized")).toBe("1");
  expect(await metric("ringrift_clock_offset_seconds")).toMatch(/\d/);
  expect(await firedKinds()).toEqual([]);
});

it("blames an OOM kill on the job, not on its neighbor or the node", async () => {
  const [victim, neighbor] = [await submitJob(), await submitJob()];
  await eventually(runningJobs).toEqual([victim, neighbor]);
  await vm.head(`scancel --signal=USR1 ${victim}.0`);
  await eventually(() => vm.guest("dmesg --level=err")).toContain("Memory cgroup out of memory");
  const pid = await vm.guest("dmesg | grep -oP 'Killed process \\K\\d+'");
  const diagnosis = { verdict: "job", rank: 0, summary: expect.stringContaining(`${pid} was OOM-killed`) };
  await eventually(
    async (): Promise<PastJobList> => JSON.parse(await vm.head("ringrift jobs --ended --json")),
  ).toMatchObject({ jobs: [{ id: victim, user: "ada", failed: true, diagnosis }] });
  await eventually(runningJobs).toEqual([neighbor]);
  expect(await firedKinds()).toEqual([]);
  await vm.head(`scancel ${neighbor}`);
  await eventually(slurmState).toBe("idle");
});

it("reports an ext4 error as critical in the alert, the check and the metric", async () => {
  await vm.guest("echo test >/sys/fs/ext4/$(basename $(findmnt -no SOURCE /data))/trigger_fs_error");
  await expect(vm.guest("touch /data/file")).rejects.toThrow("cannot touch");
  await eventually(() => check("disks")).toMatchObject({ state: "unhealthy" });
  await eventually(() => metric("ringrift_filesystem_read_only", "/data")).toBe("1");
  expect(await metric("ringrift_filesystem_read_only", "/scratch")).toBe("0");
  await eventually(alerts).toMatchObject([
    {
      kind: "filesystem_read_only",
      severity: "critical",
      drainAdvice: "drain",
      summary: expect.stringContaining("/data"),
    },
  ]);
});

it("reports a power cut as a node that is down, and then as an unexpected reboot", async () => {
  await vm.head("ssh -O exit gpu-1");
  await vm.monitor("stop");
  await eventually(firedKinds).toEqual(["filesystem_read_only", "node_down"]);
  expect(await events("UNEXPECTED_REBOOT")).toEqual([]);
  await vm.monitor("system_reset", "cont");
  await vm.waitForBoot();
  await eventually(() => events("UNEXPECTED_REBOOT")).toMatchObject([{ data: { wasObserved: true } }]);
  await eventually(alerts).not.toContainEqual(expect.objectContaining({ kind: "node_down" }));
});

it("only warns about the ext4 error after a reboot without fsck", async () => {
  await vm.guest("touch /data/file");
  await eventually(alerts).toMatchObject([
    { kind: "filesystem_needs_check", severity: "warning", summary: expect.stringContaining("/data") },
  ]);
  const { node } = await detail();
  expect(node.state).toBe("degraded");
  expect(node.faults.flatMap(({ drainAdvice }) => drainAdvice ?? [])).toEqual([]);
  expect(await metric("ringrift_filesystem_read_only", "/data")).toBe("0");
  expect(await slurmState()).toBe("idle");
});

it("repairs a lost GPU with a reboot, and returns the node to Slurm despite that warning", async () => {
  const [before, job] = [await bootId(), await submitJob()];
  await eventually(runningJobs).toEqual([job]);
  await vm.guest("echo '<4>NVRM: Xid (PCI:0000:00:00): 79, GPU has fallen off the bus.' >/dev/kmsg");
  await eventually(slurmState).toBe("draining");
  await vm.head(`ssh -O exit gpu-1; scancel ${job}`);

  await eventually(async () => (await detail()).repair?.state, 20).toMatch(/completed|failed/);
  const { repair, node } = await detail();
  expect(repair?.steps.filter(({ state }) => state !== "done")).toEqual([]);
  expect(repair?.state).toBe("completed");
  const after = await bootId();
  expect(after).not.toBe(before);
  // The site test prints the ID of the boot that it ran in.
  expect(JSON.stringify(node.maintenance?.validation)).toContain(after);
  await vm.guest("tar -xzOf /var/lib/ringrift/evidence/*.tar.gz | grep -ac 'fallen off the bus'");
  expect(await vm.head("srun --immediate=120 --quiet --gres=gpu:2 hostname")).toBe("gpu-1");
  expect(await events("UNEXPECTED_REBOOT")).toHaveLength(1);
  await eventually(alerts).toMatchObject([{ kind: "filesystem_needs_check" }]);
});

it("clears the ext4 warning after fsck", async () => {
  // Exit code 1 means that errors were corrected.
  await vm.guest("umount /data; e2fsck -fy LABEL=data || [ $? = 1 ]; mount /data");
  await eventually(alerts).toEqual([]);
  await eventually(detail).toMatchObject({ node: { state: "healthy" } });
});

it("raises one alert for a removed drive", async () => {
  await vm.guest("touch /scratch/file");
  await vm.monitor("device_del scratch");
  await eventually(firedKinds).toContain("drive_missing");
  await waitForLateAlerts();
  expect(await alerts()).toMatchObject([
    { kind: "drive_missing", severity: "critical", summary: expect.stringContaining("/scratch") },
  ]);
});

it("raised no other alert in three boots", async () => {
  expect(await firedKinds()).toEqual([
    "filesystem_read_only",
    "node_down",
    "filesystem_needs_check",
    "gpu_lost",
    "drive_missing",
  ]);
});
