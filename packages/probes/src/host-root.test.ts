import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { followLinks, hostTrees } from "@ringrift/probe-kit/internal";
import { mountsBelow } from "@ringrift/probes-host/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { createProbes } from "./registry.ts";

const nowSeconds = () => Date.now() / 1000;

/** A host below a folder, as a container sees it. */
function host(files: Readonly<Record<string, string>>, links: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(tmpdir(), "host root-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const place = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  for (const [path, text] of Object.entries(files)) writeFileSync(place(path), text);
  for (const [path, target] of Object.entries(links)) symlinkSync(target, place(path));
  const run = async (check: string) => {
    const probes = createProbes({ hostRoot: root, nvidiaSmi: "/nowhere", expectedGpus: null, nowSeconds });
    const probe = probes.find(({ name }) => name === check);
    if (probe === undefined) throw new Error(`there is no check ${check}`);
    const { report, faults } = await runProbe(probe, nowSeconds);
    for (const each of probes) each.close?.();
    return { report, faults: faults.map(({ summary }) => summary) };
  };
  return { root, run };
}

const line = (place: string, device = "vda1", options = "rw") =>
  `30 1 259:${device.length} / ${place} ${options},relatime shared:1 - ext4 /dev/${device} rw\n`;

describe("links of a host below another folder", () => {
  it("lead to where the host means, and never out of the folder", () => {
    const { root } = host(
      { "usr/lib/os-release": "", "data/log/pods/a": "" },
      {
        "etc/os-release": "/usr/lib/os-release",
        "etc/up": "../../../../../usr/lib/os-release",
        "var/log": "/data/log",
        "etc/loop": "loop",
      },
    );
    const follow = (path: string) => followLinks(root, join(root, path));
    expect(follow("etc/os-release")).toBe(join(root, "usr/lib/os-release"));
    expect(follow("etc/up")).toBe(join(root, "usr/lib/os-release"));
    expect(follow("var/log/pods")).toBe(join(root, "data/log/pods"));
    expect(follow("etc/none/at/all")).toBe(join(root, "etc/none/at/all"));
    expect(follow("etc/loop")).toBe(join(root, "etc/loop"));
    expect(hostTrees(root).podLogsRoot).toBe(join(root, "data/log/pods"));
  });

  it("are left to the system on the host itself", () => {
    expect(followLinks("/", "/etc/os-release")).toBe("/etc/os-release");
  });
});

describe("the processes that nvidia-smi names", () => {
  it("are looked for in the host's list where this process has the same number there", () => {
    const { root } = host({ "proc/stat": "" }, { "proc/self": String(process.pid) });
    expect(hostTrees(root)).toMatchObject({ ownPid: process.pid, smiProcRoot: join(root, "proc") });
  });

  it("are looked for in the container's own list where it has numbers of its own", () => {
    const { root } = host({ "proc/stat": "" }, { "proc/self": String(process.pid + 1) });
    expect(hostTrees(root)).toMatchObject({ ownPid: process.pid + 1, smiProcRoot: "/proc" });
  });

  it("are looked for in a copy of a host's files", () => {
    const { root } = host({ "proc/self/mountinfo": "" });
    expect(hostTrees(root)).toMatchObject({ ownPid: null, smiProcRoot: join(root, "proc") });
  });
});

describe("the mounts of a host below another folder", () => {
  it("are those of its first process, asked below the folder and named as on the host", async () => {
    const { run } = host({
      "proc/1/mountinfo": line("/", "vda1") + line("/scratch", "nvme0n1") + line("/gone", "sdb"),
      "proc/self/mountinfo": line("/container"),
      "scratch/file": "",
    });
    const { report } = await run("disks");
    expect(report.details.mounts).toMatchObject([
      { mountPoint: "/", room: expect.any(String) },
      { mountPoint: "/gone" },
      { mountPoint: "/scratch", room: expect.any(String) },
    ]);
    expect(report.reason).toContain("Failed to read free space on /gone");
  });

  it("are found among those of a container where the first process hides its own", () => {
    const container =
      line("/", "overlay") +
      line("/etc/hosts") +
      line("/host", "vda1", "ro") +
      line("/host/scratch", "nvme0n1");
    expect(mountsBelow("/host", container)).toBe(line("/", "vda1", "ro") + line("/scratch", "nvme0n1"));
    expect(mountsBelow("/host root", line("/host\\040root/scratch"))).toBe(line("/scratch"));
  });

  it("are the table itself where that was copied from the host", () => {
    const copied = line("/") + line("/scratch", "nvme0n1");
    expect(mountsBelow("/host", copied)).toBe(copied);
    expect(mountsBelow("/", copied)).toBe(copied);
  });
});

describe("the checks of a host below another folder", () => {
  it("read its units, its system, its network and its kernel log", async () => {
    const { run } = host(
      {
        "usr/lib/os-release": 'PRETTY_NAME="Host Linux 7"\n',
        "usr/lib/systemd/system/slurmd.service": "",
        "sys/fs/cgroup/cgroup.controllers": "cpu\n",
        "sys/fs/cgroup/system.slice/ssh.service/cgroup.events": "populated 1\n",
        "run/systemd/system/any": "",
        "proc/driver/nvidia/version": "",
        "proc/1/net/dev": "Inter-|\n face |\n  eno1: 1 1 0 0 0 0 0 0 1 1 0 0 0 0 0 0\n",
        "proc/net/dev": "Inter-|\n face |\n  eth0: 1 1 0 0 0 0 0 0 1 1 0 0 0 0 0 0\n",
        "sys/class/net/eno1/device/vendor": "",
        "sys/class/net/eth0/device/vendor": "",
        "dev/kmsg": "NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus.\n",
      },
      {
        "etc/os-release": "/usr/lib/os-release",
        "etc/systemd/system/multi-user.target.wants/slurmd.service": "/usr/lib/systemd/system/slurmd.service",
        "etc/systemd/system/multi-user.target.wants/docker.service": "/usr/lib/systemd/system/docker.service",
      },
    );
    expect((await run("machine")).report.details).toMatchObject({ distribution: "Host Linux 7" });
    expect((await run("services")).faults).toEqual(["slurmd.service is enabled but not running"]);
    expect((await run("network")).report.readings).toContainEqual(
      expect.objectContaining({ labels: { interface: "eno1", direction: "receive" } }),
    );
    expect((await run("xid")).faults).toEqual([expect.stringContaining("Xid 79")]);
  });

  it("ask a container runtime whose socket is an absolute link", async () => {
    const { root, run } = host({ "run/podman/any": "" }, { "run/docker.sock": "/run/podman/podman.sock" });
    const server = createServer((socket) => socket.end("HTTP/1.0 200 OK\r\n\r\nOK"));
    await new Promise<void>((resolve) => server.listen(join(root, "run/podman/podman.sock"), resolve));
    onTestFinished(() => void server.close());
    expect((await run("container-runtime")).report.reason).toBe("docker is responding");
  });
});
