import { execFile, spawnSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs, promisify } from "node:util";
import {
  archiveName,
  checksum,
  installScript,
  nodeLicense,
  processors,
  tarArguments,
  versionOf,
  writeInstallation,
} from "@ringrift/installer/archive";
import { packDebian } from "./debian/debian-package.ts";
import { unpackNodeArchives } from "./node-archive.ts";
import { fetchNode, type NodeRuntime } from "./node-runtime.ts";
import { packWheel } from "./python-wheel.ts";

/**
 * `node release/pack-all.ts` builds all that people install into `ringrift-VERSION` at the root of this repository: an
 * archive and a Debian package for each processor, `install.sh`, the npm package, the Python wheel, licences and checksums.
 * With `--node-archive FILE`, once per architecture, it bundles those Node builds and packs only their architectures.
 */
const root = join(import.meta.dirname, "..");
const folder = join(root, `ringrift-${versionOf(root)}`);
const work = mkdtempSync(join(tmpdir(), "ringrift-all-"));
const run = promisify(execFile);
const hasDpkg = spawnSync("dpkg-deb", ["--version"]).status === 0;

process.umask(0o022);
try {
  // First, so that a wrong argument leaves the previous output in place.
  const runtimes = await nodeRuntimes();
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await run(process.execPath, [join(root, "release/pack.ts"), folder]);
  // What the npm package has, and nothing else of this checkout.
  await run("tar", ["-xzf", join(folder, `ringrift-${versionOf(root)}.tgz`), "-C", work]);
  const sums = Object.fromEntries(
    await Promise.all(runtimes.map(async (each) => [each.processor, await pack(each)])),
  );
  writeFileSync(join(folder, "install.sh"), installScript(root, sums, ""), { mode: 0o755 });
  for (const file of ["LICENSE", "dist/THIRD-PARTY-LICENSES.txt"])
    copyFileSync(join(work, "package", file), join(folder, file.replace("dist/", "")));
  writeFileSync(join(folder, nodeLicense), nodeNotice(runtimes));
  const wheelProblem = packWheel(folder);
  const names = readdirSync(folder).sort();
  writeFileSync(
    join(folder, "SHA256SUMS"),
    names.map((name) => `${checksum(join(folder, name))}  ${name}\n`).join(""),
  );
  for (const name of [...names, "SHA256SUMS"])
    console.log(`${(statSync(join(folder, name)).size / 1e6).toFixed(1).padStart(5)} MB  ${name}`);
  console.log(`\n${runtimes.map(originLine).join("\n")}`);
  if (!hasDpkg) console.log("Skipping Debian packages: dpkg-deb is not installed.");
  if (wheelProblem !== null) console.error(`Skipping the Python wheel: ${wheelProblem}`);
  console.log(
    `\nCopy the ${relative(process.cwd(), folder)} directory to the first server, then run in it: sudo sh install.sh`,
  );
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}

async function nodeRuntimes(): Promise<readonly NodeRuntime[]> {
  const args = process.argv.slice(2).filter((word) => word !== "--");
  const { values } = parseArgs({ args, options: { "node-archive": { type: "string", multiple: true } } });
  const files = values["node-archive"]?.map((file) => resolve(process.env.INIT_CWD ?? "", file));
  if (files !== undefined) return unpackNodeArchives(files, work);
  return await Promise.all(processors.map((each) => fetchNode(each, join(work, each))));
}

function originLine({ version, processor, origin }: NodeRuntime): string {
  return `Node ${version} for ${processor}: ${origin}.`;
}

function nodeNotice(runtimes: readonly NodeRuntime[]): string {
  const licences = new Set(runtimes.map(({ licence }) => readFileSync(licence, "utf8")));
  return [...runtimes.map(originLine), "", ...licences].join("\n");
}

/** @returns the checksum of the archive */
async function pack(runtime: NodeRuntime): Promise<string> {
  const { node, processor } = runtime;
  const program = join(work, processor, "ringrift");
  writeInstallation(join(work, "package"), node, program);
  writeFileSync(join(program, nodeLicense), nodeNotice([runtime]));
  const archive = join(folder, archiveName(root, processor));
  await run("tar", tarArguments(program, archive));
  if (hasDpkg) await packDebian(program, runtime, folder);
  return checksum(archive);
}
