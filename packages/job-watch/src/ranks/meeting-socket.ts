import { readdirSync, readlinkSync } from "node:fs";
import { readKernelFile } from "@ringrift/probe-kit/internal";

const mostFiles = 1024;

/**
 * Whether a process listens where the ranks of its run meet, or has a connection there. Null where that cannot be read.
 *
 * @param folder Its folder in procfs.
 * @param meeting `ADDRESS:PORT`.
 */
export async function hasJoined(
  folder: string,
  meeting: string,
  signal: AbortSignal,
): Promise<boolean | null> {
  const port = `:${Number(meeting.split(":").at(-1)).toString(16).toUpperCase().padStart(4, "0")}`;
  try {
    const files = readdirSync(`${folder}/fd`);
    if (files.length > mostFiles) return null;
    const open = new Set(files.map((file) => readlinkSync(`${folder}/fd/${file}`)));
    const tables = await Promise.all(
      ["tcp", "tcp6"].map((name) => readKernelFile(`${folder}/net/${name}`, signal)),
    );
    return tables
      .join("")
      .split("\n")
      .some((line) => {
        const [, here = "", there = "", , , , , , , inode] = line.trim().split(/\s+/);
        return (here.endsWith(port) || there.endsWith(port)) && open.has(`socket:[${inode}]`);
      });
  } catch {
    return null;
  }
}
