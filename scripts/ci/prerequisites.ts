import { spawnSync } from "node:child_process";
import { existsSync, globSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/** Something that a suite needs on the machine. */
interface Prerequisite {
  /** By default, the prerequisite's name is looked up on PATH. */
  readonly isPresent?: () => boolean;
  readonly debian?: string;
  /** Arguments of `micromamba create`, for what Debian does not package. */
  readonly conda?: readonly string[];
  /** Arguments of `unpack-debian.sh`, for programs of another Debian release. */
  readonly unpack?: readonly string[];
  /** What to do about one that cannot be installed. */
  readonly advice?: string;
}

const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "ringrift-programs");
const hasFile = (glob: string) => (): boolean => globSync(glob).length > 0;

function fromConda(directory: string, program: string, ...packages: readonly string[]): Prerequisite {
  return {
    isPresent: () => existsSync(join(cache, directory, "bin", program)),
    conda: ["--root-prefix", join(cache, "conda"), "--prefix", join(cache, directory), ...packages],
  };
}

function fromDebian(
  directory: string,
  program: string,
  release: string,
  ...packages: readonly string[]
): Prerequisite {
  return {
    isPresent: () => existsSync(join(cache, directory, "bin", program)),
    unpack: [join(cache, directory), release, ...packages],
  };
}

const table = {
  root: { isPresent: (): boolean => process.getuid?.() === 0 },
  "cgroup v1": {
    isPresent: hasFile("/sys/fs/cgroup/freezer/tasks"),
    advice: "boot with systemd.unified_cgroup_hierarchy=0",
  },
  "x86-64": { isPresent: (): boolean => process.arch === "x64", advice: "use an x86-64 machine" },
  "/dev/net/tun": { isPresent: hasFile("/dev/net/tun"), advice: "load the tun kernel module" },
  Kubernetes: fromConda(
    "kubernetes",
    "helm",
    "--no-deps",
    "kubernetes-server=1.34",
    "kubernetes-node=1.34",
    "kubernetes-client=1.34",
    "coredns",
    "kubernetes-helm=4",
  ),
  "Python 3.8": fromConda("python3.8", "python3", "python=3.8"),
  "Python 3.14": fromConda("python3.14", "python3", "python=3.14"),
  // Debian 12 and conda-forge only have etcd 3.4.
  "etcd 3.5": fromDebian("etcd3.5", "etcd", "trixie", "etcd-server", "etcd-client"),
  "Slurm 24.11": fromDebian("slurm24.11", "srun", "trixie", "slurmctld", "slurmd", "slurm-client"),
  "slurmdbd 24.11": fromDebian("slurmdbd24.11", "slurmdbd", "trixie", "slurmdbd"),
  PyTorch: { isPresent: hasFile("/usr/lib/python3/dist-packages/torch"), debian: "python3-torch" },
  "PyTorch 2": fromConda("pytorch2", "torchrun", "pytorch-cpu>=2", "py-spy", "numpy"),
  "NCCL 2.32": fromConda("nccl2.32", "../lib/libnccl.so.2", "nccl=2.32.3.1"),
  "NCCL 2.27": fromConda("nccl2.27", "../lib/libnccl.so.2", "nccl=2.27.3"),
  "training frameworks": fromConda(
    "frameworks",
    "accelerate",
    "pytorch-cpu>=2",
    "transformers",
    "accelerate",
    "lightning",
  ),
  "CNI plugins": { isPresent: hasFile("/usr/lib/cni/bridge"), debian: "containernetworking-plugins" },
  libfaketime: { isPresent: hasFile("/usr/lib/*/faketime/libfaketime.so.1"), debian: "libfaketime" },
  "libstdc++ for arm64": {
    isPresent: hasFile("/usr/aarch64-linux-gnu/lib/libstdc++.so.6"),
    debian: "libstdc++6-arm64-cross",
  },
  "Soft-RoCE provider": { isPresent: hasFile("/etc/libibverbs.d/rxe.driver"), debian: "ibverbs-providers" },
  "ansible-playbook": { debian: "ansible-core" },
  buildah: { debian: "buildah" },
  busybox: { debian: "busybox-static" },
  chromium: { debian: "chromium" },
  chronyd: { debian: "chrony" },
  containerd: { debian: "containerd" },
  cpio: { debian: "cpio" },
  curl: { debian: "curl" },
  debootstrap: { debian: "debootstrap" },
  etcd: { debian: "etcd-server" },
  etcdctl: { debian: "etcd-client" },
  fish: { debian: "fish" },
  gdb: { debian: "gdb" },
  ib_write_bw: { debian: "perftest" },
  ip: { debian: "iproute2" },
  ipmi_sim: { debian: "openipmi" },
  ipmitool: { debian: "ipmitool" },
  iptables: { debian: "iptables" },
  journalctl: { debian: "systemd" },
  lintian: { debian: "lintian" },
  mariadbd: { debian: "mariadb-server" },
  mke2fs: { debian: "e2fsprogs" },
  munged: { debian: "munge" },
  nft: { debian: "nftables" },
  nginx: { debian: "nginx" },
  nm: { debian: "binutils" },
  openssl: { debian: "openssl" },
  patchelf: { debian: "patchelf" },
  pip: {
    isPresent: (): boolean => spawnSync("python3", ["-m", "pip", "--version"]).status === 0,
    debian: "python3-pip",
  },
  podman: { debian: "podman" },
  prometheus: { debian: "prometheus" },
  "prometheus-alertmanager": { debian: "prometheus-alertmanager" },
  promtool: { debian: "prometheus" },
  ps: { debian: "procps" },
  python3: { debian: "python3" },
  "qemu-aarch64-static": { debian: "qemu-user-static" },
  "qemu-system-x86_64": { debian: "qemu-system-x86" },
  runc: { debian: "runc" },
  setfacl: { debian: "acl" },
  shellcheck: { debian: "shellcheck" },
  slurmctld: { debian: "slurmctld" },
  slurmd: { debian: "slurmd" },
  slurmdbd: { debian: "slurmdbd" },
  srun: { debian: "slurm-client" },
  ssh: { debian: "openssh-client" },
  "systemd-nspawn": { debian: "systemd-container" },
  tcpdump: { debian: "tcpdump" },
  zsh: { debian: "zsh" },
};
export type PrerequisiteName = keyof typeof table;
const prerequisites: Readonly<Record<string, Prerequisite>> = table;

