import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

/** The oldest Node that the packages ask for, as `22.13.0`. */
export function oldestNodeVersion(): string {
  const { engines } = JSON.parse(readFileSync(new URL("../../../package.json", import.meta.url), "utf8"));
  return `${/[\d.]+/.exec(engines.node)?.[0]}.0`;
}

/** Installs a Node from npm. @returns the folder of its programs */
export async function installNode(folder: string, version: string): Promise<string> {
  const name = `node-${process.platform}-${process.arch}`;
  const options = ["--no-audit", "--no-fund", "--ignore-scripts", "--loglevel=error"];
  await promisify(execFile)("npm", ["install", "--prefix", folder, ...options, `${name}@${version}`]);
  return join(folder, "node_modules", name, "bin");
}
