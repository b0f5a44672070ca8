import fs from "node:fs";
import { hasCode } from "./error-code.ts";

/** Null only if the file does not exist. @throws on any other error */
export async function readIfExists(path: string): Promise<string | null> {
  return await fs.promises.readFile(path, "utf8").catch(nullIfAbsent);
}

/** Null only if the file does not exist. @throws on any other error */
export function readIfExistsSync(path: string): string | null {
  try {
    return fs.readFileSync(path, "utf8");
  } catch (error) {
    return nullIfAbsent(error);
  }
}

/** @throws if that is unknown, where `existsSync` would return false */
export function pathExists(path: string): boolean {
  try {
    fs.statSync(path);
    return true;
  } catch (error) {
    return nullIfAbsent(error) ?? false;
  }
}

function nullIfAbsent(error: unknown): null {
  if (hasCode(error, ["ENOENT", "ENOTDIR"])) return null;
  throw error;
}
