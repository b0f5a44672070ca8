import { hash } from "node:crypto";
import { chmodSync, copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { run } from "../host/run-command.ts";

export const processors = ["x64", "arm64"] as const;
export type Processor = (typeof processors)[number];

export const commands = ["ringrift", "ringrift-health-server", "ringrift-node-agent"] as const;
/** Only a copy with this file has a Node that runs on other hosts. */
export const nodeLicence = "NODE-LICENSE.txt";
/** `dist` is first, so that who looks for the build need not unpack Node. */
const parts = ["dist", "deploy", "docs", "CHANGELOG.md", "README.md", "package.json", "LICENSE", nodeLicence];

/** Writes a copy of the program with a Node inside, which all may read and only its owner may change. */
export function writeProgram(from: string, node: string, to: string): void {
  mkdirSync(join(to, "bin"), { recursive: true });
  for (const part of parts.filter((each) => existsSync(join(from, each))))
    cpSync(join(from, part), join(to, part), { recursive: true });
  copyFileSync(node, join(to, "bin/node"));
  for (const command of commands) {
    copyFileSync(join(from, "deploy/archive/launcher.sh"), join(to, "bin", command));
    chmodSync(join(to, "bin", command), 0o755);
    // The Node of the host, if there is one, may be too old.
    const main = join(to, `dist/${command}.js`);
    writeFileSync(main, readFileSync(main, "utf8").replace(/^#!.*\n/, ""));
    chmodSync(main, 0o644);
  }
  run("chmod", "-R", "u+w,a+rX,go-w", to);
}

/** The arguments of tar for a folder `ringrift` that {@link writeProgram} wrote. With gzip, since small systems have no xz. */
export function tarArguments(folder: string, file: string): readonly string[] {
  const names = [...parts, "bin"].map((part) => join(basename(folder), part));
  // In the Debian package, the executables are symlinks.
  return [
    "-czf",
    file,
    "--dereference",
    "--owner=0",
    "--group=0",
    "--sort=name",
    "-C",
    dirname(folder),
    ...names,
  ];
}

export function buildOf(program: string): string {
  return readFileSync(join(program, "dist/build-id"), "utf8");
}

export function archiveName(program: string, processor: string): string {
  return `ringrift-${versionOf(program)}-linux-${processor}.tar.gz`;
}

export function versionOf(program: string): string {
  return String(JSON.parse(readFileSync(join(program, "package.json"), "utf8")).version);
}

export function checksum(file: string): string {
  return hash("sha256", readFileSync(file));
}

/**
 * `install.sh` for these archives of a program.
 *
 * @param server The address that hands them out; empty where they lie beside the script.
 * @param ca The certificates that verify that server.
 */
export function installScript(
  program: string,
  sums: Partial<Record<Processor, string>>,
  server: string,
  ca: string | null = null,
): string {
  const values: Readonly<Record<string, string | undefined>> = {
    version: versionOf(program),
    build: buildOf(program),
    server,
    ca: ca ?? "",
    sum_x64: sums.x64,
    sum_arm64: sums.arm64,
  };
  const pattern = readFileSync(join(program, "deploy/archive/install.sh"), "utf8");
  return pattern.replace(/^(\w+)=$/gm, (_, name: string) => `${name}='${values[name] ?? ""}'`);
}

/** What {@link installScript} filled in; empty for what it left out. */
export function valueIn(script: string, name: "version" | "build" | "reload" | `sum_${string}`): string {
  return new RegExp(`^${name}='(.*)'$`, "m").exec(script)?.[1] ?? "";
}
