import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export type ReleaseCommit = "d648cda" | "1cf08fad" | "0a990735";

/** Each release's archive in `e2e/released`, and the directory of the programs within it. */
const archives: Readonly<Record<ReleaseCommit, readonly [string, string]>> = {
  d648cda: ["programs.tar.gz", ""],
  "1cf08fad": ["package.tar.gz", "package/dist"],
  "0a990735": ["package-0a990735.tar.gz", "package/dist"],
};

/** The oldest first. */
export const releases: readonly ReleaseCommit[] = Object.keys(archives) as ReleaseCommit[];

export interface UnpackedRelease {
  readonly directory: string;
  /** For `startCluster` and `startProgram`. */
  readonly programs: string;
  remove(): void;
}

/** Unpacks a release into a temporary directory. */
export function unpackRelease(commit: ReleaseCommit): UnpackedRelease {
  const [archive, programs] = archives[commit];
  const directory = mkdtempSync(join(tmpdir(), "ringrift-released-"));
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "../../released", archive), "-C", directory]);
  return {
    directory,
    programs: join(directory, programs),
    remove: () => rmSync(directory, { recursive: true }),
  };
}
