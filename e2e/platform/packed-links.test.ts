import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import GithubSlugger from "github-slugger";
import { marked, type Token } from "marked";
import { afterAll, expect, it } from "vitest";

const root = join(import.meta.dirname, "../..");
const work = mkdtempSync(join(tmpdir(), "ringrift-links-"));
afterAll(() => rmSync(work, { recursive: true }));

/** Runs a pack script, with the destination as its last argument. @returns the extracted packages */
function pack(args: readonly string[]): string[] {
  const destination = mkdtempSync(join(work, "tarballs-"));
  execFileSync("npx", ["--yes", "pnpm@12", ...args, destination], { cwd: root, stdio: "pipe" });
  return readdirSync(destination).map((name) => {
    const directory = mkdtempSync(join(work, name));
    execFileSync("tar", ["-xzf", join(destination, name), "--strip-components=1", "-C", directory]);
    return directory;
  });
}

function tokensOf(page: string): Token[] {
  const tokens: Token[] = [];
  void marked.walkTokens(marked.lexer(readFileSync(page, "utf8")), (token) => void tokens.push(token));
  return tokens;
}

/** Whether the file exists and, in `PATH#ANCHOR`, has that heading. */
function resolves(reference: string): boolean {
  const [path = "", anchor] = reference.split("#");
  if (!existsSync(path)) return false;
  if (anchor === undefined) return true;
  const slugger = new GithubSlugger();
  return tokensOf(statSync(path).isDirectory() ? join(path, "README.md") : path).some(
    (token) => token.type === "heading" && slugger.slug(token.text) === anchor,
  );
}

function brokenLinks(page: string, directory: string): string[] {
  return tokensOf(page).flatMap((token) => {
    if (!("href" in token) || /^\w+:/.test(token.href)) return [];
    const target = token.href.startsWith("#") ? page + token.href : join(dirname(page), token.href);
    return target.startsWith(directory) && resolves(target) ? [] : `${page}: ${token.href}`;
  });
}

/** Follows the text that replaced links, as a reader would. */
function brokenReferences(markdown: string): string[] {
  const find = (pattern: RegExp): string[] => [...new Set(markdown.match(pattern))];
  const broken = [
    ...find(/(?<=\(`@ringrift\/)[\w-]+\/README[^`]+/g).filter(
      (path) => !["apps", "packages"].some((parent) => resolves(join(root, parent, path))),
    ),
    ...find(/[^`\s]+(?=` in the source repository\))|(?<=\(\/manual\/)\S+(?= on a server\))/g).filter(
      (path) => !resolves(join(root, path)),
    ),
  ];
  for (const page of find(/(?<=\(`ringrift manual )[^` ]+(?=`\))/g))
    if (spawnSync(process.execPath, [join(root, "dist/ringrift.js"), "manual", page]).status !== 0)
      broken.push(page);
  return broken;
}

it.each([
  ["a library and its bundled siblings", ["pack:library", "elector-etcd", "--to"]],
  [
    "all libraries packed together",
    [
      "pack:library",
      ...readdirSync(join(root, "packages")).filter((name) => name !== "README.md"),
      "dashboard",
      "--together",
      "--to",
    ],
  ],
  ["the program packages", ["pack:library", "cli", "health-server", "node-agent", "--to"]],
  ["the ringrift package", ["pack:release"]],
])("links and anchors resolve in %s", (_, args) => {
  const pages = pack(args).flatMap((directory) =>
    globSync(join(directory, "**/*.md")).map((page) => ({ page, directory })),
  );
  expect(pages.length).toBeGreaterThan(1);
  expect(pages.flatMap(({ page, directory }) => brokenLinks(page, directory))).toEqual([]);
  expect(brokenReferences(pages.map(({ page }) => readFileSync(page, "utf8")).join("\n"))).toEqual([]);
});
