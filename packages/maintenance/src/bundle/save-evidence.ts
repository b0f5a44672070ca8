import { closeSync, constants, fstatSync, mkdirSync, openSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { syncDirectorySync } from "@ringrift/files";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { writeArchive } from "./archive-file.ts";
import type { BundleOptions } from "./bundle-options.ts";
import { bundleName, createBundle } from "./create-bundle.ts";

const keptBundles = 5;

/**
 * Writes a support bundle to `evidence` in the data directory, and flushes it so that it survives a reboot.
 *
 * @param alert Recorded inside the bundle. It comes from a server, so it is never part of a path.
 * @param signal Stops the collectors, and keeps what they have collected.
 * @returns the path of the archive
 * @throws RingRiftError `EVIDENCE_NOT_SAVED`
 */
export async function saveEvidence(
  options: BundleOptions,
  alert: string,
  signal?: AbortSignal,
): Promise<string> {
  const path = join(options.dataDir, "evidence");
  const at = new Date();
  const name = `${bundleName(options.nodeId, at)}.tar.gz`;
  let descriptor: number | undefined;
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    syncDirectorySync(options.dataDir);
    descriptor = openSync(path, constants.O_DIRECTORY | constants.O_NOFOLLOW);
    const { uid, mode } = fstatSync(descriptor);
    if (uid !== process.geteuid?.() || (mode & 0o022) !== 0)
      throw new Error("another user can write to the directory");
    // The owner of the data directory could swap `path` for a symlink at any time, but not the open directory.
    const directory = `/proc/self/fd/${descriptor}`;
    const save = (archive: Buffer): void => writeArchive(join(directory, name), archive);
    makeRoom(directory);
    save(
      (await createBundle(options, at, { alert, ...(signal && { signal }), beforeBugReport: save })).archive,
    );
    return join(path, name);
  } catch (cause) {
    throw new RingRiftError(`Failed to save evidence in ${path}: ${errorText(cause)}.`, {
      code: "EVIDENCE_NOT_SAVED",
      nextStep:
        "Check the free disk space, and that this is a directory, not a symlink, that only root can write to.",
      cause,
    });
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function makeRoom(directory: string): void {
  const own = readdirSync(directory)
    .filter((name) => name.startsWith("ringrift-bundle-"))
    .map((name) => join(directory, name));
  const newestFirst = own
    .filter((path) => path.endsWith(".tar.gz"))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  for (const path of [
    ...newestFirst.slice(keptBundles - 1),
    ...own.filter((each) => each.endsWith(".partial")),
  ])
    rmSync(path, { force: true });
}
