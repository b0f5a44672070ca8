import { expandNodeList } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { hostRanges } from "./host-ranges.ts";

it.each(["gpu-[01-04,07]", "gpu-[9-11]", "gpu-7,login", "r1n[1-2],r2n1", "n[1-2]-ib.dc1.example"])(
  "writes %s as it is read",
  (list) => expect(hostRanges(expandNodeList(list).toReversed())).toBe(list),
);

it("never changes a name", () => {
  const ids = [
    "n1",
    "n01",
    "n02",
    "n2",
    "n09",
    "n10",
    "n010",
    "10.0.0.1",
    "10.0.0.2",
    "n12345678901234567890",
  ];
  expect(expandNodeList(hostRanges(ids)).toSorted()).toEqual(ids.toSorted());
});

it("counts the nodes that it omits", () => {
  expect(hostRanges(expandNodeList("n[1,3,5-9]"), 2)).toBe("n[1,3] and 5 more");
});
