import { matchesScope } from "@ringrift/rules/internal";
import { expect, it } from "vitest";
import { silenceOf } from "./silence-match.ts";

it.each([
  ["07", "07", true, true],
  ["07", "7", true, true],
  ["1.10", "1.1", true, true],
  ["1e3", "1000", true, true],
  ["0x1F", "31", true, true],
  ["True", "true", true, true],
  ["01", "1*", true, false],
  ["7", "07", false, false],
  ["r07", "r7", false, false],
  ["", "0", false, false],
])("the label value %j and the pattern %j: rule %s, silence %s", (rack, pattern, inRule, inSilence) => {
  const label = `rack=${pattern}`;
  expect(
    matchesScope({ nodes: null, label }, { id: "a", labels: { rack }, provider: null, version: "" }),
  ).toBe(inRule);
  const silence = { id: "abcd", label, by: "", reason: "", at: 0, until: 60 };
  expect(silenceOf({ node: "a", kind: "gpu_lost" }, { rack }, [silence], 1) !== null).toBe(inSilence);
});
