import { join } from "node:path";
import { type HostTrees, readFirstProcess } from "../host-root.ts";
import { requireKernelFile } from "../kernel-file.ts";

export type MountPlaces = Pick<HostTrees, "procRoot" | "hostRoot">;

/** The host's mountinfo, with each mount point as it is on the host. */
export async function readMountTable(places: MountPlaces, signal: AbortSignal): Promise<string> {
  const first = await readFirstProcess(places, "mountinfo", signal);
  if (first) return first;
  return mountsBelow(
    places.hostRoot,
    await requireKernelFile(join(places.procRoot, "self/mountinfo"), signal),
  );
}

/**
 * Of a container's mountinfo the mounts below the directory at which it sees its host, with their places on the host. A table without that
 * directory is the host's own.
 */
export function mountsBelow(hostRoot: string, text: string): string {
  if (hostRoot === "/") return text;
  const root = escapePath(hostRoot);
  const lines = text.split("\n").flatMap((line) => {
    const fields = line.split(" ");
    const { 4: mountPoint = "" } = fields;
    if (mountPoint !== root && !mountPoint.startsWith(`${root}/`)) return [];
    fields[4] = mountPoint.slice(root.length) || "/";
    return [fields.join(" ")];
  });
  return lines.length === 0 ? text : `${lines.join("\n")}\n`;
}

/** As the kernel writes it: blank, tab, newline and backslash as three octal digits. */
function escapePath(path: string): string {
  return path.replace(/[ \t\n\\]/g, (letter) => `\\${letter.charCodeAt(0).toString(8).padStart(3, "0")}`);
}

/** The kernel writes blank, tab, newline and backslash as three octal digits. */
export function unescapePath(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}
