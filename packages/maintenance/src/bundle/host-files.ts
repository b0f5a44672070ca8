import { closeSync, constants, openSync, readSync } from "node:fs";
import { type FileHandle, open, readFile, readlink, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { followLinks } from "@ringrift/probe-kit/internal";
import { errorCode } from "./collector.ts";
import type { Collected } from "./manifest.ts";

export const maxFileBytes: number = 8 * 2 ** 20;
/** Opening a FIFO would otherwise block. */
const readFlags = constants.O_RDONLY | constants.O_NONBLOCK;
const maxKernelRecords = 200_000;

/** The last lines of a regular file. */
export async function readTail(path: string): Promise<Collected> {
  const file = await open(path, readFlags);
  return await tailOf(file).finally(() => file.close());
}

/** An unprivileged user controls everything below `dataDir`, and must not be able to make root copy another file. */
export async function readDataFile(dataDir: string, relativePath: string): Promise<Collected> {
  const path = join(await realpath(dataDir), relativePath);
  const file = await open(path, readFlags | constants.O_NOFOLLOW);
  try {
    // Checking the descriptor leaves no window in which to swap a directory. The agent may just have replaced the file.
    const isDirect = [path, `${path} (deleted)`].includes(await readlink(`/proc/self/fd/${file.fd}`));
    if (isDirect && (await file.stat()).nlink <= 1) return await tailOf(file);
    return { status: "failed", detail: "links in the data directory are not followed" };
  } finally {
    await file.close();
  }
}

/** The kernel's ring buffer in dmesg format, or the end of a log file. */
export async function readKernelLog(path: string): Promise<Collected> {
  if (!(await stat(path)).isCharacterDevice()) return await readTail(path);
  const device = openSync(path, readFlags);
  const buffer = Buffer.alloc(16_384);
  const lines: string[] = [];
  let count = 0;
  try {
    for (; count < maxKernelRecords; count += 1) {
      const record = readRecord(device, buffer);
      if (record === null) break;
      const [, microseconds, message] = /^\d+,\d+,(\d+),[^;]*;(.*)/.exec(record) ?? [];
      if (message !== undefined)
        lines.push(`[${(Number(microseconds) / 1e6).toFixed(6).padStart(12)}] ${message}\n`);
    }
  } finally {
    closeSync(device);
  }
  const all = Buffer.from(lines.join(""));
  const tail = lastLines(all.subarray(-maxFileBytes), all.length);
  return count < maxKernelRecords
    ? tail
    : { ...tail, status: "truncated", detail: `stopped after ${count} records` };
}

const systemFacts: readonly (readonly [label: string, path: string, pattern?: RegExp])[] = [
  ["Vendor", "sys/class/dmi/id/sys_vendor"],
  ["Product", "sys/class/dmi/id/product_name"],
  ["System serial", "sys/class/dmi/id/product_serial"],
  ["Board serial", "sys/class/dmi/id/board_serial"],
  ["BIOS", "sys/class/dmi/id/bios_version"],
  ["OS", "etc/os-release", /^PRETTY_NAME="?([^"\n]+)/m],
  ["Kernel", "proc/sys/kernel/osrelease"],
  ["NVIDIA module", "proc/driver/nvidia/version", /^NVRM version: (.+)/],
  ["Boot ID", "proc/sys/kernel/random/boot_id"],
  ["Uptime (s)", "proc/uptime", /^(\d+)/],
];

export async function readSystemFacts(hostRoot: string): Promise<Collected> {
  const lines: string[] = [];
  for (const [label, path, pattern = /(.+)/] of systemFacts) {
    const text = await readFile(followLinks(hostRoot, join(hostRoot, path)), "utf8").catch(() => "");
    lines.push(`${`${label}:`.padEnd(16)}${pattern.exec(text)?.[1]?.trim() || "unknown"}\n`);
  }
  return { status: "collected", content: Buffer.from(lines.join("")) };
}

async function tailOf(file: FileHandle): Promise<Collected> {
  const stats = await file.stat();
  if (!stats.isFile()) return { status: "failed", detail: "not a regular file" };
  const length = Math.min(stats.size, maxFileBytes);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, stats.size - length);
  return lastLines(buffer.subarray(0, bytesRead), stats.size);
}

function lastLines(tail: Buffer, totalBytes: number): Collected {
  if (totalBytes <= maxFileBytes) return { status: "collected", content: tail };
  const content = tail.subarray(tail.indexOf("\n") + 1 || tail.length);
  return { status: "truncated", detail: `last ${content.length} of ${totalBytes} bytes`, content };
}

/** Null at the end. Empty for a record that was overwritten. */
function readRecord(device: number, buffer: Buffer): string | null {
  try {
    return buffer.toString("utf8", 0, readSync(device, buffer)) || null;
  } catch (error) {
    if (errorCode(error) === "EAGAIN") return null;
    if (errorCode(error) === "EPIPE") return "";
    throw error;
  }
}
