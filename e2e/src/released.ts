import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const archive = fileURLToPath(new URL("../released/programs.tar.gz", import.meta.url));

/** Unpacks the npm package of the second release into a new folder, which the caller removes. Its programs are in `package/dist`. */
export function unpackReleasedPackage(): string {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-released-"));
  execFileSync("tar", ["-xzf", archive.replace("programs.tar", "package.tar"), "-C", folder]);
  return folder;
}

/** Unpacks the programs of the released version into a new folder, which the caller removes. */
export function unpackReleased(): string {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-released-"));
  execFileSync("tar", ["-xzf", archive, "-C", folder]);
  return folder;
}
