import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "./workspace.ts";

const files = globSync("{*,{.changeset,apps,bench,deploy,docs,e2e,examples,packages,release,scripts}/**/*}", {
  cwd: repositoryRoot,
  exclude: (path) => ["node_modules", "dist"].includes(basename(path)),
});
const pages = files.filter((file) => file.endsWith(".md"));

/** What a reader sees of these pages and the pattern finds: no comment, and no target of a link. */
function found(
  among: readonly string[],
  pattern: RegExp,
): { readonly page: string; readonly text: string }[] {
  return among.flatMap((page) => {
    const seen = readFileSync(join(repositoryRoot, page), "utf8").replace(/<!--.*?-->|\]\([^)]*\)/gs, "");
    return [...seen.matchAll(pattern)].map(([text]) => ({ page, text }));
  });
}

it("each source file that a page names is there", () => {
  const named = found(pages, /(?<=`)[\w./-]+\.tsx?(?=`)/g);
  expect(named).toContainEqual({ page: "packages/README.md", text: "scripts/layering.ts" });
  expect(named.filter(({ text }) => !files.some((file) => `/${file}`.endsWith(`/${text}`)))).toEqual([]);
});

it("the manual names no sources, which an installed host does not have", () => {
  const manual = pages.filter((page) => /^docs\/|^CHANGELOG/.test(page));
  expect(manual).toContain("docs/reference/runbooks.md");
  const sources = /(?<![\w/.-])(?:apps|bench|e2e|packages|release|scripts)\/[\w./-]*|[\w.-]+\.tsx?\b/g;
  expect(found(manual, sources)).toEqual([]);
});

it("each command of a page works where pnpm is not installed", () => {
  expect(found(pages, /(?<=`|^)pnpm [^`\n]*/gm)).toEqual([]);
});

it("the guide can be read in an evening", () => {
  const guide = pages.filter((page) => /^docs\/(?!reference|internals)/.test(page));
  const sizes = guide.map((page) => ({
    page,
    words: readFileSync(join(repositoryRoot, page), "utf8").match(/\S+/g)?.length ?? 0,
  }));
  const hint = "Move timers, limits and special cases to docs/reference";
  expect(guide).toContain("docs/operators/alerts.md");
  expect(
    sizes.filter(({ words }) => words > 900),
    hint,
  ).toEqual([]);
  expect(
    sizes.reduce((sum, { words }) => sum + words, 0),
    hint,
  ).toBeLessThanOrEqual(21_000);
});
