import {
  // biome-ignore lint/style/noRestrictedImports: only EROFS matters, and the worker runs as root
  accessSync,
  constants,
  lstatSync,
  realpathSync,
  statSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { followLinks } from "@ringrift/probe-kit/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { isYamlMapping, parseYaml, readYamlText, withSchemaTypes } from "@ringrift/protocol/internal/yaml";
import { type MaintenanceConfig, maintenanceConfigSchema } from "./config-schema.ts";
import type { MaintenanceOptions } from "./maintenance-options.ts";

type FileOptions = Pick<MaintenanceOptions, "hostRoot" | "maintenanceFile">;

const writableByOthers = 0o022;
const sticky = 0o1000;

/** The file in effect. Null if the defaults apply. */
export function maintenanceFileOf({ hostRoot, maintenanceFile }: FileOptions): string | null {
  if (maintenanceFile !== null) return resolve(maintenanceFile);
  // Never outside the host's root: a simulated host must not get the real machine's reboot command.
  const file = followLinks(hostRoot, join(hostRoot, "etc/ringrift/maintenance.yaml"));
  try {
    return lstatSync(file, { throwIfNoEntry: false }) === undefined ? null : file;
  } catch {
    // It may exist. Reading it reports the error.
    return file;
  }
}

/** @throws RingRiftError `MAINTENANCE_CONFIG_INVALID` if the file is unreadable, invalid, or unsafe for root to obey */
export function loadMaintenanceConfig(options: FileOptions): MaintenanceConfig {
  const file = maintenanceFileOf(options);
  if (file === null) return maintenanceConfigSchema.parse({});
  try {
    const target = realpathSync(file);
    if (!statSync(target).isFile()) throw new Error("not a regular file");
    if (process.getuid?.() === 0) for (const path of [file, target]) assertRootOnly(path, options.hostRoot);
    return parseConfig(readYamlText(target), file);
  } catch (error) {
    throw error instanceof RingRiftError ? error : invalid(`Failed to read ${file}: ${errorText(error)}`);
  }
}

function parseConfig(text: string, file: string): MaintenanceConfig {
  const { data, errors, positionOf } = parseYaml(text);
  if (errors.length > 0)
    throw invalid(
      `Invalid ${file}: ${errors.map(({ line, message }) => `line ${line}: ${message}`).join("; ")}`,
    );
  // A section whose lines are all commented out is null.
  const given = isYamlMapping(data)
    ? Object.fromEntries(Object.entries(data).map(([key, value]) => [key, value ?? undefined]))
    : (data ?? {});
  const parsed = maintenanceConfigSchema.safeParse(withSchemaTypes(given, maintenanceConfigSchema));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const { line } = positionOf([
      ...issue.path,
      ...(issue.code === "unrecognized_keys" ? issue.keys.slice(0, 1) : []),
    ]);
    return [`line ${line}`, issue.path.join("."), issue.message].filter((part) => part !== "").join(": ");
  });
  throw invalid(`Invalid ${file}: ${problems.join("; ")}`);
}

export function assertRootOnly(file: string, hostRoot: string): void {
  for (let path = file; path !== "/"; path = dirname(path)) {
    const stats = lstatSync(path);
    const isProtected =
      (stats.mode & writableByOthers) === 0 ||
      stats.isSymbolicLink() ||
      (stats.isDirectory() && ((stats.mode & sticky) !== 0 || isReadOnlyVolume(path, hostRoot)));
    if (stats.uid === 0 && isProtected) continue;
    const problem = stats.uid === 0 ? "is writable by its group or by others" : "is not owned by root";
    throw invalid(
      `Refused to use ${file}, whose commands run as root: ${path === file ? "it" : path} ${problem}.`,
      "Install the file with owner root and mode 644, in a directory that only root can write to.",
    );
  }
}

/** Kubernetes mounts a ConfigMap read-only, but with mode 777. The host's own files can change despite such a mount. */
function isReadOnlyVolume(directory: string, hostRoot: string): boolean {
  if (`${directory}/`.startsWith(join(hostRoot, "/"))) return false;
  try {
    accessSync(directory, constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EROFS";
  }
}

function invalid(
  message: string,
  nextStep = "Correct the file. For its format, see: ringrift manual node-validation",
): RingRiftError {
  return new RingRiftError(message, { code: "MAINTENANCE_CONFIG_INVALID", nextStep });
}
