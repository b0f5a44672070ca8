import type { LiveNeed } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { withSharedLabels } from "./shared-label.ts";

const inRack = (id: string, rack: string) => ({ id, labels: { cluster: "prod", rack } });
const fleet = [inRack("a", "r1"), inRack("b", "r1"), inRack("c", "r1"), inRack("d", "r2")];

it("names the label that a card's nodes share and other nodes lack", () => {
  const needs = [{ nodes: ["a", "b"] }, { nodes: ["a", "d"] }, { node: "a" }];
  const rows = withSharedLabels(needs as unknown as LiveNeed[], fleet);
  expect(rows.map(({ shared }) => shared)).toEqual(["rack=r1", undefined, undefined]);
});
