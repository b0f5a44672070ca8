import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { loadFileSync, readIfExistsSync, replaceFileSync } from "@ringrift/files";
import { type Reserve, replaceWithReserveSync } from "@ringrift/files/internal";
import { errorText, maxAgreedLength, parseJson } from "@ringrift/protocol/internal";

/** Called with a sentence for people about a damaged file, which is used no more. */
export type OnDamage = (problem: string) => void;

/** A small file that must never be misread: it carries its own checksum. */
export interface ChecksumFile<Value> {
  readonly path: string;
  /**
   * Null when there is none. A damaged file counts as lost: it is kept as `PATH.bad`.
   * @throws when the disk gives no answer; the file may be whole then
   */
  read(): Value | null;
  /** On disk when it returns. @throws when the disk refuses */
  write(fields: Readonly<Record<string, unknown>>): void;
}

/** Escaped twice, a character of the replicated state takes up to 4 bytes. The rest is for the server list. */
const stateBytes = 4 * maxAgreedLength + 32 * 1024;
/** The files that elections and changes need on a full disk, and the space reserved for each copy. */
const reservedBytes = { vote: stateBytes, backend: stateBytes, voters: 8192, generation: 4096 } as const;

export function reserveIn(dataDir: string, file: keyof typeof reservedBytes): Reserve {
  return { path: join(dataDir, "reserve", file), bytes: reservedBytes[file] };
}

/** @param parse gives null for fields that are none of this file */
export function openChecksumFile<Value>(
  path: string,
  parse: (fields: Readonly<Record<string, unknown>>) => Value | null,
  onDamage: OnDamage,
  reserve?: keyof typeof reservedBytes,
): ChecksumFile<Value> {
  const parseText = (text: string): Value => {
    const fields = checkedFields(text);
    const value = fields && parse(fields);
    if (value === null) throw new Error(fields === null ? "checksum mismatch" : "unrecognized format");
    return value;
  };
  return {
    path,
    read: () => {
      const result = loadFileSync(path, parseText);
      if (result.state === "unreadable") throw result.error;
      if (result.state === "corrupt") {
        if (result.moveError !== undefined) throw result.moveError;
        onDamage(`Ignoring corrupt file ${path}: ${errorText(result.error)}. It was moved to ${path}.bad.`);
      }
      return result.state === "loaded" ? result.value : null;
    },
    write: (fields) => {
      const body = JSON.stringify(fields);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      const text = `${JSON.stringify({ body, sha256: checksum(body) })}\n`;
      if (reserve === undefined) replaceFileSync(path, text);
      else replaceWithReserveSync(path, text, reserveIn(dirname(path), reserve));
    },
  };
}

/** Reads without changing anything; null if the file is absent or corrupt. @throws if it is unreadable */
export function peekChecksumFile<Value>(
  path: string,
  parse: (fields: Readonly<Record<string, unknown>>) => Value | null,
): Value | null {
  try {
    const fields = checkedFields(readIfExistsSync(path) ?? "");
    return fields === null ? null : parse(fields);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EISDIR") return null;
    throw error;
  }
}

function checkedFields(text: string): Readonly<Record<string, unknown>> | null {
  const { body, sha256 } = (parseJson(text) ?? {}) as { readonly body?: unknown; readonly sha256?: unknown };
  const fields = typeof body === "string" && checksum(body) === sha256 ? parseJson(body) : null;
  return typeof fields === "object" ? (fields as Readonly<Record<string, unknown>> | null) : null;
}

function checksum(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
