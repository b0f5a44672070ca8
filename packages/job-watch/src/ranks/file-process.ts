import { readdirSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { readRecord } from "../owners/process-owners.ts";

/** A trainer opens its status file early, so that it has one of the low numbers. */
const mostFiles = 1024;

/** Whether a process has this number in its own container, or on the host where it is in none. */
export function hasOwnNumber(procRoot: string, pid: number, own: number): boolean {
  const found = /^NSpid:.*\s(\d+)$/m.exec(readRecord(`${procRoot}/${pid}/status`))?.[1];
  return Number(found ?? pid) === own;
}

/**
 * Which process writes a status file. Containers that start in the same 10 ms have processes with the same number and start.
 *
 * @param twins The processes with the number and the start that the file names.
 * @param taken Those that have another file.
 */
export function writerOf(
  name: string,
  twins: readonly number[],
  taken: ReadonlySet<number>,
  procRoot: string,
): number | null {
  const open = twins.map((pid) => ({ pid, files: openStatusFiles(`${procRoot}/${pid}/fd`) }));
  const writer =
    open.find(({ files }) => files.includes(name.slice(0, 24))) ??
    // One that ends has closed its file. And an agent without rights sees no open files.
    open.find(({ pid, files }) => files.length === 0 && !taken.has(pid) && mayBePython(`${procRoot}/${pid}`));
  return writer?.pid ?? null;
}

/** Every pod has a first process that only keeps its namespaces. */
function mayBePython(folder: string): boolean {
  return /python|pypy/i.test(orElse(() => basename(readlinkSync(`${folder}/exe`)), "python"));
}

/** Python keeps a file open while it is mapped. Unlike the list of mappings, these links never wait for a hung driver. */
function openStatusFiles(folder: string): readonly string[] {
  const target = (number: string): string => orElse(() => readlinkSync(`${folder}/${number}`), "");
  return orElse(() => readdirSync(folder), [])
    .filter((number) => Number(number) < mostFiles)
    .flatMap((number) => /\/([0-9a-f]{24})(?:\.start)?$/.exec(target(number))?.[1] ?? []);
}

function orElse<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
