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
