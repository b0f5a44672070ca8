import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The folders of the other people's packages that these modules are part of; ours are not among them. */
export function packagesOf(moduleIds: readonly string[]): ReadonlySet<string> {
  return new Set(moduleIds.map(packageOf).filter((home) => home !== null));
}

/** The licences of packages as one text. */
export function notices(packages: Iterable<string>): string {
  const texts = new Set([...packages].map(notice));
  return [...texts].sort().join("\n");
}

function packageOf(id: string): string | null {
  return /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id)?.[0] ?? null;
}

function notice(home: string): string {
  const { name, version } = JSON.parse(readFileSync(join(home, "package.json"), "utf8"));
  const file = readdirSync(home).find((entry) => /^licen[cs]e/i.test(entry));
  if (file === undefined) throw new Error(`Bundled package ${name} has no license file`);
  return `${name} ${version}\n\n${readFileSync(join(home, file), "utf8")}\n`;
}
