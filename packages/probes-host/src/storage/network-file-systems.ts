// core: pure
import { unescapePath } from "@ringrift/probe-kit/internal";
import { blockFileSystems } from "../host/mounts.ts";

const networkTypes: ReadonlySet<string> = new Set([
  "9p",
  "beegfs",
  "ceph",
  "cifs",
  "gpfs",
  "lustre",
  "nfs",
  "nfs4",
  "panfs",
  "pvfs2",
  "smb3",
  "virtiofs",
  "wekafs",
]);

/** FUSE also shows files of this host in another way, for containers, packages and desktops. */
const localPrograms = /lxcfs|portal|gvfs|overlay|snapfuse|squashfuse|vmblock|appimage/i;

/**
 * Whether other hosts keep the files of a mount, and jobs of this host share them. What a user mounts with FUSE for himself is none, nor
 * are the Windows drives under WSL.
 */
export function isNetworkFileSystem(type: string, source: string, options: string): boolean {
  if (networkTypes.has(type)) return !`${source} ${options}`.includes("drvfs");
  if (!/^fuse(?:\.|$)/.test(type) || /\buser_id=[1-9]/.test(options)) return false;
  return !localPrograms.test(`${type} ${source}`);
}

/** A mounted file system of other hosts, or one of this host that can only be reached through it. */
export interface NetworkMount {
  /** The kernel's number of the file system: another mount of it has the same one, and the same path mounted anew another one. */
  readonly device: string;
  readonly path: string;
  readonly source: string;
  readonly type: string;
  /** What fails as one: `nas1` of `nas1:/home`. */
  readonly server: string;
  readonly readOnly: boolean;
}

interface MountLine extends NetworkMount {
  readonly kind: "network" | "local" | "onDemand" | "other";
}

/**
 * The network file systems of a /proc/self/mountinfo, each once under its shortest path, with the local ones that can only be reached
 * through their folders: they hang together. Left out is what autofs may unmount: a question would keep it mounted, or mount it again.
 */
export function networkMounts(mountinfo: string): readonly NetworkMount[] {
  const lines = mountinfo.split("\n").flatMap((line) => parseLine(line) ?? []);
  const remote = lines.filter(leadsElsewhere);
  if (!lines.some(({ kind }) => kind === "network")) return [];
  // A later mount at the same place hides the one before.
  const onTop = [...new Map(lines.map((mount) => [mount.path, mount])).values()];
  const passing = lines.filter(({ kind }) => kind === "onDemand");
  const local = onTop
    .filter(({ kind }) => kind === "local")
    .map((mount) => ({ mount, way: wayTo(mount, remote) }));
  const direct = new Set(local.filter(({ way }) => way === null).map(({ mount }) => mount.device));
  const behind = local.flatMap(({ mount, way }) =>
    way === null || direct.has(mount.device) ? [] : { ...mount, server: way.server },
  );
  const byDevice = new Map<string, NetworkMount>();
  for (const { kind: _, ...mount } of [...onTop.filter(({ kind }) => kind === "network"), ...behind]) {
    if (passing.some(({ path }) => isWithin(mount.path, path))) continue;
    const known = byDevice.get(mount.device);
    if (known === undefined || mount.path.length < known.path.length) byDevice.set(mount.device, mount);
  }
  return [...byDevice.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The mountinfo without the local disks in folders of network file systems: who asks there may hang with these. */
export function withoutNetworkFolders(mountinfo: string): string {
  const lines = mountinfo.split("\n").map((line) => ({ line, mount: parseLine(line) }));
  const remote = lines.flatMap(({ mount }) => mount ?? []).filter(leadsElsewhere);
  if (remote.length === 0) return mountinfo;
  return lines
    .filter(({ mount }) => mount?.kind !== "local" || wayTo(mount, remote) === null)
    .map(({ line }) => line)
    .join("\n");
}

/** The root does not: this program itself needs it. */
function leadsElsewhere({ kind, path }: MountLine): boolean {
  return kind === "network" && path !== "/";
}

/** The network file system in a folder of which it is mounted. */
function wayTo({ path }: NetworkMount, remote: readonly MountLine[]): MountLine | null {
  return remote.find((one) => one.path !== path && isWithin(path, one.path)) ?? null;
}

/** Hosts with many containers have thousands of lines, so that only those of interest are read in full. */
function parseLine(line: string): MountLine | null {
  // id parent major:minor root path options [tags…] - type source superOptions
  const middle = line.indexOf(" - ") + 3;
  const [, , device = "", , place] = line.slice(0, middle).split(" ", 5);
  if (middle < 3 || place === undefined) return null;
  const path = place.includes("\\") ? unescapePath(place) : place;
  const type = line.slice(middle, line.indexOf(" ", middle));
  const mount = { device, path, type, source: "", server: "", readOnly: false };
  if (!mayMatter(type)) return { ...mount, kind: "other" };
  const [escaped = "", options = ""] = line.slice(middle + type.length + 1).split(" ", 2);
  const source = unescapePath(escaped);
  const kind = kindOf(type, source, options);
  const server = kind === "network" ? serverOf(type, source) : "";
  return { ...mount, source, server, readOnly: options.split(",").includes("ro"), kind };
}

function mayMatter(type: string): boolean {
  return networkTypes.has(type) || blockFileSystems.has(type) || type.startsWith("fuse") || type === "autofs";
}

function kindOf(type: string, source: string, options: string): MountLine["kind"] {
  if (blockFileSystems.has(type)) return "local";
  if (type === "autofs") return /\btimeout=0\b/.test(options) ? "other" : "onDemand";
  return isNetworkFileSystem(type, source, options) ? "network" : "other";
}

function isWithin(path: string, place: string): boolean {
  return path === place || path.startsWith(`${place}/`);
}

/** What people call file systems that have no single server. All mounts of one depend on the same program of this host. */
const systems: Readonly<Record<string, string>> = {
  beegfs: "BeeGFS",
  ceph: "Ceph",
  gpfs: "GPFS",
  wekafs: "WEKA",
};

/** By which name people know the other side. */
function serverOf(type: string, source: string): string {
  // 10.0.0.1@o2ib:10.0.0.2@o2ib:/fast
  if (type === "lustre") return source.slice(source.lastIndexOf("/") + 1) || source;
  const [, host] =
    /^(?:\w+:)?\/\/(?:[^@/]*@)?([^/:]+)/.exec(source) ??
    /^(?:[^@#/]*[@#])?(\[[^\]]+\]|[^:/]+):/.exec(source) ??
    [];
  return systems[type] ?? host ?? source;
}
