import { spawnSync } from "node:child_process";
import { join } from "node:path";

const client = join(import.meta.dirname, "../clients/python");

/**
 * Builds the Python client's wheel into a directory.
 *
 * @returns null on success, or the cause and its fix. The other artifacts need neither Python nor a Python package index.
 */
export function packWheel(directory: string): string | null {
  if (spawnSync("python3", ["-m", "pip", "--version"]).status !== 0)
    return "python3 with pip is not installed. On Debian or Ubuntu, install python3-pip.";
  const args = ["-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", directory, client];
  // With its default of 5 retries, pip waits for minutes behind a firewall.
  const env = { PIP_RETRIES: "1", ...process.env };
  const { status, stderr } = spawnSync("python3", args, { env, encoding: "utf8" });
  if (status === 0) return null;
  return `pip failed. It requires Python 3.8 or later and a package index that serves flit_core.\n${stderr.trimEnd()}`;
}
