import * as fc from "fast-check";
import { expect, it } from "vitest";
import { emptyBlock, packRows, unpackBlock } from "./block.ts";
import { columns, maxRows, overflowKey, Rows, sections, sumOf } from "./rows.ts";

it("reads back any block, also with columns and sections of a later version", async () => {
  const entry = fc.tuple(fc.constantFrom(...sections), fc.string(), fc.constantFrom(...columns), fc.nat());
  await fc.assert(
    fc.property(fc.array(entry), (entries) => {
      const block = emptyBlock(0, 0);
      for (const [section, key, column, value] of entries) block.rows.row(section, key)[column] += value;
      const rows = [...packRows(block.rows).map((row) => [...row, 7]), [99, "key", "", 1]];
      expect([...unpackBlock(JSON.parse(JSON.stringify({ ...block, rows }))).rows.entries()]).toEqual([
        ...block.rows.entries(),
      ]);
    }),
    { seed: 83 },
  );
});

it("keeps the total when a section is full", () => {
  const rows = new Rows();
  for (let id = 0; id < maxRows + 5; id += 1) rows.row("job", String(id)).inUse += 1;
  expect(rows.of("job").get(overflowKey)?.inUse).toBe(5);
  expect(sumOf([...rows.of("job").values()]).inUse).toBe(maxRows + 5);
});
