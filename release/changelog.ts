import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The headings, in the order in which somebody who upgrades needs them. */
const kinds = { Upgrade: "Before you upgrade", Changed: "Changed", New: "New", Fixed: "Fixed" } as const;
const subjects = [
  "Installation",
  "CLI and configuration",
  "Servers",
  "GPUs",
  "Hosts and network",
  "Jobs",
  "Daemons",
  "Alerts and drains",
  "Dashboard and manual",
  "Metrics and API",
  "Libraries",
] as const;
const places: readonly string[] = Object.keys(kinds).flatMap((kind) =>
  kind === "Upgrade" ? [kind] : subjects.map((subject) => `${kind}, ${subject}`),
);

const begin = "<!-- From here to the next comment, the text is generated from .changeset/. -->";
const end = "<!-- The released versions. -->";
const pending = /^<!-- From here .*\n\n## .*\n([\s\S]*?)^<!-- The released .*\n\n/m;

/**
 * A changelog whose first section says what these changesets say.
 *
 * @param changesets Text by file name.
 * @throws Error for a paragraph that does not begin with its place
 */
export function withChangesets(
  changelog: string,
  changesets: ReadonlyMap<string, string>,
  version: string,
): string {
  const paragraphs = [...changesets].flatMap(([name, text]) => paragraphsOf(name, text));
  const list = (place: string, heading: string): string[] => {
    const lines = paragraphs.filter((one) => one.place === place).flatMap(({ lines }) => lines);
    return lines.length === 0 ? [] : [heading + lines.map((line) => `- ${line}`).join("\n")];
  };
  const blocks = Object.entries(kinds).flatMap(([kind, heading]) => {
    const lists = [
      ...list(kind, ""),
      ...subjects.flatMap((one) => list(`${kind}, ${one}`, `#### ${one}\n\n`)),
    ];
    return lists.length === 0 ? [] : [`### ${heading}`, ...lists];
  });
  const section = blocks.length === 0 ? "" : [begin, `## Since ${version}`, ...blocks, end, ""].join("\n\n");
  return changelog.replace(pending, "").replace(/^(?=## )/m, () => section);
}

/** A changelog in which the section of the changesets is that of a version, and stays as it is. */
export function asReleased(changelog: string, version: string): string {
  return changelog.replace(pending, (_, text: string) => `## ${version}\n${text}`);
}

function paragraphsOf(name: string, changeset: string): { place: string; lines: string[] }[] {
  const body = changeset.replace(/^---\n[\s\S]*?^---$/m, "").trim();
  return (body === "" ? [] : body.split(/\n\s*\n/)).map((paragraph) => {
    const place = places.find((one) => paragraph.startsWith(`${one}: `));
    if (place === undefined)
      throw new Error(
        `.changeset/${name}: missing category in "${paragraph.slice(0, 40)}".\nStart the paragraph with "Upgrade: ", or with Changed, New or Fixed and a topic, such as "Fixed, GPUs: ". Valid topics: ${subjects.join(", ")}.`,
      );
    return { place, lines: paragraph.slice(`${place}: `.length).split("\n") };
  });
}

function main(isCheck: boolean): void {
  const root = join(import.meta.dirname, "..");
  const read = (path: string): string => readFileSync(join(root, path), "utf8");
  const names = readdirSync(join(root, ".changeset")).filter((name) => /(?<!^README)\.md$/.test(name));
  const changesets = new Map(names.sort().map((name) => [name, read(`.changeset/${name}`)]));
  const written = read("CHANGELOG.md");
  const wanted = withChangesets(written, changesets, JSON.parse(read("package.json")).version);
  if (wanted === written) return;
  if (isCheck) throw new Error("CHANGELOG.md is out of date\n  run: npx --yes pnpm@12 run docs");
  writeFileSync(join(root, "CHANGELOG.md"), wanted);
  console.log("wrote CHANGELOG.md");
}

// `node release/changelog.ts [--check]`
if (import.meta.main)
  try {
    main(process.argv.includes("--check"));
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
