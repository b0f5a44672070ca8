import fs from "node:fs";
import { hasCode } from "./error-code.ts";
import { readIfExists, readIfExistsSync } from "./read-file.ts";

export type LoadResult<Value> =
  | { readonly state: "loaded"; readonly value: Value }
  | { readonly state: "absent" }
  /** The content is invalid. The file was moved to `PATH.bad`, unless there is a `moveError`. */
  | { readonly state: "corrupt"; readonly error: unknown; readonly moveError?: unknown }
  /** The file may be intact, so the caller must not replace it. */
  | { readonly state: "unreadable"; readonly error: unknown };

/** Throws if the content is invalid. */
export type Parse<Value> = (text: string) => Value;

const retryMs = 2000;
const recursively = { recursive: true, force: true };

/** Never rejects. */
export async function loadFile<Value>(path: string, parse: Parse<Value>): Promise<LoadResult<Value>> {
  const result = await readIfExists(path).then((text) => parsed(text, parse), failed);
  if (result.state !== "corrupt") return result;
  try {
    await fs.promises.rm(`${path}.bad`, recursively);
    await fs.promises.rename(path, `${path}.bad`);
    return result;
  } catch (moveError) {
    return { ...result, moveError };
  }
}

/** Never throws. */
export function loadFileSync<Value>(path: string, parse: Parse<Value>): LoadResult<Value> {
  let result: LoadResult<Value>;
  try {
    result = parsed(readIfExistsSync(path), parse);
  } catch (error) {
    result = failed(error);
  }
  if (result.state !== "corrupt") return result;
  try {
    fs.rmSync(`${path}.bad`, recursively);
    fs.renameSync(path, `${path}.bad`);
    return result;
  } catch (moveError) {
    return { ...result, moveError };
  }
}

/**
 * Loads an unreadable file every 2 s until the result is different. Does not keep the process alive.
 *
 * @returns a function that cancels it
 */
export function retryLoad<Value>(
  path: string,
  parse: Parse<Value>,
  onResult: (result: Exclude<LoadResult<Value>, { state: "unreadable" }>) => void,
): () => void {
  let isCanceled = false;
  const timer = setTimeout(() => void attempt(), retryMs).unref();
  async function attempt(): Promise<void> {
    const result = await loadFile(path, parse);
    if (isCanceled) return;
    if (result.state === "unreadable") timer.refresh();
    else onResult(result);
  }
  return () => {
    isCanceled = true;
    clearTimeout(timer);
  };
}

function parsed<Value>(text: string | null, parse: Parse<Value>): LoadResult<Value> {
  try {
    return text === null ? { state: "absent" } : { state: "loaded", value: parse(text) };
  } catch (error) {
    return { state: "corrupt", error };
  }
}

/** A directory never becomes a readable file. */
function failed(error: unknown): LoadResult<never> {
  return { state: hasCode(error, ["EISDIR"]) ? "corrupt" : "unreadable", error };
}
