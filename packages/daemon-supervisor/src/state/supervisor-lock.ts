import { spawnSync } from "node:child_process";
import { closeSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

/**
 * Takes the lock of a state directory for as long as this process runs. The kernel lets it go with its last holder, so a
 * supervisor that was killed leaves none behind. Node cannot take a lock itself: flock(1) takes it on our own descriptor, and
 * it stays with the open file. Returns what lets it go.
 * @throws RingRiftError `SUPERVISOR_ALREADY_RUNNING` naming the holder, `STATE_UNUSABLE`
 */
export function takeSupervisorLock(path: string, sinceMs: number): () => void {
  const fd = openLock(path);
  const { error, status } = spawnSync("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "ignore", fd] });
  if (error === undefined && status === 0) {
    nameHolder(fd, sinceMs);
    return () => closeSync(fd);
  }
  closeSync(fd);
  if (error !== undefined) {
    throw new RingRiftError(`Failed to lock ${path}: ${error.message}`, {
      code: "STATE_UNUSABLE",
      nextStep: "Install flock (util-linux).",
    });
  }
  const holder = readFileSync(path, "utf8").trim() || "pid unknown";
  throw new RingRiftError(`Another supervisor is using ${path}: ${holder}.`, {
    code: "SUPERVISOR_ALREADY_RUNNING",
    nextStep: "Stop the other supervisor, or use a separate state directory.",
  });
}

function openLock(path: string): number {
  let problem: unknown;
  // On a file system that has become read-only, an earlier lock can still be taken.
  for (const mode of ["a+", "r"]) {
    try {
      return openSync(path, mode, 0o600);
    } catch (error) {
      problem ??= error;
    }
  }
  throw new RingRiftError(`Failed to create lock file ${path}: ${errorText(problem)}.`, {
    code: "STATE_UNUSABLE",
    nextStep: "Free up disk space, or grant this user write permission.",
    cause: problem,
  });
}

/** For people alone: the lock holds without it, also where the disk is full. */
function nameHolder(fd: number, sinceMs: number): void {
  try {
    ftruncateSync(fd);
    writeSync(fd, `pid ${process.pid}, since ${new Date(sinceMs).toISOString()}\n`);
  } catch {
    // The error then says "pid unknown".
  }
}
