import { createHash } from "node:crypto";
import { renameSync, rmSync } from "node:fs";
import { readIfThere, writeDurably } from "./durable-file.ts";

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

/** @param parse gives null for fields that are none of this file */
export function openChecksumFile<Value>(
  path: string,
  parse: (fields: Readonly<Record<string, unknown>>) => Value | null,
  onDamage: OnDamage,
): ChecksumFile<Value> {
  const setAside = (why: string): null => {
    rmSync(`${path}.bad`, { recursive: true, force: true });
    renameSync(path, `${path}.bad`);
    onDamage(`Ignoring corrupt file ${path}: ${why}. It was moved to ${path}.bad.`);
    return null;
  };
  return {
    path,
    read: () => {
      let text: string | null;
      try {
        text = readIfThere(path);
      } catch (error) {
        if (error instanceof Error && "code" in error && error.code === "EISDIR")
          return setAside("is a directory");
        throw error;
      }
      if (text === null) return null;
      const fields = checkedFields(text);
      if (fields === null) return setAside("checksum mismatch");
      return parse(fields) ?? setAside("unrecognized format");
    },
    write: (fields) => {
      const body = JSON.stringify(fields);
      writeDurably(path, `${JSON.stringify({ body, sha256: checksum(body) })}\n`);
    },
  };
}

/** Reads without changing anything; null also where the file is damaged or the disk gives no answer. */
export function peekChecksumFile<Value>(
  path: string,
  parse: (fields: Readonly<Record<string, unknown>>) => Value | null,
): Value | null {
  try {
    const fields = checkedFields(readIfThere(path) ?? "");
    return fields === null ? null : parse(fields);
  } catch {
    return null;
  }
}

function checkedFields(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const { body, sha256 }: { readonly body?: unknown; readonly sha256?: unknown } = JSON.parse(text);
    if (typeof body !== "string" || checksum(body) !== sha256) return null;
    const fields: unknown = JSON.parse(body);
    return typeof fields === "object" ? (fields as Readonly<Record<string, unknown>> | null) : null;
  } catch {
    return null;
  }
}

function checksum(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
