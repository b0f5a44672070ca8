import { readdirSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { assertAccess } from "@ringrift/files/internal";
import { errorText, shellWord } from "@ringrift/protocol/internal";
import { type CheckDefinition, checkName, maxChecks, standardCheck } from "./check-definition.ts";
import { isLeftoverFile } from "./leftover-file.ts";

/** A program that does not run as a check, or a whole folder of them. It is shown as a check with what to do. */
export interface RefusedCheck {
  readonly name: string;
  readonly reason: string;
  readonly action: string;
}

/** What a folder of programs has: checks that run, and programs that do not. */
export interface ChecksFolder {
  readonly definitions: readonly CheckDefinition[];
  readonly refused: readonly RefusedCheck[];
}

const folderName = "checks-folder";

/**
 * A check for each program in a folder, called as its file without the ending. A program that others may change is refused: whoever
 * changes it would act as the agent's user. Never throws, since no mistake in the folder may keep the agent from its other work.
 * @param taken Names that other checks have already.
 */
export function loadChecksFolder(folder: string, taken: ReadonlySet<string>): ChecksFolder {
  let files: string[];
  try {
    files = readdirSync(folder)
      .filter((file) => !isLeftoverFile(file))
      .sort();
  } catch (error) {
    const reason = `Failed to read directory ${folder}: ${errorText(error)}`;
    const action = `Create the directory and make it readable by the agent's user, or correct RINGRIFT_CHECKS_DIR. ${thenReload}`;
    return { definitions: [], refused: [{ name: freeName(folderName, taken), reason, action }] };
  }
  const programs = files.flatMap((file) => {
    const path = join(folder, file);
    const stats = programStats(path);
    return stats === null ? [] : [{ path, stats, name: file.replace(/\.[^.]*$/, "").toLowerCase() }];
  });
  // Such a folder was hardly made for checks, so that none of its programs may run.
  if (programs.length > maxChecks) {
    const reason = `Skipped directory ${folder}: it contains ${programs.length} executables (limit ${maxChecks})`;
    const action = `Correct RINGRIFT_CHECKS_DIR, or remove executables from the directory. ${thenReload}`;
    return { definitions: [], refused: [{ name: freeName(folderName, taken), reason, action }] };
  }
  const names = new Set(taken);
  const definitions: CheckDefinition[] = [];
  const refused: RefusedCheck[] = [];
  for (const { path, stats, name } of programs) {
    const mistake = mistakeOf(path, stats, name, names);
    if (mistake === null) {
      names.add(name);
      definitions.push({ ...standardCheck, name, command: [path] });
    } else refused.push({ name, ...mistake });
  }
  // Named last, so that no refused program takes the name of a good one.
  const shown = refused.map((check) => {
    const name = freeName(check.name, names);
    names.add(name);
    return { ...check, name };
  });
  return { definitions, refused: shown };
}

const thenReload = "Then reload the agent (kill -HUP).";

function mistakeOf(
  path: string,
  { mode }: Stats,
  name: string,
  names: ReadonlySet<string>,
): Omit<RefusedCheck, "name"> | null {
  if (!checkName.test(name))
    return {
      reason: `${path} was skipped: "${name}" is not a valid check name`,
      action: `Rename the file: use a letter followed by up to 49 letters, digits, hyphens and underscores, with any extension. ${thenReload}`,
    };
  if ((mode & 0o022) !== 0)
    return {
      reason: `${path} was skipped: the file is group- or world-writable`,
      action: `Run: chmod go-w ${shellWord(path)}. ${thenReload}`,
    };
  if (names.has(name))
    return {
      reason: `${path} was skipped: duplicate check name ${name}`,
      action: `Rename the file. ${thenReload}`,
    };
  return null;
}

/** The name, or the nearest one that a check may have and that is free. */
function freeName(name: string, taken: ReadonlySet<string>): string {
  const allowed = name.replace(/[^a-z0-9_-]+/g, "-").replace(/^[^a-z]+|-+$/g, "") || "program";
  for (let number = 1; ; number += 1) {
    const end = number === 1 ? "" : `-${number}`;
    const candidate = allowed.slice(0, 50 - end.length) + end;
    if (!taken.has(candidate)) return candidate;
  }
}

/** Null for what is no program that the agent's user may start. */
function programStats(path: string): Stats | null {
  try {
    assertAccess(path, "execute");
    const stats = statSync(path);
    return stats.isFile() ? stats : null;
  } catch {
    return null;
  }
}
