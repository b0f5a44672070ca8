import { mkdirSync } from "node:fs";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { judgeRuntimes } from "./container-runtime.ts";
import { type WatchedHost, watchedHost } from "./host-files.test.kit.ts";

function systemdHost(): WatchedHost {
  const host = watchedHost();
  host.write({
    "run/systemd/system/any": "",
    "sys/fs/cgroup/cgroup.controllers": "",
    "sys/fs/cgroup/system.slice/cgroup.procs": "",
    "proc/1/comm": "systemd",
    "proc/2/comm": "kthreadd",
  });
  return host;
}

function enable(host: WatchedHost, name: string, isPopulated: boolean, folder = "etc"): void {
  host.write({ [`${folder}/systemd/system/multi-user.target.wants/${name}.service`]: "" });
  if (isPopulated)
    host.write({ [`sys/fs/cgroup/system.slice/${name}.service/cgroup.events`]: "populated 1" });
}

const dead = (name: string): string[] => [`warning: ${name}.service is enabled but not running`];

describe("a unit", () => {
  it.each(["k3s", "rke2-agent", "k0sworker", "snap.microk8s.daemon-kubelite", "crio"])(
    "is dead though its containers live on in its control group: %s",
    async (name) => {
      const host = systemdHost();
      enable(host, name, true);
      for (const unit of ["systemd-journald", name])
        host.link(`run/systemd/units/invocation:${unit}.service`, "0a");
      expect((await host.start().run("services")).report.state).toBe("healthy");
      host.remove(`run/systemd/units/invocation:${name}.service`);
      expect(await host.start().find("services")).toEqual(dead(name));
    },
  );

  it("for the memory of a rack counts only with its list of nodes", async () => {
    const host = systemdHost();
    enable(host, "nvidia-imex", false);
    expect(await host.start().find("services")).toEqual([]);
    host.write({ "etc/nvidia-imex/nodes_config.cfg": "192.0.2.1" });
    expect(await host.start().find("services")).toEqual(dead("nvidia-imex"));
  });

  it("counts where the system itself enables it, unless somebody has masked it", async () => {
    const host = systemdHost();
    enable(host, "kubelet", false, "usr/lib");
    expect(await host.start().find("services")).toEqual(dead("kubelet"));
    host.link("etc/systemd/system/kubelet.service", "/dev/null");
    expect(await host.start().find("services")).toEqual([]);
  });

  it("that a cluster manager starts is missed until that is accepted, but not one that was disabled", async () => {
    const host = systemdHost();
    const active = "run/systemd/units/invocation:slurmd.service";
    host.link("run/systemd/units/invocation:systemd-journald.service", "0a");
    const agent = host.start();
    expect(await agent.find("services")).toEqual([]);
    host.link(active, "0b");
    expect((await agent.run("services")).report.state).toBe("healthy");
    host.remove(active);
    expect(await agent.find("services")).toEqual(["warning: slurmd.service is no longer running"]);
    host.write({ "proc/uptime": "20.00 1.00" });
    expect(await host.start().find("services")).toEqual(["info: slurmd.service has not started yet"]);
    await agent.parts.accept();
    expect(await host.start().find("services")).toEqual([]);
    host.link(active, "0c");
    await agent.find("services");
    enable(host, "slurmd", true);
    await agent.find("services");
    for (const path of [active, "etc/systemd"]) host.remove(path);
    expect(await agent.find("services")).toEqual([]);
  });

  it("is the kubelet's control group on Talos", async () => {
    const host = watchedHost();
    const group = "sys/fs/cgroup/podruntime";
    host.write({
      [`${group}/runtime/cgroup.events`]: "populated 1",
      [`${group}/kubelet/cgroup.events`]: "populated 1",
    });
    expect((await host.start().run("services")).report.state).toBe("healthy");
    host.write({ [`${group}/kubelet/cgroup.events`]: "populated 0" });
    expect(await host.start().find("services")).toEqual(["warning: kubelet is not running"]);
    host.write({ "proc/uptime": "20.00 1.00" });
    expect(await host.start().find("services")).toEqual(["info: kubelet has not started yet"]);
  });

  it("of NVIDIA need not run on a host without their GPUs", async () => {
    const host = systemdHost();
    enable(host, "nvidia-dcgm", false);
    expect(await host.start().find("services")).toEqual(dead("nvidia-dcgm"));
    host.card("0000:00:00.0", "060000 8086:09a2");
    expect(await host.start().find("services")).toEqual([
      "info: nvidia-dcgm.service is enabled, but the node has no NVIDIA GPU",
    ]);
  });
});

