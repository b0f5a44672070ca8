import * as fc from "fast-check";
import { expect, it } from "vitest";
import { jsonParts } from "./json-parts.ts";

it("produces the text of JSON.stringify, from arrays and from iterators", async () => {
  const list = fc.array(fc.jsonValue({ maxDepth: 1 }), { maxLength: 50, size: "max" });
  await fc.assert(
    fc.property(
      list,
      list,
      fc.string(),
      fc.option(fc.jsonValue(), { nil: undefined }),
      (a, b, name, other) => {
        const text = [...(jsonParts({ [`_${name}`]: other, a, b: b.values() }) ?? [])].join("");
        expect(text).toBe(JSON.stringify({ [`_${name}`]: other, a, b }));
      },
    ),
    { seed: 1 },
  );
});

it("leaves a body without a long list to the ordinary encoder", () => {
  expect([{ list: [1] }, null, Array(100).fill(1)].map(jsonParts)).toEqual([null, null, null]);
});
