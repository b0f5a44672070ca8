import { statSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { followLinks } from "@ringrift/probe-kit/internal";
import { fileIn } from "@ringrift/probes-gpu/internal";

export const systemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * The command that runs a program: the host's copy, or else this container's. Null if neither has it.
 *
 * @param program An absolute path or a name.
 * @param extraDirectories Searched after PATH and the system directories.
 */
export function hostCommand(
  hostRoot: string,
  program: string,
  extraDirectories: readonly string[] = [],
): readonly string[] | null {
  const directories = [...`${process.env.PATH}:${systemPath}`.split(":"), ...extraDirectories].filter(
    isAbsolute,
  );
  const paths = isAbsolute(program) ? [program] : directories.map((directory) => join(directory, program));
  for (const root of new Set([hostRoot, "/"]))
    for (const path of paths) {
      const file = fileIn(root, path);
      if (file !== null) return needsChroot(root) ? [...enterHost(root), path] : [file];
    }
  return null;
}

/** A host's programs need its libraries. A simulated host has none. */
export function needsChroot(root: string): boolean {
  return root !== "/" && isPresent(followLinks(root, join(root, "lib")));
}

/**
 * The chart mounts the host read-only, but tests need /tmp and /dev/shm. Process 1 sees the same tree, writable. A chroot into
 * its root is not enough: a test that starts a container would then change the propagation of the host's own mounts.
 */
export function enterHost(hostRoot: string): readonly string[] {
  const chroot = ["/usr/sbin/chroot", hostRoot];
  try {
    const [mounted, init] = [statSync(hostRoot), statSync(join(hostRoot, "proc/1/root"))];
    const isSame = mounted.dev === init.dev && mounted.ino === init.ino;
    return isSame ? ["/usr/bin/nsenter", `--mount=${join(hostRoot, "proc/1/ns/mnt")}`, "--"] : chroot;
  } catch {
    return chroot;
  }
}
