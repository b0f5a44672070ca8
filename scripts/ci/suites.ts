import type { PrerequisiteName } from "./prerequisites.ts";

/** A set of test files. Each suite is a Vitest project of the same name. */
export interface Suite {
  readonly name: string;
  /** The first command that runs it: `pnpm test`, `.ci/run`, `.ci/run --full` or `.ci/run NAME`. */
  readonly tier: "test" | "ci" | "full" | "named";
  /** Globs, relative to the repository root. */
  readonly include: readonly string[];
  readonly exclude?: readonly string[];
  readonly needs: readonly PrerequisiteName[];
  /** The script that builds the artifacts under test. */
  readonly pack?: "pack:release" | "pack:all";
  /** The suite skips its tests when this environment variable is unset or empty. */
  readonly skippedWithout?: string;
  /** No other test runs at the same time. */
  readonly isExclusive?: boolean;
}

/** These tests boot hosts and build images. */
export const fullTierWorkers = 3;

const sources = "{apps,bench,packages,release,scripts}/**";
const testsIn =
  (directory: string) =>
  (names: string): string[] =>
    names.split(/\s+/).map((name) => `e2e/${directory}/${name}.test.ts`);
const system = testsIn("system");
const platform = testsIn("platform");
const soak = testsIn("soak");
const orphans = "packages/probe-kit/src/earlier-runs.test.ts";
const longSimulations = ["search/search", "detection"].map(
  (name) => `packages/consensus/sim/${name}.integration.test.ts`,
);
const departures = "apps/health-server/src/departures/node-departures.integration.test.ts";
const conformance = ["probes", "diagnosis", "maintenance"].map(
  (name) => `packages/${name}/src/conformance.test.ts`,
);

