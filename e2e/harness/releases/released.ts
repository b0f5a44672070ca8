import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The oldest first. */
export const releases = ["d648cda", "1cf08fad", "0a990735", "d2f7883d", "44e840c1", "fc3c574d"] as const;
export type ReleaseCommit = (typeof releases)[number];

export interface UnpackedRelease {
  readonly directory: string;
  /** For `startCluster` and `startProgram`. */
  readonly programs: string;
  remove(): void;
}

/** Unpacks a release into a temporary directory. */
export function unpackRelease(commit: ReleaseCommit): UnpackedRelease {
  const archive = `ringrift-${commit}.tgz`;
  const directory = mkdtempSync(join(tmpdir(), "ringrift-released-"));
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "../../released", archive), "-C", directory]);
  return {
    directory,
    // The first release had no npm package.
    programs: commit === "d648cda" ? directory : join(directory, "package/dist"),
    remove: () => rmSync(directory, { recursive: true }),
  };
}
