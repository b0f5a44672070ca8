import { maxSilencedLength } from "@ringrift/presentation/internal";
import { expandNodeList } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { splitSilence } from "./silence-split.ts";

const known = expandNodeList("gpu-[0001-4000]");
const split = (node: string, warnings: string[] = []) =>
  splitSilence({ id: "abcd", node, by: "", reason: "", at: 0, until: 60 }, known, (text) =>
    warnings.push(text),
  );

it("stores a large range as plain lists within the limit of released servers", () => {
  const parts = split("GPU-[0001-1500]");
  expect(parts.flatMap(({ node = "" }) => node.split(","))).toEqual(known.slice(0, 1500));
  expect(parts.every(({ node = "" }) => node.length <= maxSilencedLength)).toBe(true);
  expect(new Set(parts.map(({ id }) => id)).size).toBe(parts.length);
  expect(split("GPU-[0001-1500]")).toEqual(parts);
});

it("silences a partly known list, also for nodes that join later, and warns", () => {
  const warnings: string[] = [];
  expect(split("gpu-0001,gpu-2,gpu-[a-d]", warnings)).toMatchObject([{ node: "gpu-0001,gpu-2" }]);
  expect(warnings).toEqual([expect.stringContaining("gpu-[a-d]"), "No node matches gpu-2."]);
});

it("rejects a list without a known node, and one that would fill the replicated state", () => {
  expect(() => split("gpu-2")).toThrow("No node matches gpu-2. Nothing was silenced.");
  expect(() => split("gpu-[0001-4000]")).toThrow("Too many nodes");
  expect(split("gpu-*")).toMatchObject([{ id: "abcd", node: "gpu-*" }]);
});
