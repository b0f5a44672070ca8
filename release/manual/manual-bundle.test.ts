import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { bundleManual } from "./manual-bundle.ts";

/** The manual of a folder without git, and the HTML of its page `a`. */
function manualWith(page: string, others: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(tmpdir(), "ringrift-manual-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries({
    "docs/README.md": "# Manual",
    "docs/operators/a.md": page,
    ...others,
  })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const manual = bundleManual(root);
  return { ...manual, html: manual.pages["/manual/a"]?.html ?? "" };
}

it("serves the index at /manual, and each page without its directory", () => {
  const { pages } = manualWith("# A", { "docs/README.md": "# Manual\n[First](operators/a.md)" });
  expect(pages["/manual"].html).toContain('<a href="/manual/a">First</a>');
});

it("groups the pages as the index does", () => {
  const index =
    "# Manual\n[Skip](operators/a.md)\n## Operators\n- [What's up](operators/a.md): all\n## Empty";
  expect(manualWith("# A", { "docs/README.md": index }).groups).toEqual([
    { title: "Operators", pages: [{ path: "/manual/a", title: "What's up" }] },
    { title: "Empty", pages: [] },
  ]);
});

it("gives headings the anchors that GitHub gives them", () => {
  const { pages } = manualWith("# A\n## Slurm & `kubectl`: who's [next](#a)?\n## Again\n## Again");
  expect(pages["/manual/a"]?.sections.map(({ id }) => id)).toEqual([
    "slurm--kubectl-whos-next",
    "again",
    "again-1",
  ]);
});

it("takes the pictures and files that links lead to, and no others", () => {
  const { files, pages } = manualWith(
    "# A\n![Shown](../images/shown.png) [units](../../deploy/units) [b](../../packages/b#use)",
    {
      "docs/images/shown.png": "picture",
      "docs/unused.png": "picture",
      "deploy/units/a.service": "[Unit]",
      "packages/b/README.md": "# B",
      "packages/c/README.md": "# C",
    },
  );
  expect(files).toEqual({
    "/manual/shown.png": { source: "docs/images/shown.png", type: "image/png" },
    "/manual/deploy/units/a.service": { source: "deploy/units/a.service", type: "text/plain; charset=UTF-8" },
  });
  expect(Object.keys(pages).filter((path) => path.includes("packages"))).toEqual(["/manual/packages/b"]);
});

it.each([
  ["a link to a source file", "[the code](../../packages/b/src/b.ts)", "the code"],
  ["an address that is an example", "<http://127.0.0.1:8790/>", "http://127.0.0.1:8790/"],
  ["a picture from the internet", "![badge](https://example.org/badge.png)", "badge"],
  ["HTML", "Type <b>NAME</b>", "Type &lt;b&gt;NAME&lt;/b&gt;"],
])("shows %s as plain text", (_, markdown, text) => {
  expect(manualWith(markdown, { "packages/b/src/b.ts": "" }).html).toBe(`<p>${text}</p>\n`);
});

it("keeps a link to a file that is missing, so that the test of links finds it", () => {
  expect(manualWith("[gone](gone.md)").html).toContain('href="/manual/gone"');
});

it("leaves out comments", () => {
  const { html } = manualWith("<!-- Change it in a/b.ts. -->\n\nRead this.");
  expect(html).toBe("<p>Read this.</p>\n");
});
