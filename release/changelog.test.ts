import { expect, it } from "vitest";
import { asReleased, withChangesets } from "./changelog.ts";

const released = "# What changed\n\n## 0.1.0\n\nThe first one.\n";
const changesets = (...texts: readonly string[]): Map<string, string> =>
  new Map(texts.map((text, at) => [`${at}.md`, `---\n"@ringrift/cli": patch\n---\n\n${text}\n`]));
const shown = (text: string): string[] => text.split("\n").filter((line) => /^[^<]/.test(line));

it("begins with what to do before an upgrade, and orders the rest by kind and subject", () => {
  const given = changesets("Fixed, Jobs: a\nb\n\nNew, Jobs: c", "Fixed, GPUs: It costs $1.\n\nUpgrade: e");
  expect(shown(withChangesets(released, given, "0.1.0"))).toEqual([
    ...["# What changed", "## Since 0.1.0", "### Before you upgrade", "- e", "### New", "#### Jobs", "- c"],
    ...["### Fixed", "#### GPUs", "- It costs $1.", "#### Jobs", "- a", "- b", "## 0.1.0", "The first one."],
  ]);
});

it("forgets a changeset that was removed, and has no section without any", () => {
  const before = withChangesets(released, changesets("New, Jobs: a"), "0.1.0");
  const others = changesets("New, Jobs: b");
  expect(withChangesets(before, others, "0.1.0")).toBe(withChangesets(released, others, "0.1.0"));
  expect(withChangesets(before, changesets(""), "0.1.0")).toBe(released);
});

it("keeps the section of a raised version, and puts later changes above it", () => {
  const raised = asReleased(withChangesets(released, changesets("Upgrade: a"), "0.1.0"), "0.2.0");
  expect(raised).toBe(released.replace("## ", "## 0.2.0\n\n### Before you upgrade\n\n- a\n\n## "));
  const later = shown(withChangesets(raised, changesets("Upgrade: b"), "0.2.0"));
  expect(later.filter((line) => /^(?:##|-) /.test(line))).toEqual([
    "## Since 0.2.0",
    "- b",
    "## 0.2.0",
    "- a",
    "## 0.1.0",
  ]);
});

it.each(["It works.", "New: It works.", "New, Cats: It works."])(
  "names the file and the subjects where a paragraph has no place: %s",
  (text) => {
    expect(() => withChangesets(released, changesets(text), "0.1.0")).toThrow(/0\.md: .*Servers, GPUs/s);
  },
);
