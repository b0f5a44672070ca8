import { expect, it } from "vitest";
import { searchTerm, textMatcher } from "./search-text.ts";

it.each([
  [" xid79\n", "Xid 79"],
  ["XID 79", "Xid 79"],
  ["[812.3] NVRM: Xid (PCI:0000:15:00): 79, pid=4711, GPU has fallen off the bus.", "Xid 79"],
  ["nvidia-nvswitch3: SXid (PCI:0000:06:00.0): 12028, Non-fatal", "SXid 12028"],
  ["xid79-repro", "xid79-repro"],
  ["debug-xid79", "debug-xid79"],
  ["\tjob  4711 ", "job 4711"],
])("searches %j as %s", (pasted, term) => expect(searchTerm(pasted)).toBe(term));

it("matches a quoted phrase only as whole words", () => {
  const texts = ["lost (Xid 79)", "Xid 7, pid 9", "Xid 13, pid 79", "SXid 79"];
  expect(texts.filter(textMatcher('"xid 79"'))).toEqual(["lost (Xid 79)"]);
  expect(texts.filter(textMatcher('"xid 7"'))).toEqual(["Xid 7, pid 9"]);
  expect(texts.filter(textMatcher("79 PID"))).toEqual(["Xid 13, pid 79"]);
});
