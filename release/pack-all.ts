import { execFile, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import {
  archiveName,
  checksum,
  installScript,
  nodeLicence,
  type Processor,
  processors,
  tarArguments,
  versionOf,
  writeProgram,
} from "@ringrift/local/archive";
import { packDebian } from "./debian/debian-package.ts";
import { fetchNode } from "./node-runtime.ts";

/**
 * `node release/pack-all.ts` builds all that people install into `ringrift-VERSION` at the root of this repository: an
 * archive and a Debian package for each processor, `install.sh`, the npm package, licences and checksums.
 */
const root = join(import.meta.dirname, "..");
const folder = join(root, `ringrift-${versionOf(root)}`);
const work = mkdtempSync(join(tmpdir(), "ringrift-all-"));
const run = promisify(execFile);
const hasDpkg = spawnSync("dpkg-deb", ["--version"]).status === 0;

process.umask(0o022);
try {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await run(process.execPath, [join(root, "release/pack.ts"), folder]);
  // What the npm package has, and nothing else of this checkout.
  await run("tar", ["-xzf", join(folder, `ringrift-${versionOf(root)}.tgz`), "-C", work]);
  const sums = Object.fromEntries(
    await Promise.all(processors.map(async (each) => [each, await pack(each)])),
  );
  writeFileSync(join(folder, "install.sh"), installScript(root, sums, ""), { mode: 0o755 });
  for (const file of ["LICENSE", "dist/THIRD-PARTY-LICENSES.txt", nodeLicence])
    copyFileSync(join(work, "x64/ringrift", file), join(folder, file.replace("dist/", "")));
  const names = readdirSync(folder).sort();
  writeFileSync(
    join(folder, "SHA256SUMS"),
    names.map((name) => `${checksum(join(folder, name))}  ${name}\n`).join(""),
  );
  for (const name of [...names, "SHA256SUMS"])
    console.log(`${(statSync(join(folder, name)).size / 1e6).toFixed(1).padStart(5)} MB  ${name}`);
  if (!hasDpkg) console.log("There are no Debian packages, since this machine has no dpkg-deb.");
  console.log(
    `\nCopy the folder ${relative(process.cwd(), folder)} to the first server, and run there: sudo sh install.sh`,
  );
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** @returns the checksum of the archive */
async function pack(processor: Processor): Promise<string> {
  const { node, licence } = await fetchNode(processor, join(work, processor));
  const program = join(work, processor, "ringrift");
  writeProgram(join(work, "package"), node, program);
  copyFileSync(licence, join(program, nodeLicence));
  const archive = join(folder, archiveName(root, processor));
  await run("tar", tarArguments(program, archive));
  if (hasDpkg) await packDebian(program, processor, folder);
  return checksum(archive);
}