describe("the fabric manager", () => {
  const needed = ["warning: Fabric Manager is not running but is required for NVSwitch"];
  const withSwitch = (driver = "nvidia-nvswitch"): WatchedHost => {
    const host = systemdHost();
    host.card("0000:05:00.0", "068000 10de:22a3", driver);
    return host;
  };

  it.each([
    ["an A40", "2235", ["info: nvidia-fabricmanager.service is enabled, but the node has no NVSwitch"]],
    ["a GB200", "2941", ["info: nvidia-fabricmanager.service is enabled, but the node has no NVSwitch"]],
    ["a B200", "2901", dead("nvidia-fabricmanager")],
  ])("that has ended is judged by the GPUs where the bus has no NVSwitch: %s", async (_, device, faults) => {
    const host = systemdHost();
    host.card("0000:01:00.0", `030200 10de:${device}`, "nvidia");
    enable(host, "nvidia-fabricmanager", false);
    expect(await host.start().find("services")).toEqual(faults);
  });

  it("is needed by a B200 with the bridge to its switches, also where it is not installed", async () => {
    const host = systemdHost();
    host.card("0000:01:00.0", "030200 10de:2901", "nvidia");
    expect(await host.start().find("services")).toEqual([]);
    for (const port of [0, 1, 2, 3]) host.card(`0000:05:00.${port}`, "020700 15b3:1021", "mlx5_core");
    expect(await host.start().find("services")).toEqual(needed);
  });

  it("may run in a container, and is missed when it ends there", async () => {
    const host = withSwitch();
    enable(host, "nvidia-fabricmanager", false);
    host.write({ "proc/812/comm": "nv-fabricmanage" });
    const agent = host.start();
    expect(await agent.find("services")).toEqual([]);
    host.remove("proc/812");
    expect(await agent.find("services")).toEqual(needed);
    host.write({ "proc/990/comm": "nv-fabricmanage" });
    host.clock.now += 15;
    expect(await agent.find("services")).toEqual([]);
  });

  it("is searched seldom once it has been away for long", async () => {
    const host = withSwitch();
    const agent = host.start();
    await agent.find("services");
    host.clock.now += 120;
    await agent.find("services");
    host.write({ "proc/990/comm": "nv-fabricmanage" });
    host.clock.now += 119;
    expect(await agent.find("services")).toEqual(needed);
    host.clock.now += 1;
    expect(await agent.find("services")).toEqual([]);
  });

  it("is not needed for switches of a virtual machine, while the host boots, or once that is accepted", async () => {
    expect(await withSwitch("vfio-pci").start().find("services")).toEqual([]);
    const booting = withSwitch();
    booting.write({ "proc/uptime": "60.00 1.00" });
    expect(await booting.start().run("services")).toMatchObject({
      isPending: true,
      faults: [{ severity: "info" }],
    });
    const host = withSwitch();
    const agent = host.start();
    expect(await agent.find("services")).toEqual(needed);
    await agent.parts.accept();
    expect(await host.start().find("services")).toEqual([]);
  });

  it.each([700, 1])("is unknown where the agent sees only itself, as process %i", async (pid) => {
    const host = withSwitch();
    for (const path of ["proc/1", "proc/2"]) host.remove(path);
    host.write({ [`proc/${pid}/comm`]: "node" });
    expect((await host.start().run("services")).report.state).toBe("unknown");
  });
});

describe("the containerd of a distribution", () => {
  it.each([
    ["k3s-containerd", "run/k3s/containerd/containerd.sock"],
    ["k0s-containerd", "run/k0s/containerd.sock"],
    ["microk8s-containerd", "var/snap/microk8s/common/run/containerd.sock"],
  ])("is asked at its own socket: %s", async (name, socket) => {
    const host = watchedHost();
    const path = join(host.root, socket);
    mkdirSync(dirname(path), { recursive: true });
    const server = createServer((client) => client.on("error", () => {}).end("\0\0\0\u0004\0\0\0\0\0"));
    await new Promise<void>((resolve) => server.listen(path, resolve));
    onTestFinished(() => void server.close());
    expect((await host.start().run("container-runtime")).report.reason).toBe(`${name} is responding`);
    host.remove(socket);
    host.write({ [socket]: "" });
    expect(await host.start().find("container-runtime")).toEqual([
      `${name.startsWith("micro") ? "warning" : "critical"}: ${name} is not running: connection refused on its socket`,
    ]);
  });

  it("may be left over where another runtime answers", () => {
    const { faults } = judgeRuntimes([
      { runtime: "docker", answer: "alive" },
      { runtime: "k3s-containerd", answer: "refused" },
      { runtime: "k0s-containerd", answer: "silent" },
    ]);
    expect(faults.map(({ severity }) => severity)).toEqual(["warning", "critical"]);
  });

  it("is one runtime, also where a link leads to it from the usual place", async () => {
    const host = watchedHost();
    host.write({ "run/k3s/containerd/containerd.sock": "" });
    host.link("run/containerd/containerd.sock", "/run/k3s/containerd/containerd.sock");
    expect(await host.start().find("container-runtime")).toHaveLength(1);
  });
});
