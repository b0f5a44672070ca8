// core: pure

import { fieldsOf, type Part, unescapePath } from "@ringrift/probe-kit/internal";
import { blockFileSystems } from "../host/mounts.ts";
import { isNetworkFileSystem } from "../storage/network-file-systems.ts";

/** Where containers, packages, sessions and people mount what does not last. */
const passingPlace =
  /^\/(?:dev|media|proc|run|snap|sys|tmp)(?:\/|$)|\/(?:cni|containerd|containers|csi|docker|k0s|k3s|kubelet|libvirt|lxc|lxd|overlay2|pods|rke2|snapd)(?:\/|$)/;
/** What people mount by hand for an hour. */
const passingType = /^(?:cifs|smb3|fuse\.(?:sshfs|rclone))$/;
const maxMounts = 256;

export function isPassingPlace(path: string): boolean {
  return passingPlace.test(path);
}

export interface LastingMounts {
  readonly parts: readonly Part[];
  /** Every mount point there is. */
  readonly all: ReadonlySet<string>;
}

/**
 * The mounts of a /proc/self/mountinfo that a host should always have: no bind mounts, no loop devices, nothing that is mounted on demand
 * or by containers.
 * @param isRemovable Whether a block device can be pulled out, such as `/dev/sdb1`.
 */
export function lastingMounts(text: string, isRemovable: (device: string) => boolean): LastingMounts {
  const all = new Set<string>();
  const onDemand: string[] = [];
  const devices = new Set<string>();
  const parts: Part[] = [];
  for (const line of text.split("\n")) {
    // id parent major:minor root mountPoint options [tags…] - fileSystem source superOptions
    const [left = "", right = ""] = line.split(" - ", 2);
    const [, , device = "", root = "", mountPoint] = fieldsOf(left);
    const [fileSystem = "", source = "", options = ""] = fieldsOf(right);
    if (mountPoint === undefined) continue;
    const path = unescapePath(mountPoint);
    all.add(path);
    if (fileSystem === "autofs") onDemand.push(path);
    const isNetwork =
      !passingType.test(fileSystem) && isNetworkFileSystem(fileSystem, unescapePath(source), options);
    if (!isNetwork && !blockFileSystems.has(fileSystem)) continue;
    const isWhole = root === "/" || options.split(",").includes(`subvol=${root}`);
    const isSeen = devices.has(`${device}${root}`);
    devices.add(`${device}${root}`);
    if (!isWhole || isSeen || isPassingPlace(path)) continue;
    if (onDemand.some((place) => path === place || path.startsWith(`${place}/`))) continue;
    if (!isNetwork && (source.startsWith("/dev/loop") || isRemovable(source))) continue;
    parts.push({ id: path, place: path, name: path, model: path, size: 1 });
  }
  return { parts: parts.slice(0, maxMounts), all };
}
