import { globSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { repositoryRoot } from "../workspace.ts";
import { constantsIn, withCodeValues } from "./code-values.ts";

const sources = globSync("{apps,packages}/*/src/**/*.ts", { cwd: repositoryRoot });

// Most limits are private to their module. Exporting them only for the manual would widen every interface.
registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const name = /\?documented=(\w+)$/.exec(url)?.[1];
    return name === undefined
      ? loaded
      : { ...loaded, source: `${loaded.source}\nexport { ${name} as documented };` };
  },
});

/**
 * The value of a module-level constant, or of one of its properties.
 *
 * @param constant `FILE#NAME`, where FILE is a unique ending of a source path, without `.ts`.
 * @throws Error if it is ambiguous, missing or not a number
 */
async function sourceConstant(constant: string): Promise<number> {
  const [file, path = ""] = constant.split("#");
  const [name, ...keys] = path.split(".");
  const matches = sources.filter((source) => `/${source}`.endsWith(`/${file}.ts`));
  if (matches.length !== 1)
    throw new Error(
      `Invalid marker ${constant}: expected one source file, found ${matches.join(", ") || "none"}.`,
    );
  const url = `${pathToFileURL(join(repositoryRoot, matches[0] ?? ""))}?documented=${name}`;
  const module = await import(url).catch((cause: unknown) => {
    throw new Error(`Invalid marker ${constant}: failed to read ${name} from ${matches[0]}.`, { cause });
  });
  const value: unknown = keys.reduce((object, key) => object?.[key], module.documented);
  if (typeof value !== "number") throw new Error(`Invalid marker ${constant}: expected a number.`);
  return value;
}

/** A page with the current value of each marked constant. */
export async function withSourceValues(markdown: string): Promise<string> {
  const values = new Map<string, number>();
  for (const constant of constantsIn(markdown)) values.set(constant, await sourceConstant(constant));
  return withCodeValues(markdown, values);
}
