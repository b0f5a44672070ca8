import { hash } from "node:crypto";
import { chmodSync, copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { run } from "../host/run-command.ts";

export const processors = ["x64", "arm64"] as const;
export type Processor = (typeof processors)[number];

export const commands = ["ringrift", "ringrift-health-server", "ringrift-node-agent"] as const;
/** Only an installation with this file bundles a portable Node.js. */
export const nodeLicense = "NODE-LICENSE.txt";
/** `dist` is first, so that the build ID can be read without unpacking Node.js. */
const parts = ["dist", "deploy", "docs", "CHANGELOG.md", "README.md", "package.json", "LICENSE", nodeLicense];

/** Copies an installation and bundles Node.js with it. The copy is world-readable, and writable only by its owner. */
export function writeInstallation(from: string, node: string, to: string): void {
  mkdirSync(join(to, "bin"), { recursive: true });
  for (const part of parts.filter((each) => existsSync(join(from, each))))
    cpSync(join(from, part), join(to, part), { recursive: true });
  copyFileSync(node, join(to, "bin/node"));
  for (const command of commands) {
    copyFileSync(join(from, "deploy/archive/launcher.sh"), join(to, "bin", command));
    chmodSync(join(to, "bin", command), 0o755);
    // The host's Node.js, if any, may be too old.
    const main = join(to, `dist/${command}.js`);
    writeFileSync(main, readFileSync(main, "utf8").replace(/^#!.*\n/, ""));
    chmodSync(main, 0o644);
  }
  run("chmod", "-R", "u+w,a+rX,go-w", to);
}

/**
 * The tar arguments for a `ringrift` directory from {@link writeInstallation}. It uses gzip, because minimal systems lack
 * xz.
 */
export function tarArguments(directory: string, file: string): readonly string[] {
  const names = [...parts, "bin"].map((part) => join(basename(directory), part));
  // In the Debian package, the executables are symlinks.
  return [
    "-czf",
    file,
    "--dereference",
    "--owner=0",
    "--group=0",
    "--sort=name",
    "-C",
    dirname(directory),
    ...names,
  ];
}

export function buildOf(installDir: string): string {
  return readFileSync(join(installDir, "dist/build-id"), "utf8");
}

export function archiveName(installDir: string, processor: string): string {
  return `ringrift-${versionOf(installDir)}-linux-${processor}.tar.gz`;
}

export function versionOf(installDir: string): string {
  return String(JSON.parse(readFileSync(join(installDir, "package.json"), "utf8")).version);
}

export function checksum(file: string): string {
  return hash("sha256", readFileSync(file));
}

/**
 * Generates `install.sh` for the archives with these checksums.
 *
 * @param server The URL that serves them; empty if they are next to the script.
 * @param ca The certificates that verify that server.
 */
export function installScript(
  installDir: string,
  sums: Partial<Record<Processor, string>>,
  server: string,
  ca: string | null = null,
): string {
  const values: Readonly<Record<string, string | undefined>> = {
    version: versionOf(installDir),
    build: buildOf(installDir),
    server,
    ca: ca ?? "",
    sum_x64: sums.x64,
    sum_arm64: sums.arm64,
  };
  const template = readFileSync(join(installDir, "deploy/archive/install.sh"), "utf8");
  return template.replace(/^(\w+)=$/gm, (_, name: string) => `${name}='${values[name] ?? ""}'`);
}

/** A value that {@link installScript} filled in; empty if it was omitted. */
export function valueIn(script: string, name: "version" | "build" | "reload" | `sum_${string}`): string {
  return new RegExp(`^${name}='(.*)'$`, "m").exec(script)?.[1] ?? "";
}
