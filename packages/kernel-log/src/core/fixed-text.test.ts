import { expect, it } from "vitest";
import { fixedText } from "./fixed-text.ts";

it.each([
  [/^EDAC (\w+): (?:\d+ )?UE\b/, "edac "],
  [/^(?:\w+: )?(?:I\/O|critical) error, dev (\S+)/, " error, dev "],
  [/^\[Hardware Error\]: x?/, "[hardware error]: "],
  [/stalls? on [a-z)|]+ CPUs*/, "stall"],
  [/abc{0,2}d\x41b/, "ab"],
  [/(a long text|b)(?!another long text)/, ""],
  [/a long text|b/, ""],
])("every message that fits %s has the text '%s'", (shape, text) => {
  expect(fixedText(shape)).toBe(text);
});