/** Whether this machine has a prerequisite, or any other program. */
export function isPresent(name: string): boolean {
  return (
    prerequisites[name]?.isPresent?.() ?? spawnSync("/bin/sh", ["-c", 'command -v "$0"', name]).status === 0
  );
}

export interface Installation {
  readonly commands: readonly (readonly string[])[];
  /** The missing prerequisites that cannot be installed here, each with what to do. */
  readonly obstacles: ReadonlyMap<PrerequisiteName, string>;
}

/** How to get these prerequisites on a machine that `has` some of them. */
export function planInstallation(
  needs: readonly PrerequisiteName[],
  has: (name: string) => boolean,
): Installation {
  const obstacles = new Map<PrerequisiteName, string>();
  const packages = new Set<string>();
  const commands: string[][] = [];
  for (const name of new Set(needs)) {
    if (has(name)) continue;
    const { debian, conda, unpack, advice }: Prerequisite = table[name];
    if (advice !== undefined) obstacles.set(name, advice);
    if (conda !== undefined) {
      if (has("micromamba"))
        commands.push([
          "micromamba",
          "create",
          "--yes",
          "--quiet",
          "--override-channels",
          "--channel=conda-forge",
          ...conda,
        ]);
      else obstacles.set(name, "install micromamba, which downloads it from conda-forge");
    }
    if (unpack !== undefined) {
      if (has("apt-get")) commands.push(["bash", "scripts/ci/unpack-debian.sh", ...unpack]);
      else obstacles.set(name, `put its programs in ${unpack[0]}/bin`);
    }
    if (debian === undefined) continue;
    if (!has("apt-get")) obstacles.set(name, `install your distribution's equivalent of Debian's ${debian}`);
    else if (has("root")) packages.add(debian);
    else obstacles.set(name, `sudo bash scripts/install-programs.sh ${debian}`);
  }
  if (packages.size > 0) commands.push(["bash", "scripts/install-programs.sh", ...packages]);
  return { commands, obstacles };
}
