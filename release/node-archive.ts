import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, mkdtempSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { checksum, type Processor, processors } from "@ringrift/installer/archive";
import { type NodeRuntime, nodeVersion } from "./node-runtime.ts";

const [major] = nodeVersion.split(".");
const elfMachines: Readonly<Record<Processor, number>> = { x64: 62, arm64: 183 };

/**
 * Unpacks archives in the layout of nodejs.org below `directory`. The binaries stay unmodified.
 *
 * @throws Error naming the file and its problem
 */
export function unpackNodeArchives(files: readonly string[], directory: string): readonly NodeRuntime[] {
  const runtimes = files.map((file) => unpack(file, mkdtempSync(join(directory, "node-"))));
  const repeated = processors.find(
    (each) => runtimes.filter(({ processor }) => processor === each).length > 1,
  );
  if (repeated !== undefined)
    throw new Error(`Multiple Node archives for ${repeated}. Specify one per architecture.`);
  return runtimes;
}

function unpack(file: string, directory: string): NodeRuntime {
  if (!existsSync(file)) throw rejection(file, "does not exist");
  const [top = ""] = tar(file, "--list").split("/", 1);
  const [, version, platform] = /^node-v(\d+\.\d+\.\d+)-([\w-]+)$/.exec(top) ?? [];
  if (version === undefined) throw rejection(file, "is not a Node binary archive");
  const processor = processors.find((each) => platform === `linux-${each}`);
  if (processor === undefined) throw rejection(file, `is for the unsupported platform ${platform}`);
  if (!version.startsWith(`${major}.`))
    throw rejection(file, `contains Node ${version}, but Node ${major} is required`);
  const sum = verifiedChecksum(file);
  tar(
    file,
    "--extract",
    "--no-same-owner",
    "--strip-components=1",
    "-C",
    directory,
    `${top}/bin/node`,
    `${top}/LICENSE`,
  );
  const runtime = {
    processor,
    version,
    node: join(directory, "bin/node"),
    licence: join(directory, "LICENSE"),
    origin: `unmodified from ${basename(file)} (SHA-256 ${sum})`,
  };
  checkBinary(file, runtime);
  return runtime;
}

function verifiedChecksum(file: string): string {
  const [sum, list] = [checksum(file), join(dirname(file), "SHASUMS256.txt")];
  if (existsSync(list) && !readFileSync(list, "utf8").includes(sum))
    throw rejection(file, `matches no checksum in ${list}`);
  return sum;
}

function checkBinary(file: string, { node, processor, version }: NodeRuntime): void {
  const binary = lstatSync(node).isFile() ? readFileSync(node) : Buffer.alloc(0);
  const isElf = binary.length >= 64 && binary.toString("latin1", 0, 4) === "\x7fELF";
  if (!isElf || binary.readUInt16LE(18) !== elfMachines[processor])
    throw rejection(file, `has a bin/node that is not a Linux executable for ${processor}`);
  if (process.platform !== "linux" || process.arch !== processor) return;
  const printed = spawnSync(node, ["--version"], { encoding: "utf8" }).stdout?.trim();
  if (printed !== `v${version}`)
    throw rejection(file, `has a bin/node that reports ${printed || "no version"} instead of v${version}`);
}

function tar(file: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync("tar", ["--force-local", "--file", file, ...args], {
    encoding: "utf8",
    maxBuffer: 64 * 1024 * 1024,
  });
  if (status !== 0)
    throw rejection(file, `cannot be unpacked (${error?.message ?? stderr.trim().split("\n")[0]})`);
  return stdout;
}

function rejection(file: string, problem: string): Error {
  return new Error(
    `${file} ${problem}. Use node-v${nodeVersion}-linux-x64.tar.xz or -linux-arm64.tar.xz from https://nodejs.org/dist/v${nodeVersion}/.`,
  );
}
