import type { ReadFile } from "./file-reader.ts";
import { type JobProcess, readJobUser } from "./job-user.ts";
import type { FilePart, FileRange } from "./reader-process.ts";

/** Reads a path that a job supplied, as the job itself could: from its root or working directory, and as its user. */
export async function readNamedFile(
  readFile: ReadFile,
  procRoot: string,
  process: JobProcess,
  name: string,
  range: FileRange,
): Promise<FilePart | null> {
  const user = readJobUser(procRoot, process);
  if (user === null) return null;
  // Its file system is unknown, because resolving the path could block.
  const part = await readFile(
    { path: `${procRoot}/${process.pid}`, lookup: name, user, device: "named" },
    range,
  );
  // The directories may have been those of a new process with the same PID.
  return readJobUser(procRoot, process)?.uid === user.uid ? part : null;
}
