import { readdirSync, readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { readKernelRecord } from "../kernel-file.ts";
import { unescapePath } from "./mount-table.ts";

/** Partitions, arrays and mapped devices are followed through this many layers. */
export const maxDeviceDepth = 8;

/** A mounted block device. */
export interface MountedDevice {
  /** The kernel's name, as in its log and in sysfs: `dm-0` for /dev/mapper/vg-data. */
  readonly name: string;
  /** The shortest first, which identifies the file system in faults. */
  readonly mountPoints: readonly string[];
  /** As in the mount table, such as /dev/root. */
  readonly sources: readonly string[];
  /** The superblock options. */
  readonly options: readonly string[];
  /** Backed only by loop devices, and not the root file system. */
  readonly isImage: boolean;
}

/** Needs no /dev, and reads only what the kernel has in memory, so a hung drive cannot block it. */
export function readMountedDevices(mountTable: string, sysRoot: string): readonly MountedDevice[] {
  const lines = mountTable.split("\n").flatMap((line) => {
    const [left = "", right = ""] = line.split(" - ", 2);
    const [type, source = "", options = ""] = right.split(" ");
    // An unprivileged user can choose the source of a FUSE mount.
    if (!source.startsWith("/") || /^(?:fuse|squashfs|cifs|smb3)/.test(type ?? "")) return [];
    const { 2: number = "", 4: path } = left.split(" ");
    return path === undefined
      ? []
      : { number, path: unescapePath(path), source: unescapePath(source), options };
  });
  return [...Map.groupBy(lines, ({ number }) => number)].map(([number, mounts]) => {
    const sources = mounts.map(({ source }) => source);
    const name = kernelName(sysRoot, number, sources[0] ?? "");
    const mountPoints = mounts.map(({ path }) => path).sort((a, b) => a.length - b.length);
    const isImage = mountPoints[0] !== "/" && isOnLoop(sysRoot, name, maxDeviceDepth);
    return { name, mountPoints, sources, options: mounts[0]?.options.split(",") ?? [], isImage };
  });
}

function kernelName(sysRoot: string, number: string, source: string): string {
  try {
    return basename(readlinkSync(join(sysRoot, "dev/block", number)));
  } catch {
    // Btrfs mounts have an anonymous number, and a removed device has none.
    if (/^\/dev\/(?!root$)[^/]+$/.test(source)) return basename(source);
    const block = join(sysRoot, "class/block");
    const matches = (name: string): boolean =>
      readAttribute(block, name, "dev") === number ||
      `/dev/mapper/${readAttribute(block, name, "dm/name")}` === source;
    return listEntries(block).find(matches) ?? basename(source);
  }
}

function isOnLoop(sysRoot: string, name: string, depth: number): boolean {
  if (name.startsWith("loop")) return true;
  const below = depth > 0 && isStacked(name) ? listEntries(sysRoot, "class/block", name, "slaves") : [];
  return below.length > 0 && below.every((each) => isOnLoop(sysRoot, each, depth - 1));
}

/** Whether the device is built on other block devices. */
export function isStacked(name: string): boolean {
  return /^(?:dm-|md)/.test(name);
}

/** Empty on any error, because a device can disappear between two reads. */
export function listEntries(...path: string[]): readonly string[] {
  try {
    return readdirSync(join(...path));
  } catch {
    return [];
  }
}

/** Empty on any error, as for `listEntries`. */
export function readAttribute(...path: string[]): string {
  try {
    return readKernelRecord(join(...path))?.trim() ?? "";
  } catch {
    return "";
  }
}
