import * as fc from "fast-check";
import { expect, it } from "vitest";
import { csvLine } from "./csv-line.ts";

it("keeps ordinary text and numbers, and leaves an unknown value empty", () => {
  expect(csvLine(["gpu-1", 'a "b", c', "lr=0.1", 1.5, null])).toBe('gpu-1,"a ""b"", c",lr=0.1,1.5,\r\n');
});

it("never starts a cell with a formula, whichever delimiter a spreadsheet assumes", async () => {
  const text = fc.string({ unit: fc.constantFrom(...'=+-@＝\t\r\n",; a') });
  await fc.assert(
    fc.property(text, (name) => {
      const line = csvLine([name]);
      expect(line).toMatch(/^(?:[^",\r\n]*|"(?:[^"\r\n]|"")*")\r\n$/);
      for (const cell of line.split(/[,;\t\r\n]/)) expect(cell).not.toMatch(/^[\s"]*[=+\-@＝]/);
    }),
    { seed: 83, numRuns: 300 },
  );
});

it("replaces bidirectional and other invisible characters, but keeps joiners", () => {
  for (const character of "\u202a\u202e\u2066\u2069\u200e\u200f\u061c\u200b\ufeff\u0085\u001b\u{e0041}")
    expect(csvLine([`a${character}b`, `${character}=1`])).toBe(`"a b","' =1"\r\n`);
  expect(csvLine(["می\u200cرود"])).toBe("می\u200cرود\r\n");
});
