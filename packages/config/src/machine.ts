import {
  // biome-ignore lint/style/noRestrictedImports: a default directory must be writable without capabilities
  accessSync,
  constants,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  statSync,
} from "node:fs";
import { homedir, hostname, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathExists } from "@ringrift/files";
import { assertAccess, isPresent } from "@ringrift/files/internal";
import { readYamlText } from "@ringrift/protocol/internal/yaml";

/** What the configuration needs to know of the machine; tests pass their own. */
export interface Machine {
  readonly hostName: string;
  /** Empty for a user without one. */
  readonly homeDirectory: string;
  readonly isRoot: boolean;
  /** The text of a UTF-8 file. @throws what the system says when it cannot be read. */
  readFile(path: string): string;
  /** Permission bits (`0o600`) of a readable regular file. @throws when it is none. */
  fileMode(path: string): number;
  /** How many entries a folder has. @throws what the system says when it cannot be listed. */
  countEntries(path: string): number;
  /** The wanted folder where this user has or can make it, else a temporary one that is the user's alone. */
  ownFolder?(wanted: string): string;
}

/** The machine this process runs on. */
export function thisMachine(): Machine {
  return {
    hostName: hostname(),
    homeDirectory: homeDirectory(),
    isRoot: process.getuid?.() === 0,
    readFile: readYamlText,
    fileMode: (path) => {
      const stat = statSync(path);
      if (stat.isDirectory()) throw new Error("is a directory");
      assertAccess(path, "read");
      return stat.mode & 0o777;
    },
    countEntries: (path) => readdirSync(path).length,
    ownFolder: (wanted) => (mayExist(wanted) || canMake(wanted) ? wanted : temporaryFolder()),
  };
}

/** In a container, a user may have a number and no account. */
function homeDirectory(): string {
  try {
    return homedir();
  } catch {
    return "";
  }
}

/** An I/O error must not move a service to an empty data directory. Another user's directory is never usable. */
function mayExist(path: string): boolean {
  try {
    return pathExists(path);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "EACCES";
  }
}

function canMake(path: string): boolean {
  const parent = dirname(path);
  if (!isPresent(parent)) return parent !== path && canMake(parent);
  try {
    accessSync(parent, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function temporaryFolder(): string {
  const uid = process.getuid?.() ?? 0;
  const path = join(tmpdir(), `ringrift-${uid}`);
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) mkdirSync(path, { mode: 0o700 });
    const found = lstatSync(path);
    // Anybody may have made one of that name.
    return found.isDirectory() && found.uid === uid ? path : mkdtempSync(`${path}-`);
  } catch {
    // Whoever writes there says what is wrong.
    return path;
  }
}
