import * as probeKit from "@ringrift/probe-kit/internal";
import { beforeEach, expect, it, vi } from "vitest";
import { GpuHost, gpu, gpuHolder, gpuJob, type HostChange, jobStep } from "./gpu-host.test.kit.ts";
import { inspectHost } from "./inspect-host.ts";

const running = (name: string, fields: object = {}): HostChange => ({
  processes: { 70: { name, ...fields } },
});
const having = (file: string): HostChange => ({ files: { [file]: "" } });
const secondGpu = (xml: string): HostChange => ({ gpus: [gpu(), xml] });
const hungDriver = { gpus: null };
const hiddenProcesses = { processes: { 2: null } };
const hiddenFiles = having("proc/2/fd");
const unreadableCommand = having("proc/70/cmdline/x");
const amdUser = (name: string, uid: number): HostChange => running(name, { uid, holds: "/dev/kfd" });
const renderer = (vendor: string): HostChange => ({
  ...running("python", { holds: "/dev/dri/renderD128" }),
  files: { "sys/class/drm/renderD128/device/vendor": vendor },
});
const siteMonitors = {
  files: {
    "etc/ringrift/maintenance.yaml":
      "{ rebootCommand: [reboot], monitoringProcesses: [amazon-cloudwatch-agent, /opt/agent] }",
  },
};
const monitor = (fields: object): HostChange =>
  running("amazon-cloudwat", { holds: "/dev/nvidia0", ...fields });

// A busy machine must not turn a read into a timeout.
beforeEach(
  () => void vi.spyOn(AbortSignal, "timeout").mockImplementation(() => new AbortController().signal),
);

it.each<[string, ...HostChange[]]>([
  ["no processes"],
  [
    "the slurmstepd that holds the systemd scope",
    running("slurmstepd", { command: "/usr/sbin/slurmstepd infinity" }),
  ],
  ["a job step that has exited", running("slurmstepd", { state: "Z" })],
  ["a monitoring tool that the driver does not list", gpuHolder],
  ["a GPU daemon of a system user", gpuJob, running("nv-hostengine", { uid: 999 })],
  [
    "a hung driver that only a daemon uses",
    hungDriver,
    running("nv-hostengine", { uid: 0, holds: "/dev/nvidia0" }),
  ],
  ["hidden processes and idle GPU memory", hiddenProcesses, secondGpu(gpu([], "127 MiB"))],
  ["hidden files and a complete process list", hiddenFiles, secondGpu(gpu([], "1 GiB"))],
  ["a missing GPU and a listed monitor", siteMonitors, monitor({ uid: 110 }), { gpus: [gpu()] }],
  ["a hung driver and a listed executable", siteMonitors, monitor({ executable: "/opt/agent" }), hungDriver],
  ["AMD's own monitoring daemon", amdUser("rdcd", 0)],
  ["a listed monitor of AMD GPUs", siteMonitors, amdUser("amazon-cloudwat", 0)],
  ["a user of integrated graphics", renderer("0x8086")],
  ["an unreadable node_exporter", running("node_exporter"), unreadableCommand],
  ["a server unit that is not enabled", having("usr/lib/systemd/system/ringrift-server.service")],
  ["an agent", running("node", { command: "ringrift agent" }), having("var/log/pods/ops_ringrift-agent-x_1")],
  ["a pager on a server's log", running("less", { command: "less ringrift-health-server.log" })],
])("finds a host idle and without a server with %s", async (_, ...changes) => {
  expect(await inspectHost(new GpuHost(...changes).options)).toEqual({
    occupied: null,
    hostsServer: false,
    scheduler: null,
    hasRebootCommand: true,
  });
});

it.each<[string, string, ...HostChange[]]>([
  ["a Slurm job without GPUs", "job 42", jobStep],
  ["an unreadable job step", "unknown whether", running("slurmstepd"), unreadableCommand],
  ["a ROCm process", "AMD GPU", amdUser("python", 0)],
  ["an open AMD render node", "AMD GPU", renderer("0x1002")],
  ["AMD GPUs and hidden processes", "unknown", having("sys/class/kfd/kfd"), hiddenProcesses],
  ["a hung driver and an unlisted monitor", "monitoringProcesses", monitor({ uid: 0 }), hungDriver],
  ["a user's process with a monitor's name", "Process 70", siteMonitors, monitor({}), hungDriver],
  ["a listed monitor that runs work", "Process 70", siteMonitors, gpuJob, monitor({ uid: 0 })],
  ["a GPU process", "Process 70", gpuJob],
  ["a GPU process in another PID namespace", "Process 70", secondGpu(gpu([70]))],
  ["a GPU process of root", "Process 70", gpuJob, running("python", { uid: 0 })],
  ["a user's process with a daemon's name", "Process 70", gpuJob, running("nv-hostengine")],
  [
    "a daemon's name and an unknown user",
    "Process 70",
    gpuJob,
    running("nv-hostengine"),
    having("proc/70/status"),
  ],
  ["an open GPU and a hung driver", "Process 70", gpuHolder, hungDriver],
  ["an open GPU and a missing GPU", "Process 70", gpuHolder, { gpus: [gpu()] }],
  [
    "an open GPU and a lost GPU",
    "Process 70",
    gpuHolder,
    secondGpu(`<fan_speed>GPU is lost</fan_speed>${gpu()}`),
  ],
  ["an open GPU and no process list", "Process 70", gpuHolder, secondGpu("<processes>N/A</processes>")],
  [
    "a deleted GPU device",
    "Process 70",
    hungDriver,
    running("python", { holds: "/dev/nvidia-uvm (deleted)" }),
  ],
  ["hidden processes and a hung driver", "unknown", hiddenProcesses, hungDriver],
  ["hidden files and a hung driver", "unknown", running("bash"), hiddenFiles, hungDriver],
  ["hidden processes and used GPU memory", "unknown", hiddenProcesses, secondGpu(gpu([], "128 MiB"))],
  ["hidden processes and unknown GPU memory", "unknown", hiddenProcesses, secondGpu(gpu([], "N/A"))],
])("finds a host occupied with %s", async (_, reason, ...changes) => {
  expect((await inspectHost(new GpuHost(...changes).options)).occupied).toContain(reason);
});

