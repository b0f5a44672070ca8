import { expect, it } from "vitest";
import { createTextSearch } from "./text-search.ts";

const search = createTextSearch([
  { address: "changelog#drain", page: "Changelog", heading: "Draining", text: "Added." },
  { address: "install", page: "Install", heading: "Install", text: "Drain nodes.\nWorks air-gapped." },
  { address: "drain", page: "Draining", heading: "Draining", text: "Migration of node 790." },
  {
    address: "long",
    page: "Long",
    heading: "Long",
    text: `${"before ".repeat(99)}MIG${" after".repeat(99)}`,
  },
]);

it.each([
  ["drained", ["drain", "install", "changelog#drain"]],
  ["AIR gapped", ["install"]],
  ["how do I install a node?", ["install", "drain"]],
  ["does it work in a gap between zebras?", ["install"]],
  ["does it handle MIG?", ["long"]],
  ["gap", ["install"]],
  ["mig", ["long"]],
  ["79", []],
  ["set up MIG", ["long"]],
  ["node790", ["drain", "install"]],
  ["instaall", ["install"]],
  ["zebra", []],
  ["", []],
  ["(.*[\\", []],
])("ranks the results for %j", (query, addresses) => {
  expect(search(query).map(({ address }) => address)).toEqual(addresses);
});

it("shows the matching line, shortened around the match", () => {
  expect(search("air-gapped")[0]?.text).toBe("Works air-gapped.");
  expect(search("MIG")[0]?.text).toMatch(/^… (before ){8}MIG( after){10,30} …$/);
});
