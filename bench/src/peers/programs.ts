import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

export const installCommand = "npx --yes pnpm@12 bench --install-peers";
export const peersFolder: string = fileURLToPath(
  new URL("../../../node_modules/.cache/peers", import.meta.url),
);
export const debianFolder: string = join(peersFolder, "debian");
export const pm2Folder: string = join(peersFolder, "pm2");
export const trainersFolder: string = join(peersFolder, "trainers");

/** What a benchmark needs beside Node. */
export interface OtherProgram {
  /**
   * `unpacked`: Debian's packages, as files in our folder. `system`: Debian's packages that work only in their own place, and that
   * system tests need too.
   */
  readonly source: "unpacked" | "system" | "npm" | "conda-forge";
  readonly packages: readonly string[];
  /** It is there when all of these are: commands on the PATH, or files. */
  readonly commands: readonly string[];
  /** Without it, its benchmarks still give our own figures. */
  readonly isOptional: boolean;
}

function peer(debianPackage: string, ...commands: readonly string[]): OtherProgram {
  return { source: "unpacked", packages: [debianPackage], commands, isOptional: true };
}

function system(packages: readonly string[], commands: readonly string[]): OtherProgram {
  return { source: "system", packages, commands, isOptional: false };
}

export const otherPrograms = {
  node_exporter: peer("prometheus-node-exporter", "prometheus-node-exporter"),
  serf: peer("serf", "serf"),
  etcd: peer("etcd-server", "etcd"),
  Prometheus: peer("prometheus", "prometheus"),
  // It does not start without its templates in /usr/share.
  Alertmanager: { ...peer("prometheus-alertmanager", "prometheus-alertmanager"), source: "system" },
  runit: peer("runit", "runsv", "sv"),
  s6: peer("s6", "s6-supervise", "s6-svc"),
  supervisord: peer("supervisor", "supervisord", "supervisorctl"),
  pm2: {
    source: "npm",
    packages: ["pm2@7"],
    commands: [join(pm2Folder, "node_modules/.bin/pm2")],
    isOptional: true,
  },
  Chromium: system(["chromium"], ["/usr/bin/chromium"]),
  PyTorch: system(["python3-torch"], ["/usr/lib/python3/dist-packages/torch"]),
  Slurm: system(
    ["munge", "slurmctld", "slurmd", "slurm-client"],
    ["/usr/sbin/munged", "/usr/sbin/slurmctld", "/usr/sbin/slurmd", "srun"],
  ),
  "training libraries": {
    source: "conda-forge",
    packages: ["pytorch-cpu", "lightning", "transformers", "accelerate", "ipykernel"],
    commands: [join(trainersFolder, "bin/accelerate")],
    isOptional: false,
  },
} as const satisfies Readonly<Record<string, OtherProgram>>;

export type ProgramName = keyof typeof otherPrograms;

/** From now on the unpacked programs go before those of the machine, also for all that this process starts. */
export function putPeersOnPath(): void {
  process.env.PATH = [join(debianFolder, "bin"), process.env.PATH].join(delimiter);
}

export function isInstalled(name: ProgramName): boolean {
  return otherPrograms[name].commands.every(hasCommand);
}

/** @param command A name on the PATH, or an absolute path */
export function hasCommand(command: string): boolean {
  const folders = command.startsWith("/") ? ["/"] : (process.env.PATH ?? "").split(delimiter);
  return folders.some((folder) => existsSync(join(folder, command)));
}
