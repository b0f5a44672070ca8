import { beforeEach, expect, it, vi } from "vitest";
import { sectionsOf, withSubsections } from "./markdown.ts";
import { pageScreen } from "./page-screen.ts";

beforeEach(() => void vi.stubEnv("COLUMNS", "40"));
const screen = (markdown: string): string =>
  pageScreen(sectionsOf(`#### T\n${markdown}`), (target) =>
    target.startsWith("#") ? null : `see ${target}`,
  ).replace("T:\n\n", "");

it.each([
  ["leaves out comments", "<!-- a\n\nb -->\nText\n<!-- c -->", "Text"],
  ["leaves out a comment within a line", "After 5 s<!--a#b-->, or 1<!--a#c--> day", "After 5 s, or 1 day"],
  ["underlines a heading", "# The `gpu`\nText", "The gpu\n=======\n\nText"],
  ["says where a link leads", "[`a[0]`](b.md), [c](#d), ![e](f)", "`a[0]` (see b.md), c, Image: e (see f)"],
  ["names a fault once", "[`gpu_lost`](faults.md#gpu_lost)", "`gpu_lost`"],
  ["drops marks of emphasis", "**A `b`** *c:* 2 * 3 <http://d/>", "A `b` c: 2 * 3 http://d/"],
  ["keeps a wildcard", "gpu-* (* is a wildcard)", "gpu-* (* is a wildcard)"],
  ["keeps a star in a command", "`ls *.prom` and `a*`", "`ls *.prom` and `a*`"],
  [
    "breaks lines anew, and not within a command",
    "This is\nwhat you type then: `ringrift accept NODE`.",
    "This is what you type then:\n`ringrift accept NODE`.",
  ],
  ["keeps the items of a list apart", "1. a\n   b\n2. c\n   - d", "1. a b\n2. c\n   - d"],
  ["takes code as it is", "```sh\n# *a*\n\n<!-- b\n```\nText", "    # *a*\n\n    <!-- b\n\nText"],
  ["leaves the end of a here-document at the margin", "```\ncat <<E\nE\n```", "cat <<E\nE"],
  ["draws a narrow table", "| a | b |\n| - | - |\n| long | `c \\| d` |", "a     b\nlong  `c | d`"],
  [
    "makes paragraphs of a wide table",
    "| a | b | c |\n| - | - | - |\n| a name that needs much room | | e |",
    "a name that needs much room\n    c: e",
  ],
])("%s", (_, markdown, text) => {
  expect(screen(markdown)).toBe(text);
});

it("ends a section at the next heading of its depth, and takes no comment of a shell for one", () => {
  const sections = sectionsOf("# A\n## Who's `b`?\n```\n## no\n```\n#### C\n## D");
  expect(pageScreen(withSubsections(sections, "whos-b"), () => null)).toBe(
    "Who's b?\n--------\n\n    ## no\n\nC:",
  );
  expect(withSubsections(sections, "no")).toEqual([]);
});
