import { runProbe } from "@ringrift/probe-kit";
import { probeOf } from "@ringrift/probe-kit/internal";
import { describe, expect, it } from "vitest";
import { disksCheck } from "./disks.ts";
import { told, watchedHost } from "./host-files.test.kit.ts";

/** The faults of a host whose file systems are all full. Each mount is `PATH TYPE`, and all are of one device. */
async function whenFull(
  mounts: readonly string[],
  totalBytes = 1024 ** 3,
  availableBytes = 0,
): Promise<string[]> {
  const host = watchedHost();
  const lines = mounts.map((mount) => `20 1 8:1 / ${mount.replace(" ", " rw - ")} any rw`);
  host.write({ "proc/self/mountinfo": lines.join("\n") });
  const space = { totalBytes, availableBytes, inodes: null };
  const probe = probeOf(disksCheck, {
    procRoot: host.procRoot,
    hostRoot: "/",
    nowSeconds: () => 0,
    readSpace: async () => space,
  });
  return told((await runProbe(probe, () => 0)).faults).map((text) => text.split(":")[0] ?? "");
}

const ofPod = "/var/lib/kubelet/pods/0a1b/volumes/kubernetes.io~csi/pvc-1/mount ext4";

describe("a file system that is full", () => {
  it.each([
    ["/dev/shm tmpfs", ["warning"]],
    ["/run tmpfs", ["critical"]],
    ["/tmp tmpfs", ["warning"]],
    ["/ tmpfs", ["critical"]],
    ["/boot ext4", ["warning"]],
    ["/bootstrap ext4", ["critical"]],
    ["/var/lib/kubelet ext4", ["critical"]],
    ["/var/lib/docker/volumes xfs", ["critical"]],
    [ofPod, ["info"]],
    ["/var/lib/k0s/kubelet/plugins/kubernetes.io/csi/driver.longhorn.io/0a/globalmount ext4", ["info"]],
    ["/run/user/1000 tmpfs", []],
    ["/run/containerd/io.containerd.grpc.v1.cri/sandboxes/0a/shm tmpfs", []],
    ["/snap/core/1 squashfs", []],
  ])("is as urgent as its use: %s", async (mount, severities) => {
    expect(await whenFull([mount])).toEqual(severities);
  });

  it("is the host's where a pod only borrows it", async () => {
    expect(await whenFull([ofPod, "/mnt/disks/ssd0 ext4"])).toEqual(["critical"]);
  });

  it("stops no job where /run has a little room", async () => {
    expect(await whenFull(["/run tmpfs"], 100 * 1024 ** 3, 100 * 1024 ** 2)).toEqual(["warning"]);
  });

  it("is none where it lies in memory and has no limit", async () => {
    expect(await whenFull(["/dev/shm tmpfs"], 0)).toEqual([]);
  });
});

it.each([
  ["/dev/nvme1n1", "warning"],
  ["/dev/rbd0", "info"],
])("a pod's volume that fails on %s has severity %s", async (device, severity) => {
  const host = watchedHost();
  host.write({ "proc/self/mountinfo": `20 1 8:1 / ${ofPod.replace(" ", " rw - ")} ${device} ro` });
  expect((await host.start().run("disks")).faults).toMatchObject([
    { kind: "filesystem_read_only", severity },
  ]);
});
