import { fieldsOf, unescapePath } from "@ringrift/probe-kit/internal";

/** One mounted filesystem of the host. */
export interface Mount {
  readonly mountPoint: string;
  readonly device: string;
  readonly fileSystem: string;
  /** Nobody can write to the filesystem, by whatever path. One that is only shown read-only, as to a container, still fills up. */
  readonly readOnly: boolean;
  /** It is so because the kernel found an error, and not because somebody mounted it so. */
  readonly kernelReadOnly: boolean;
}

/** Since Linux 6.15, these mark an ext4 that refuses writes. Linux 6.12 shows neither them nor `ro`. */
const stoppedOptions = ["emergency_ro", "shutdown"];

/** Filesystems that lie on a block device of this host and can run full. Images such as squashfs are always full. */
export const blockFileSystems: ReadonlySet<string> = new Set([
  "bcachefs",
  "btrfs",
  "exfat",
  "ext2",
  "ext3",
  "ext4",
  "f2fs",
  "jfs",
  "ntfs3",
  "reiserfs",
  "vfat",
  "xfs",
  "zfs",
]);

/** Where jobs and services need a file system in memory. Hosts without a disk have their root there. */
const memoryPlaces: ReadonlySet<string> = new Set(["/", "/dev/shm", "/run", "/tmp", "/var/tmp"]);

/** Where the kubelet, its storage drivers and container runtimes mount what belongs to one pod or container. */
const tenantPlace =
  /\/pods\/[^/]+\/volume|\/plugins\/kubernetes\.io\/|\/io\.containerd\.[^/]+\/.|\/docker\/(?:devicemapper\/mnt|zfs\/graph|volumes|plugins)\/.|\/storage-pools\/[^/]+\/(?:containers|custom)\/./;

/** Whether only a pod or a container has what is mounted here: a disk of the host has a shorter path, too. */
export function isTenants(mountPoint: string): boolean {
  return tenantPlace.test(mountPoint);
}

export function isInMemory({ fileSystem }: Mount): boolean {
  return fileSystem === "tmpfs";
}

/**
 * Block filesystems of a /proc/self/mountinfo and those in memory that jobs need, each device once under its shortest mount point: a bind mount shows the
 * same space again. Lines of another form are skipped.
 */
export function parseMounts(text: string): Mount[] {
  const byDevice = new Map<string, Mount>();
  for (const line of text.split("\n")) {
    const mount = parseMount(line);
    if (mount === null) continue;
    // Its numbers: the kernel may call the device of the root /dev/root, and that of another mount by its name.
    const device = line.split(" ", 3)[2] ?? "";
    const known = byDevice.get(device) ?? mount;
    const shorter = mount.mountPoint.length < known.mountPoint.length ? mount : known;
    // A bind mount that is read-only hides that the kernel made the filesystem so; another mount of it may tell.
    const kernelReadOnly = known.kernelReadOnly || mount.kernelReadOnly;
    byDevice.set(device, { ...shorter, kernelReadOnly });
  }
  return [...byDevice.values()].sort((a, b) => (a.mountPoint < b.mountPoint ? -1 : 1));
}

/**
 * The mounts with what another process sees of them. To a service with ProtectSystem=strict all mounts are read-only, which hides whether
 * the kernel made a filesystem so.
 */
export function withSeenElsewhere(mounts: readonly Mount[], elsewhere: readonly Mount[]): readonly Mount[] {
  const stopped = new Set(elsewhere.filter((mount) => mount.kernelReadOnly).map(({ device }) => device));
  return mounts.map((mount) => (stopped.has(mount.device) ? { ...mount, kernelReadOnly: true } : mount));
}

function parseMount(line: string): Mount | null {
  // id parent major:minor root mountPoint options [tags…] - fileSystem source superOptions
  const [left = "", right] = line.split(" - ", 2);
  if (right === undefined) return null;
  const type = right.slice(0, right.indexOf(" "));
  if (!blockFileSystems.has(type) && !(type === "tmpfs" && memoryPlaces.has(left.split(" ", 5)[4] ?? "")))
    return null;
  const [, , , , mountPoint, options] = fieldsOf(left);
  const [fileSystem, source, superOptions] = fieldsOf(right);
  if (mountPoint === undefined || options === undefined || fileSystem === undefined || source === undefined) {
    return null;
  }
  if (!mountPoint.startsWith("/")) return null;
  const own = (superOptions ?? "").split(",");
  const isStopped = stoppedOptions.some((option) => own.includes(option));
  const readOnly = isStopped || own.includes("ro");
  return {
    mountPoint: unescapePath(mountPoint),
    device: unescapePath(source),
    fileSystem,
    readOnly,
    // `mount -o ro` sets the flag of the mount too; errors=remount-ro sets only the filesystem's own one.
    kernelReadOnly: isStopped || (readOnly && type !== "tmpfs" && !options.split(",").includes("ro")),
  };
}
