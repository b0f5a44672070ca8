import fs from "node:fs";
import { vi } from "vitest";

/** `full` still overwrites existing blocks, unlike `copy-on-write`. `io-error` fails every sync. */
export type DiskFault = "full" | "copy-on-write" | "read-only" | "io-error";

/** Makes synchronous writes fail under the directories in the returned map, until the mocks are restored. */
export function injectDiskFaults(): Map<string, DiskFault> {
  const faults = new Map<string, DiskFault>();
  const files = new Map<unknown, string>();
  const { openSync, writeFileSync } = fs;
  const faultOf = (path = ""): DiskFault | undefined =>
    [...faults].find(([directory]) => path.startsWith(`${directory}/`))?.[1];
  const fail = (code: string, text: string): never => {
    throw Object.assign(new Error(`${code}: ${text}, write`), { code });
  };
  vi.spyOn(fs, "openSync").mockImplementation((path, flags, mode) => {
    const isWrite = typeof flags === "string" && flags !== "r";
    if (isWrite && faultOf(String(path)) === "read-only") fail("EROFS", "read-only file system");
    const file = openSync(path, flags, mode);
    files.set(file, String(path));
    return file;
  });
  vi.spyOn(fs, "writeFileSync").mockImplementation((file, content, options) => {
    const fault = faultOf(files.get(file));
    const grows = (): boolean => Buffer.byteLength(content as string) > fs.fstatSync(file as number).size;
    if (fault === "copy-on-write" || (fault === "full" && grows())) fail("ENOSPC", "no space left on device");
    writeFileSync(file, content, options);
  });
  // No test can observe a real sync, which only takes time.
  vi.spyOn(fs, "fsyncSync").mockImplementation((file) => {
    if (faultOf(files.get(file)) === "io-error") fail("EIO", "i/o error");
  });
  return faults;
}
