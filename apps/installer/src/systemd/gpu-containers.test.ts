import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { reloadRisk } from "./gpu-containers.ts";

const id = "0a".repeat(32);

interface Process {
  readonly cgroup?: string;
  readonly pidNamespace?: string;
  readonly device?: string;
}

/** A /proc with systemd as PID 1, followed by these processes. */
function procWith(...processes: readonly Process[]): string {
  const root = mkdtempSync(join(tmpdir(), "proc-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [index, each] of [{}, ...processes].entries()) {
    const { cgroup = "/init.scope", pidNamespace = "host", device = "nvidia3" }: Process = each;
    const at = (path: string): string => join(root, String(index + 1), path);
    for (const directory of ["ns", "root/dev"]) mkdirSync(at(directory), { recursive: true });
    symlinkSync(pidNamespace, at("ns/pid"));
    symlinkSync(cgroup, at("ns/mnt"));
    writeFileSync(at("cgroup"), `0::${cgroup}\n`);
    writeFileSync(at(`root/dev/${device}`), "");
  }
  return root;
}

it.each<Process>([
  { cgroup: `/system.slice/docker-${id}.scope` },
  { cgroup: `/docker/${id}` },
  { cgroup: `/machine.slice/libpod-${id}.scope/container` },
  { cgroup: `/kubepods.slice/kubepods-pod1.slice/crio-${id}.scope` },
  { cgroup: `/system.slice/containerd.service/kubepods-pod1.slice:cri-containerd:${id}` },
  { cgroup: "/any-runtime", pidNamespace: "own", device: "nvidiactl" },
])("finds a GPU container in $cgroup", (container) => {
  const root = procWith({ pidNamespace: "other", device: "null" }, container);
  expect(reloadRisk(root)).toBe("a container has GPU access (PID 3)");
});

it.each<Process>([
  { cgroup: "/system.slice/nvidia-persistenced.service" },
  { cgroup: "/system.slice/docker.service" },
  { cgroup: `/machine.slice/libpod-conmon-${id}.scope` },
  { cgroup: `/system.slice/docker-${id}.scope`, device: "null" },
])("allows a reload beside %j", (other) => {
  expect(reloadRisk(procWith(other))).toBeNull();
});

it("skips exited processes, but not the rest of their container", () => {
  const container = { pidNamespace: "own" };
  const root = procWith(container, container, container);
  for (const path of ["2/ns", "3/root"]) rmSync(join(root, path), { recursive: true });
  expect(reloadRisk(root)).toContain("PID 4");
});

it.each(["1/ns", "2/ns", "2/root"])("reports a risk when %s is unreadable", (path) => {
  const root = procWith({ pidNamespace: "own", device: "null" });
  rmSync(join(root, path), { recursive: true });
  symlinkSync(join(root, path), join(root, path));
  expect(reloadRisk(root)).toContain("could not be determined");
});
