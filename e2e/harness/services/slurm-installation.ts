import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { condaPrograms } from "./conda.ts";

const debianReleases = { "24.11": "trixie", "26.05": "sid" };

/** 22.05 stands for the system's Slurm. 24.11 needs the prerequisites "Slurm 24.11" and "patchelf". */
export type SlurmVersion = "22.05" | keyof typeof debianReleases;

interface SlurmInstallation {
  readonly env: Readonly<Record<string, string>>;
  /** Lines of slurm.conf. */
  readonly settings: Readonly<Record<string, string>>;
}

export function installSlurm(version: SlurmVersion, directory: string): SlurmInstallation {
  if (version === "22.05") return { env: {}, settings: {} };
  const { root, bin, plugins } = copyPrograms("slurm", version, directory, "slurmctld slurmd slurm-client");
  for (const name of ["slurmctld", "slurmstepd"]) renameSync(join(bin, `${name}-wlm`), join(bin, name));
  // slurmd checks its own name, and would start the system's slurmstepd.
  renameSync(join(bin, "slurmd-wlm"), join(root, "slurmd"));
  const slurmd = `#!/bin/sh\nexec "${root}/slurmd" -d "${bin}/slurmstepd" "$@"\n`;
  writeFileSync(join(bin, "slurmd"), slurmd, { mode: 0o755 });
  writeFileSync(join(directory, "cgroup.conf"), "CgroupPlugin=disabled\n");
  return { env: { PATH: `${bin}:${process.env.PATH}` }, settings: { PluginDir: plugins } };
}

/** 24.11 needs the prerequisite "slurmdbd 24.11". The settings are lines of slurmdbd.conf. */
export function installSlurmdbd(
  version: SlurmVersion,
  directory: string,
): { readonly command: string; readonly settings: Readonly<Record<string, string>> } {
  if (version === "22.05") return { command: "slurmdbd", settings: {} };
  const { bin, plugins } = copyPrograms("slurmdbd", version, directory, "slurmdbd");
  return { command: join(bin, "slurmdbd"), settings: { PluginDir: plugins } };
}

/**
 * Copies unpacked packages into the directory of slurm.conf, because other users cannot read root's cache.
 * The programs are patched to use their own libraries: starting them through a loader would change slurmstepd's title.
 */
function copyPrograms(
  name: string,
  version: keyof typeof debianReleases,
  directory: string,
  packages: string,
): Readonly<Record<"root" | "bin" | "plugins", string>> {
  const source = dirname(condaPrograms(`${name}${version}`));
  if (!existsSync(join(source, "bin")))
    throw new Error(
      `${name} ${version} is missing. Run: bash scripts/ci/unpack-debian.sh ${source} ${debianReleases[version]} ${packages}`,
    );
  const root = join(directory, `${name}-${version}`);
  const [bin, lib, plugins] = [join(root, "bin"), join(root, "lib"), join(root, "lib/slurm-wlm")];
  execFileSync("cp", ["-a", source, root]);
  const programs = globSync(`${bin}/*`).filter(
    (file) => readFileSync(file).toString("latin1", 1, 4) === "ELF",
  );
  const [loader = ""] = globSync(`${lib}/ld-linux*`);
  execFileSync("patchelf", ["--set-interpreter", loader, ...programs]);
  // Libraries inherit a program's RPATH, unless they have a search path of their own.
  execFileSync("patchelf", ["--force-rpath", "--set-rpath", `${plugins}:${lib}`, ...programs]);
  execFileSync("patchelf", ["--remove-rpath", ...globSync(`${plugins}/*.so`)]);
  return { root, bin, plugins };
}
