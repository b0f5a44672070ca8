// core: pure

import { RingRiftError } from "@ringrift/protocol";
import { nearestName, readBoolean, readNumber, readSpan } from "@ringrift/protocol/internal";
import { isYamlMapping } from "@ringrift/protocol/internal/yaml";
import type { StageDefinition, StageSource } from "./stage-definition.ts";

// As many as one node's report carries.
const maxStages = 100;
const maxLimitHours = 8760;
const maxWords = 100;
const stageName = /^[a-z][a-z0-9_-]{0,63}$/;
const stageKeys = ["limit", "pauses", "from", "users"];
const sourceKeys = ["folder", "command", "every", "timeout"];

type Keys = readonly string[];
type Entries = Readonly<Record<string, unknown>>;

/** A mistake, and the keys that lead to its place. */
export interface StageMistake {
  readonly keys: Keys;
  readonly reason: string;
}

/**
 * A user's own stages from an already parsed file: a map of name to limit in hours (above 0, at most 8,760), or to a map with
 * `limit`, `pauses`, `from` and `users`.
 *
 * @throws RingRiftError `STAGES_INVALID` naming the stage.
 *
 * @example
 * parseStages({ training: 24, labelling: "12h" });
 */
export function parseStages(value: unknown): StageDefinition[] {
  const { stages, mistakes } = readStages(value);
  const [first] = mistakes;
  if (first === undefined) return stages;
  throw new RingRiftError(
    `Invalid pipeline stages: ${first.keys.join(".") || "(top level)"}: ${first.reason}.`,
    {
      code: "STAGES_INVALID",
      nextStep: "Define one stage per line with its name and limit in hours, such as `training: 24`.",
    },
  );
}

/** The stages, and every mistake among them. */
export function readStages(value: unknown): {
  readonly stages: StageDefinition[];
  readonly mistakes: readonly StageMistake[];
} {
  const mistakes: StageMistake[] = [];
  const wrong = (keys: Keys, reason: string): void => void mistakes.push({ keys, reason });
  const entries = isYamlMapping(value) ? Object.entries(value) : null;
  if (entries === null) wrong([], "expected a mapping with one entry per stage, such as `training: 24h`");
  else if (entries.length === 0 || entries.length > maxStages)
    wrong([], `found ${entries.length} stages; expected 1 to ${maxStages}`);
  const stages = (entries ?? []).map(([name, fields]) => readStage(name, fields, wrong));
  return { stages, mistakes };
}

type Complain = (keys: Keys, reason: string) => void;

function readStage(name: string, value: unknown, wrong: Complain): StageDefinition {
  if (!stageName.test(name))
    wrong(
      [name],
      "invalid name; expected up to 64 lowercase letters, digits, _ and -, starting with a letter",
    );
  const fields = isYamlMapping(value) ? value : { limit: value };
  checkKeys([name], fields, stageKeys, wrong);
  const { from = "report" } = fields;
  const limit = converted(fields.limit, readNumber);
  const pauses = converted(fields.pauses, readBoolean);
  const limitHours = typeof limit === "number" ? limit : secondsOf(limit) / 3600;
  if (!(limitHours > 0 && limitHours <= maxLimitHours))
    wrong(
      isYamlMapping(value) ? [name, "limit"] : [name],
      `invalid limit ${shown(limit)}; expected a duration such as 90m or 24h, or a number of hours, up to 1 year`,
    );
  if (pauses !== undefined && typeof pauses !== "boolean")
    wrong([name, "pauses"], `expected true or false, got ${shown(pauses)}`);
  const isReport = typeof from === "string" && from.toLowerCase() === "report";
  const source = isReport ? undefined : readSource([name, "from"], from, wrong);
  return {
    name,
    limitHours,
    ...(pauses === true ? { pauses } : {}),
    ...(source === undefined ? {} : { from: source }),
    ...(fields.users === undefined ? {} : { users: readUsers([name, "users"], fields.users, wrong) }),
  };
}

function readUsers(keys: Keys, value: unknown, wrong: Complain): readonly string[] {
  const users: readonly unknown[] = Array.isArray(value) ? value : [value];
  const isUser = (user: unknown): boolean =>
    (typeof user === "string" || typeof user === "number") && /^[^\s:,*]{1,256}$/.test(String(user));
  if (!users.every(isUser))
    wrong(keys, `expected a list of user names or UIDs, such as [etl, 1200], got ${shown(value)}`);
  return users.map(String);
}

function readSource(keys: Keys, value: unknown, wrong: Complain): StageSource | undefined {
  const fields = isYamlMapping(value) ? value : {};
  checkKeys(keys, fields, sourceKeys, wrong);
  const { folder, command, every = "5m", timeout = "30s" } = fields;
  if ((folder === undefined) === (command === undefined)) {
    wrong(keys, "expected report, or a mapping with either `folder` or `command`");
    return undefined;
  }
  if (folder !== undefined) {
    if (typeof folder === "string" && folder.startsWith("/")) return { folder };
    wrong([...keys, "folder"], `expected an absolute path, got ${shown(folder)}`);
    return undefined;
  }
  const isWord = (word: unknown): boolean => typeof word === "string" && word !== "";
  if (!Array.isArray(command) || command.length === 0 || command.length > maxWords || !command.every(isWord))
    wrong(
      [...keys, "command"],
      "expected a list of strings, such as [/usr/local/bin/check-exports, --quick]. The command is not run in a shell",
    );
  for (const [key, given, most] of [
    ["every", every, 86_400],
    ["timeout", timeout, 600],
  ] as const)
    if (!(secondsOf(given) >= 1 && secondsOf(given) <= most))
      wrong([...keys, key], `expected a duration from 1s to ${most / 60}m, got ${shown(given)}`);
  return {
    command: command as readonly string[],
    everySeconds: secondsOf(every),
    timeoutSeconds: secondsOf(timeout),
  };
}

function checkKeys(keys: Keys, fields: Entries, known: readonly string[], wrong: Complain): void {
  for (const key of Object.keys(fields)) {
    if (known.includes(key)) continue;
    const near = nearestName(key, known);
    const meant = near === null ? "" : `. Did you mean ${near}?`;
    wrong([...keys, key], `unknown key; expected one of ${known.join(", ")}${meant}`);
  }
}

/** YAML scalars arrive as strings. */
function converted(value: unknown, read: (text: string) => unknown): unknown {
  return typeof value === "string" ? (read(value) ?? value) : value;
}

function secondsOf(value: unknown): number {
  return (typeof value === "string" ? readSpan(value) : null) ?? Number.NaN;
}

function shown(value: unknown): string {
  return value === undefined ? "nothing" : JSON.stringify(value).slice(0, 50);
}
