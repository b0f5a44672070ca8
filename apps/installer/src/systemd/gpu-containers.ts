import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@ringrift/protocol/internal";

/** A container ID, or the parent cgroup of a runtime. The conmon processes of Podman and CRI-O run on the host. */
const containerCgroup = /(?<!conmon)[-/:][0-9a-f]{64}\b|\/docker-[^/\n]+\.scope|\/lxc\.payload/;
const gpuDevice = /^nvidia(?:\d+|ctl)$/m;

/**
 * Why a systemd reload could revoke GPUs from a container; null if it cannot. A container counts once it has a GPU device file, even
 * if it has not opened it yet. The driver is never queried, since it may hang.
 */
export function reloadRisk(procRoot: string = "/proc"): string | null {
  try {
    const pid = findGpuContainer(procRoot);
    return pid === undefined ? null : `a container has GPU access (PID ${pid})`;
  } catch (error) {
    return `it could not be determined whether containers use GPUs (${errorText(error)})`;
  }
}

function findGpuContainer(procRoot: string): string | undefined {
  const hostNamespace = readlinkSync(join(procRoot, "1/ns/pid"));
  const withoutGpus = new Set<string>();
  const isInGpuContainer = (directory: string): boolean => {
    const isContainer =
      readlinkSync(join(directory, "ns/pid")) !== hostNamespace ||
      containerCgroup.test(readFileSync(join(directory, "cgroup"), "utf8"));
    if (!isContainer) return false;
    const mounts = readlinkSync(join(directory, "ns/mnt"));
    const devices = withoutGpus.has(mounts) ? null : listDirectory(join(directory, "root/dev/"));
    if (devices === null) return false;
    if (gpuDevice.test(devices)) return true;
    withoutGpus.add(mounts);
    return false;
  };
  return readdirSync(procRoot).find((pid) => {
    try {
      return /^\d+$/.test(pid) && isInGpuContainer(join(procRoot, pid));
    } catch (error) {
      if (hasExited(join(procRoot, pid), error)) return false;
      throw error;
    }
  });
}

/** The kernel reports EACCES for a process that exits during the lookup. */
function hasExited(directory: string, error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOENT" || code === "ESRCH" || !existsSync(directory);
}

/** In a child process, since a container's root may be on a hung file system. Null if the directory does not exist. */
function listDirectory(path: string): string | null {
  const { status, stdout, stderr, error } = spawnSync("ls", [path], {
    encoding: "utf8",
    env: { PATH: "/usr/bin:/bin" },
    timeout: 10_000,
    killSignal: "SIGKILL",
  });
  if (status === 0) return stdout;
  if (error === undefined && stderr.includes("No such file")) return null;
  throw new Error(`cannot list ${path}`);
}