export const suites: readonly Suite[] = [
  {
    name: "unit",
    tier: "test",
    include: [`${sources}/*.test.{ts,tsx}`],
    exclude: ["**/*.integration.test.ts", orphans, ...conformance],
    needs: [],
  },
  { name: "smoke", tier: "test", include: system("smoke"), needs: [] },
  {
    name: "integration",
    tier: "ci",
    include: [`${sources}/*.integration.test.ts`, "e2e/integration/*.test.ts"],
    exclude: [...longSimulations, departures],
    needs: ["python3", "ps", "openssl", "setfacl"],
  },
  // Any agent that starts kills the check processes of dead agents, and this test needs one to survive.
  { name: "orphans", tier: "ci", include: [orphans], needs: [], isExclusive: true },
  { name: "conformance", tier: "ci", include: conformance, needs: [], skippedWithout: "CONFORMANCE_DATA" },
  {
    name: "cluster",
    tier: "ci",
    include: system("cluster faults contract-builtin mesh-lost-node returning-server"),
    needs: [],
  },
  { name: "guarantees", tier: "ci", include: ["e2e/simulation/*.test.ts"], needs: [] },
  { name: "upgrade", tier: "ci", include: system("upgrade"), needs: [] },
  { name: "notifications", tier: "ci", include: system("messages"), needs: ["prometheus-alertmanager"] },
  { name: "prometheus", tier: "ci", include: system("prometheus"), needs: ["prometheus", "promtool"] },
  { name: "dashboard", tier: "ci", include: system("home-page"), needs: ["chromium"] },
  { name: "tokens", tier: "ci", include: system("security-tokens"), needs: ["etcd", "etcdctl"] },
  { name: "sso", tier: "ci", include: system("security-sso"), needs: ["nginx", "chromium", "openssl"] },
  { name: "package", tier: "ci", include: system("installed-package"), needs: [], pack: "pack:release" },
  { name: "released-data", tier: "ci", include: system("released-data job-secrets"), needs: ["python3"] },
  { name: "stored-data", tier: "ci", include: system("stored-data"), needs: ["etcd"] },
  {
    name: "slurm-repair",
    tier: "ci",
    include: system("slurm-repair"),
    needs: ["root", "munged", "slurmctld", "slurmd", "srun"],
  },
  {
    name: "slurm-contract",
    tier: "ci",
    include: system("slurm-contract"),
    needs: ["root", "munged", "slurmctld", "slurmd", "srun", "patchelf", "Slurm 24.11"],
  },
  { name: "examples", tier: "full", include: platform("examples"), needs: [] },
  {
    name: "dashboard-pages",
    tier: "full",
    include: platform(
      "page home-page-layouts alerts-page job-page search-page usage-page validation-page manual-page manual-addresses demo",
    ),
    needs: ["chromium", "nginx", "prometheus"],
  },
  {
    name: "failures",
    tier: "full",
    include: platform(`clock-jumps data-directory events-apart full-disks full-log history-disk mishaps
      pulled-cable retiring rolling-restart storage-handover`),
    needs: ["root", "libfaketime", "ip", "curl", "etcd"],
  },
  { name: "first-minute", tier: "full", include: platform("first-minute"), needs: [] },
  {
    name: "rollback",
    tier: "full",
    include: platform("job-history released-history released-servers usage-servers"),
    needs: ["python3"],
  },
  { name: "etcd", tier: "full", include: platform("contract-etcd"), needs: ["etcd", "etcdctl"] },
  {
    name: "backends",
    tier: "full",
    include: [
      ...platform("contract-etcd-3.5 agreed agreed-etcd agreed-mesh alert-changes outdated-server"),
      "e2e/*/etcd-*.test.ts",
    ],
    needs: ["etcd", "etcdctl", "etcd 3.5", "openssl"],
  },
  {
    name: "migration",
    tier: "full",
    include: [...platform("migration migration-obstacles migration-released"), ...soak("migration-*")],
    needs: ["etcd", "etcdctl"],
  },
  {
    name: "security",
    tier: "full",
    include: platform("security-*"),
    needs: ["nginx", "chromium", "etcd", "etcdctl", "openssl"],
  },
  { name: "forgetting", tier: "full", include: platform("forgetting"), needs: ["etcd"] },
  { name: "churn", tier: "full", include: [...soak("node-churn"), departures], needs: [], isExclusive: true },
  // Three servers and 3,000 agents need both cores.
  { name: "mass-failure", tier: "full", include: platform("bad-nodes"), needs: [], isExclusive: true },
  {
    name: "hosts",
    tier: "full",
    include: platform(`agent-in-a-container agent-on-a-sick-host bad-nvidia-smi daemon-logs doctor
      host-services kernel-log network-mounts no-account odd-hosts validation-load`),
    needs: ["root", "journalctl", "chronyd", "containerd", "python3", "ps", "openssl"],
  },
  { name: "bmc", tier: "full", include: platform("bmc"), needs: ["ipmitool", "ipmi_sim"] },
  // Any agent that starts meanwhile would report the unkillable nvidia-smi of this test.
  {
    name: "hung-driver",
    tier: "full",
    include: platform("hung-program"),
    needs: ["root", "cgroup v1"],
    isExclusive: true,
  },
  {
    name: "install",
    tier: "full",
    include: platform(
      "install install-* safe-install takeover server-list archives systemd-units deploy completion package-join",
    ),
    needs: [
      "root",
      "ip",
      "curl",
      "systemd-nspawn",
      "debootstrap",
      "containerd",
      "runc",
      "etcd",
      "etcdctl",
      "openssl",
      "ansible-playbook",
      "ssh",
      "tcpdump",
      "lintian",
      "pip",
      "shellcheck",
      "qemu-aarch64-static",
      "libstdc++ for arm64",
      "promtool",
      "prometheus-alertmanager",
      "zsh",
      "fish",
    ],
    pack: "pack:all",
  },
  {
    name: "slurm",
    tier: "full",
    include: platform(
      "recovery repair repair-takeover manual-repair inspection-hold slurm-site slurm-departures drain-page whose-work local-validation-slurm usage-slurm",
    ),
    needs: [
      "root",
      "munged",
      "slurmctld",
      "slurmd",
      "slurmdbd",
      "srun",
      "mariadbd",
      "chromium",
      "runc",
      "python3",
      "ps",
    ],
  },
  {
    name: "kubernetes",
    tier: "full",
    include: platform(
      "kubernetes kubernetes-alerts kubernetes-client kubernetes-contract kubernetes-departures kubernetes-repair chart* node-conditions usage-kubernetes",
    ),
    needs: ["Kubernetes", "etcd", "openssl"],
  },
  {
    name: "kubernetes-jobs",
    tier: "full",
    include: platform("kubernetes-jobs"),
    needs: ["root", "munged", "slurmctld", "slurmd", "srun", "Kubernetes", "etcd", "openssl"],
  },
  {
    name: "topology",
    tier: "full",
    include: platform("topology-*"),
    needs: [
      "root",
      "munged",
      "slurmctld",
      "slurmd",
      "patchelf",
      "Slurm 24.11",
      "Kubernetes",
      "etcd",
      "openssl",
    ],
  },
  { name: "fault-history", tier: "full", include: platform("fault-history"), needs: [] },
  {
    name: "pods",
    tier: "full",
    include: platform("pods pods-*"),
    needs: [
      "root",
      "cgroup v1",
      "Kubernetes",
      "etcd",
      "etcdctl",
      "openssl",
      "ip",
      "iptables",
      "curl",
      "containerd",
      "runc",
      "CNI plugins",
      "podman",
      "buildah",
      "busybox",
      "debootstrap",
      "PyTorch",
    ],
    pack: "pack:all",
  },
  {
    name: "training",
    tier: "full",
    include: platform("training stuck-or-at-work watched-loaders python-versions stacks hangs-together"),
    needs: ["root", "PyTorch", "PyTorch 2", "Python 3.8", "Python 3.14"],
  },
  {
    name: "nccl-ras",
    tier: "full",
    include: platform("nccl-ras"),
    needs: ["root", "python3", "gdb", "nm", "NCCL 2.32", "NCCL 2.27"],
  },
  { name: "frameworks", tier: "full", include: platform("frameworks"), needs: ["training frameworks"] },
  // Other tests would be real CPU contention.
  {
    name: "slow-jobs",
    tier: "full",
    include: platform("slow-jobs"),
    needs: ["root", "cgroup v1", "PyTorch 2"],
    isExclusive: true,
  },
  // Agents of other suites would find its OOM kill in the kernel log.
  {
    name: "job-ends",
    tier: "full",
    include: platform("slurm-job-ends slurm-job-control slurm-output-mode"),
    needs: [
      "root",
      "munged",
      "slurmctld",
      "slurmd",
      "slurmdbd",
      "srun",
      "mariadbd",
      "Slurm 24.11",
      "patchelf",
    ],
  },
  {
    name: "job-failures",
    tier: "full",
    include: platform("job-failures"),
    needs: ["root", "cgroup v1", "PyTorch 2", "munged", "slurmctld", "slurmd", "srun"],
    isExclusive: true,
  },
  {
    name: "log-progress",
    tier: "full",
    include: platform("log-progress hung-job-output"),
    needs: ["root", "cgroup v1", "training frameworks", "munged", "slurmctld", "slurmd", "srun"],
    isExclusive: true,
  },
  {
    name: "job-owners",
    tier: "full",
    include: platform("job-owners"),
    needs: ["root", "cgroup v1", "munged", "slurmctld", "slurmd"],
    isExclusive: true,
  },
  {
    name: "requeue",
    tier: "full",
    include: platform("requeue-*"),
    needs: [
      "root",
      "munged",
      "slurmctld",
      "slurmd",
      "slurmdbd",
      "srun",
      "mariadbd",
      "patchelf",
      "Slurm 24.11",
      "slurmdbd 24.11",
      "PyTorch 2",
    ],
    isExclusive: true,
  },
  { name: "libraries", tier: "full", include: platform("libraries"), needs: ["etcd"] },
  // Packing replaces the `dist` directories that other suites read.
  { name: "packed-links", tier: "full", include: platform("packed-links"), needs: [], isExclusive: true },
  {
    name: "first-start",
    tier: "full",
    include: platform("first-start checkout-programs"),
    needs: ["curl", "ps"],
  },
  { name: "simulator", tier: "full", include: [...soak("simulator"), ...longSimulations], needs: [] },
  { name: "seeds", tier: "full", include: soak("seeds"), needs: [] },
  { name: "planted-bugs", tier: "full", include: soak("planted-bugs"), needs: [] },
  {
    name: "quiet",
    tier: "full",
    include: soak("quiet quiet-jobs quiet-month quiet-pager quiet-upgrade"),
    needs: [],
  },
  {
    name: "kills",
    tier: "full",
    include: soak("event-kills history-kills message-kills killed-leaders"),
    needs: [],
  },
  // It checks detection times, which a server extends under CPU pressure.
  { name: "chaos", tier: "full", include: soak("one-truth"), needs: [], isExclusive: true },
  // Three emulated guests need both cores.
  {
    name: "fabric",
    tier: "full",
    include: platform("fabric"),
    needs: [
      "root",
      "x86-64",
      "/dev/net/tun",
      "qemu-system-x86_64",
      "ib_write_bw",
      "Soft-RoCE provider",
      "busybox",
      "cpio",
      "nft",
      "ip",
      "ps",
    ],
    isExclusive: true,
  },
  // Emulation needs a whole core for about 20 minutes.
  {
    name: "vm",
    tier: "named",
    include: ["e2e/vm/*.test.ts"],
    needs: ["root", "x86-64", "/dev/net/tun", "qemu-system-x86_64", "debootstrap", "mke2fs", "ip", "ps"],
    pack: "pack:all",
    isExclusive: true,
  },
];
