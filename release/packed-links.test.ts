import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { rewritePackedLinks } from "./packed-links.ts";
import { writeFolder } from "./write-folder.ts";

function packed(markdown: string, page = "README.md"): string {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-links-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFolder(
    directory,
    new Map(Object.entries({ "README.md": "", "docs/shipped.md": "", [page]: markdown })),
  );
  rewritePackedLinks(directory, "apps/cli");
  return readFileSync(join(directory, page), "utf8");
}

it.each([
  ["[a](../../docs/shipped.md#b)", "[a](docs/shipped.md#b)"],
  ["[`a[0]`](../../docs/states.md#b)", "`a[0]` (`ringrift manual states#b`)"],
  ["[a](../../docs/checks/README.md)", "a (`ringrift manual checks`)"],
  ["[a](../../CHANGELOG.md)", "a (`ringrift manual changelog`)"],
  ["[a](../../packages/mesh/#keys)", "a (`@ringrift/mesh/README.md#keys`)"],
  ["[a](../../README.md)", "a (`README.md` in the source repository)"],
  ["![a](../../docs/a.png)", "a (`docs/a.png` in the source repository)"],
  ["[a](src/a.ts)", "a (`apps/cli/src/a.ts` in the source repository)"],
])("%s in a README becomes %s", (markdown, expected) => {
  expect(packed(markdown)).toBe(expected);
});

it("a manual page links to the shipped README, and names the server path of any other", () => {
  expect(packed("[a](../apps/cli), [b](../packages/mesh/README.md#keys)", "docs/a.md")).toBe(
    "[a](../README.md), b (/manual/packages/mesh#keys on a server)",
  );
});

it("URLs, local anchors and code are unchanged", () => {
  const markdown = "[a](https://example.org) [b](#c) `d[0](e)`\n\n```ts\n`f`;\ng[0](h);\n```\n";
  expect(packed(markdown)).toBe(markdown);
});