const onBus = (bus: number): HostChange => ({
  files: {
    [`sys/bus/pci/devices/0000:${bus}:00.0/vendor`]: "0x10de",
    [`sys/bus/pci/devices/0000:${bus}:00.0/class`]: "0x030200",
  },
});
it.each<[string, boolean, ...HostChange[]]>([
  ["no sign of a GPU", false, hungDriver],
  ["a loaded driver", true, hungDriver, having("proc/driver/nvidia/version")],
  ["a GPU on the bus", true, hungDriver, onBus(10)],
  ["a GPU that nvidia-smi omits", true, ...[10, 11, 12].map(onBus)],
])(
  "without an expected GPU count and with %s, suspects hidden jobs: %s",
  async (_, isOccupied, ...changes) => {
    const { occupied } = await inspectHost({
      ...new GpuHost(hiddenProcesses, ...changes).options,
      expectedGpus: null,
    });
    expect(occupied !== null).toBe(isOccupied);
  },
);

it("finds a host occupied if the GPU survey fails", async () => {
  const { options } = new GpuHost();
  vi.mocked(probeKit.createProgramRunner).mockReturnValue(() => Promise.reject(new Error("EMFILE")));
  expect((await inspectHost(options)).occupied).toContain("EMFILE");
});

it.each<[string, ...HostChange[]]>([
  ["the default data directory", having("var/lib/ringrift/health-server")],
  ["the agent's data directory", having("data/health-server")],
  ["an enabled unit", having("etc/systemd/system/multi-user.target.wants/ringrift-server.service")],
  ["a pod", having("var/log/pods/ops_ringrift-server-0_1"), having("var/log/pods/other")],
  ["its executable", running("ringrift-health", { command: "ringrift-health-server" })],
  ["its subcommand", running("MainThread", { command: "node ringrift.js server" })],
  ["a checkout", running("node", { command: "node apps/health-server/src/main.ts" })],
])("assumes a server from %s", async (_, ...changes) => {
  expect(await inspectHost({ ...new GpuHost(...changes).options, dataDir: "/data" })).toMatchObject({
    hostsServer: true,
  });
});

it.each([
  ["slurmd", "slurm"],
  ["kubelet", "kubernetes"],
  ["k3s-agent", "kubernetes"],
])("detects %s on a host without a reboot command", async (daemon, scheduler) => {
  const { options } = new GpuHost(running(daemon), having("etc/ringrift/maintenance.yaml"));
  expect(await inspectHost(options)).toMatchObject({ scheduler, hasRebootCommand: false });
});

it.each<[string, ...HostChange[]]>([
  ["data directory", having("data")],
  ["Node.js process", running("node"), unreadableCommand],
])("neither claims nor rules out a server with an unreadable %s", async (_, ...changes) => {
  const { hostsServer } = await inspectHost({ ...new GpuHost(...changes).options, dataDir: "/data" });
  expect(hostsServer).toBeNull();
});

it.each([
  [80_000, gpuHolder],
  [80_000, hiddenProcesses],
  [80_000, hiddenFiles],
  [10_000, {}],
])(
  "waits up to %i ms for nvidia-smi, depending on what /proc leaves open (%#)",
  async (timeoutMs, change) => {
    vi.mocked(AbortSignal.timeout).mockClear();
    await inspectHost(new GpuHost(change).options);
    expect(AbortSignal.timeout).toHaveBeenNthCalledWith(1, timeoutMs);
  },
);

it("does not trust the driver's list for a process that opened a GPU while nvidia-smi ran", async () => {
  const host = new GpuHost();
  host.onQuery = () => host.change(gpuHolder);
  expect((await inspectHost(host.options)).occupied).toContain("process 70");
});
