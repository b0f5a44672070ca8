import { accessSync, constants, lstatSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type CliConfig, ConfigError, loadConfig } from "@ringrift/config";
import {
  bundleName,
  createBundle,
  entryStatusText,
  type Manifest,
  writeArchive,
} from "@ringrift/maintenance/internal";
import { exitCodes } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { configFile } from "../ask/host-settings.ts";
import { type CommandLine, interrupted, notice } from "../command-line.ts";
import { badValue } from "../option-value.ts";
import { glyphs, tint, wrap } from "../screens/table.ts";
import { clusterCollectors } from "./cluster-collectors.ts";

export interface BundleFlags {
  readonly output: string;
  readonly skipBugReport?: boolean;
}

export async function writeBundle(
  line: CommandLine,
  { output, skipBugReport = false }: BundleFlags,
): Promise<void> {
  if (output === "-" && (process.stdout.isTTY || line.asJson))
    throw badValue("output", output, "a path, or redirected standard output without --json");
  const file = configFile(line.flags.config);
  const config = hostSettings(file, line.flags.config !== undefined);
  const at = new Date();
  const path = output === "-" ? null : archivePath(output, `${bundleName(config.nodeId, at)}.tar.gz`);
  const signal = interrupted();

  notice(`Collecting a support bundle on ${config.nodeId}. Press Ctrl-C to stop early and keep the results.`);
  const { archive, manifest } = await createBundle({ ...config, configFile: file }, at, {
    signal,
    skipsBugReport: skipBugReport,
    collectors: clusterCollectors(line, config, file),
    beforeBugReport: (preliminary) => {
      if (path !== null) save(path, preliminary);
      notice("Running nvidia-bug-report.sh, which can take 10 minutes.");
    },
  });
  const screen = bundleScreen(manifest, path ?? "the bundle to standard output", archive.length);
  if (path === null) {
    await new Promise((written) => process.stdout.write(archive, written));
    notice(screen);
  } else {
    save(path, archive);
    line.print({ json: { ...manifest, path }, screen });
  }
  if (signal.aborted) process.exitCode = exitCodes.failed;
}

/** A bundle is most needed when something is broken, so errors in other settings do not prevent it. */
function hostSettings(file: string | undefined, isExplicit: boolean): CliConfig {
  const only = ["hostRoot", "nvidiaSmi", "kmsg", "dataDir", "nodeId"];
  try {
    return loadConfig("cli", { flags: { config: file }, env: process.env, only });
  } catch (error) {
    if (!(error instanceof ConfigError) || isExplicit || file === undefined) throw error;
    const config = loadConfig("cli", { env: process.env, only });
    notice(`Ignoring invalid configuration file ${file}. For details, run: ringrift config check`);
    return config;
  }
}

/** Fails before the collection, which can take minutes. */
function archivePath(output: string, name: string): string {
  let path = resolve(output);
  try {
    if (output.endsWith("/") || statSync(path, { throwIfNoEntry: false })?.isDirectory())
      path = join(path, name);
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) throw new Error("the file already exists");
    accessSync(dirname(path), constants.W_OK);
    return path;
  } catch (cause) {
    throw notWritten(path, cause);
  }
}

function save(path: string, archive: Buffer): void {
  try {
    writeArchive(path, archive);
  } catch (cause) {
    throw notWritten(path, cause);
  }
}

function notWritten(path: string, cause: unknown): RingRiftError {
  return new RingRiftError(`Failed to write ${path}: ${errorText(cause)}.`, {
    code: "BUNDLE_NOT_WRITTEN",
    nextStep: "Choose another path with --output, or redirect standard output with --output -.",
    cause,
  });
}

function bundleScreen({ files, notes }: Manifest, destination: string, bytes: number): string {
  const rows = files.map((entry) => {
    const isAbsent = entry.status === "missing" || entry.status === "skipped";
    const tone = entry.status === "collected" ? "ok" : isAbsent ? "dim" : "warn";
    return `${tint(glyphs[tone], tone)} ${entry.file.padEnd(30)}${entryStatusText(entry)}`;
  });
  const review =
    "RingRift's keys and tokens are excluded. The bundle contains hostnames, addresses, and user and job names: review it before sharing, starting with summary.txt.";
  return [
    ...rows,
    "",
    `Wrote ${destination} (${Math.ceil(bytes / 1024)} KiB).`,
    ...[...notes, review].map((text) => wrap(text, 0)),
  ].join("\n");
}
