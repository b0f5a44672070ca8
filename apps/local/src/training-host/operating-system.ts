import type { FileTree } from "./file-tree.ts";
import { drives } from "./hardware.ts";

const services: readonly string[] = [
  "containerd",
  "docker",
  "kubelet",
  "munge",
  "nvidia-dcgm",
  "nvidia-fabricmanager",
  "nvidia-persistenced",
  "slurmd",
  "ssh",
];
/** Bits for foreign modules, as a GPU driver is one. */
const taintOfDriver = 12_289;
const machineCheck = 1 << 4;
const systemMounts = ["/", "/boot", "/boot/efi", "/var", "/var/log", "/var/lib/containerd", "/home", "/opt"];
const dataMounts = [
  ...drives.map((_, index) => `/scratch/nvme${index}`),
  ...Array.from({ length: 10 }, (_, index) => `/data/shard-${index}`),
];
const networkMounts = ["/lustre/fsw", "/nfs/home", "/nfs/datasets", "/nfs/checkpoints"];
const containers = 100;

/** Distribution, units, mounts and what the kernel says of itself. */
export function writeSystem(tree: FileTree): void {
  tree.folder("run/systemd/system");
  tree.write({
    "run/systemd/timesync/synchronized": "",
    "usr/lib/os-release": 'PRETTY_NAME="Ubuntu 24.04.1 LTS"\nID=ubuntu',
    "etc/passwd": "root:x:0:0::/root:/bin/bash\nada:x:1000:1000::/home/ada:/bin/bash",
    "dev/kmsg": "",
    "proc/loadavg": "171.30 168.22 166.90 172/9120 1234567",
    "proc/vmstat": "pswpin 0\npswpout 0",
    "proc/sys/fs/file-nr": "210000 0 9223372036854775807",
    "proc/sys/kernel/osrelease": "6.8.0-45-generic",
    "proc/sys/kernel/pid_max": 4_194_304,
    "proc/sys/kernel/random/boot_id": "00000000-0000-4000-8000-000000000001",
    "proc/sys/net/netfilter/nf_conntrack_count": 21_000,
    "proc/sys/net/netfilter/nf_conntrack_max": 2_621_440,
    "proc/1/mountinfo": mountTable(),
    "sys/devices/system/clocksource/clocksource0/current_clocksource": "tsc",
    ...Object.fromEntries(systemMounts.map((_, index) => [`sys/fs/ext4/disk${index}/errors_count`, 0])),
    "sys/fs/cgroup/cgroup.controllers": "cpu memory",
  });
  // Absolute, as on many hosts.
  tree.link("etc/os-release", "/usr/lib/os-release");
  for (const resource of ["cpu", "memory", "io"])
    tree.write({
      [`proc/pressure/${resource}`]: ["some avg10=1.00 avg60=1.00", "full avg10=0.00 avg60=0.00"]
        .map((line) => `${line} avg300=1.00 total=99999`)
        .join("\n"),
    });
  for (const name of services) {
    tree.write({ [`usr/lib/systemd/system/${name}.service`]: "" });
    tree.link(
      `etc/systemd/system/multi-user.target.wants/${name}.service`,
      `/usr/lib/systemd/system/${name}.service`,
    );
  }
  setServices(tree, services, true);
  setMachineCheck(tree, false);
  for (const place of [...systemMounts, ...dataMounts, ...networkMounts]) tree.folder(place.slice(1) || ".");
}

export function setServices(tree: FileTree, names: readonly string[], areRunning: boolean): void {
  for (const name of names) {
    const group = `sys/fs/cgroup/system.slice/${name}.service`;
    // systemd removes the group of a unit that has ended.
    if (areRunning) tree.write({ [`${group}/cgroup.events`]: "populated 1\nfrozen 0" });
    else tree.remove(group);
  }
}

/** Whether the hardware has reported an error since boot. */
export function setMachineCheck(tree: FileTree, isReported: boolean): void {
  tree.replace({ "proc/sys/kernel/tainted": taintOfDriver + (isReported ? machineCheck : 0) });
}

function mountTable(): string {
  const local = [...systemMounts, ...dataMounts].map((place, index) => {
    const fileSystem = systemMounts.includes(place) ? "ext4" : "xfs";
    const device = place.startsWith("/scratch/") ? `${place.slice("/scratch/".length)}n1` : `disk${index}`;
    return `${30 + index} 1 259:${index} / ${place} rw,relatime shared:${index} - ${fileSystem} /dev/${device} rw`;
  });
  const remote = networkMounts.map((place, index) => {
    const fileSystem = place.startsWith("/lustre") ? "lustre" : "nfs4";
    return `${80 + index} 1 0:${60 + index} / ${place} rw - ${fileSystem} filer:/volume${index} rw`;
  });
  const ofContainers = Array.from({ length: containers }, (_, index) => {
    const id = index.toString(16).padStart(64, "0");
    return `${200 + index} 1 0:${200 + index} / /run/containerd/io.containerd.runtime.v2.task/k8s.io/${id}/rootfs rw,relatime - overlay overlay rw`;
  });
  return [...local, ...remote, ...ofContainers].join("\n");
}
