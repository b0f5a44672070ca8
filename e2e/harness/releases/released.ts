import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The release from which upgrades start, and to which rollbacks return. */
export const releasedVersion = "0.4.0";
/** Its npm package. */
export const releasedPackage: string = join(import.meta.dirname, "../../released/ringrift-fc3c574d.tgz");

export interface UnpackedRelease {
  readonly directory: string;
  /** For `startCluster` and `startProgram`. */
  readonly programs: string;
  remove(): void;
}

/** Unpacks the release into a temporary directory. */
export function unpackRelease(): UnpackedRelease {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-released-"));
  execFileSync("tar", ["-xzf", releasedPackage, "-C", directory]);
  return {
    directory,
    programs: join(directory, "package/dist"),
    remove: () => rmSync(directory, { recursive: true }),
  };
}
