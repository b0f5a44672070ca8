import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleAgent, bundleApps } from "../../../release/program-bundle.ts";
import { todaysPrograms } from "./program.ts";

const root = join(todaysPrograms, "..");

/** New values of numeric constants, by source file and name. */
type Periods = Readonly<Record<string, Readonly<Record<string, number>>>>;

export interface HastyPrograms {
  /** Use it in place of `todaysPrograms`. */
  readonly programs: string;
  remove(): void;
}

/**
 * Bundles the server and the agent with shorter periods, for those that have no setting.
 *
 * @throws Error unless each constant is defined exactly once in its file
 */
export async function buildHastyPrograms(periods: Periods): Promise<HastyPrograms> {
  const sources = new Map(
    Object.entries(periods).map(([file, values]) => [join(root, file), withValues(file, values)]),
  );
  const plugins = [{ name: "hasty", load: (id: string) => sources.get(id) }];
  const bundles = await Promise.all([bundleApps(plugins), bundleAgent(plugins)]);
  const directory = mkdtempSync(join(tmpdir(), "ringrift-hasty-"));
  const programs = join(directory, "dist");
  cpSync(todaysPrograms, programs, { recursive: true });
  cpSync(join(root, "package.json"), join(directory, "package.json"));
  for (const [name, code] of bundles.flatMap(({ files }) => [...files]))
    writeFileSync(join(programs, name), code);
  return { programs, remove: () => rmSync(directory, { recursive: true, force: true }) };
}

function withValues(file: string, values: Periods[string]): string {
  let source = readFileSync(join(root, file), "utf8");
  for (const [name, value] of Object.entries(values)) {
    const literal = new RegExp(`(?<=\\b${name}(?: =|:) )[\\d_.]+(?=[;,]| })`, "g");
    if (source.match(literal)?.length !== 1)
      throw new Error(`Invalid period ${name}: expected one numeric definition in ${file}`);
    source = source.replace(literal, String(value));
  }
  return source;
}
