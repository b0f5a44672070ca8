import { mkdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { replaceFile } from "@ringrift/files";
import { isPresent } from "@ringrift/files/internal";
import { readMonotonicSeconds } from "@ringrift/probe-kit/internal";
import { z } from "zod";
import { createDriveQuery, type DriveQueryOptions, listDrives } from "./drive-query.ts";

const maxBytes = 16 * 1024 * 1024;
const snapshotSchema = z.object({
  version: z.literal(1),
  /** Monotonic time, which clock changes do not affect. The file is in /run, so it never outlives a boot. */
  monotonicSeconds: z.number(),
  drives: z.array(z.object({ name: z.string(), output: z.string().nullable() })),
});

/** What the root timer saves for an agent that may not query drives itself. */
export interface DriveSnapshot {
  readonly monotonicSeconds: number;
  readonly drives: readonly { readonly name: string; readonly output: string | null }[];
}

export interface DriveSnapshotOptions extends DriveQueryOptions {
  readonly sysRoot: string;
  readonly runRoot: string;
  /** Replaced by tests. */
  readonly monotonicSeconds?: () => number;
}

export function snapshotPath(runRoot: string): string {
  return join(runRoot, "ringrift/drives/health.json");
}

/** Queries each drive and atomically replaces the snapshot that an unprivileged agent reads. Needs root. */
export async function saveDriveSnapshot(options: DriveSnapshotOptions): Promise<void> {
  const { sysRoot, runRoot, monotonicSeconds = readMonotonicSeconds } = options;
  const { signal } = new AbortController();
  const query = createDriveQuery(options);
  const drives: DriveSnapshot["drives"][number][] = [];
  for (const name of await listDrives(sysRoot, signal))
    drives.push({ name, output: await query(name, signal) });
  const path = snapshotPath(runRoot);
  mkdirSync(dirname(path), { recursive: true });
  await replaceFile(path, JSON.stringify({ version: 1, monotonicSeconds: monotonicSeconds(), drives }), {
    mode: 0o644,
  });
}

export function readDriveSnapshot(path: string): DriveSnapshot | "missing" | "unreadable" {
  try {
    const file = statSync(path, { throwIfNoEntry: false });
    if (file === undefined) return "missing";
    if (!file.isFile() || file.size > maxBytes) return "unreadable";
    return snapshotSchema.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch {
    return "unreadable";
  }
}

/** Whether the sandboxed agent is enabled, and its timer is installed and not masked. */
export function isSnapshotExpected(etcRoot: string): boolean {
  const units = join(etcRoot, "systemd/system");
  return (
    isPresent(join(units, "multi-user.target.wants/ringrift-agent.service")) &&
    statSync(join(units, "ringrift-drive-health.timer"), { throwIfNoEntry: false })?.isFile() === true
  );
}

/** Changes whenever the file does. */
export function snapshotRevision(path: string): number | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })?.ctimeMs;
  } catch {
    return undefined;
  }
}
