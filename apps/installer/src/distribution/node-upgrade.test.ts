import { expect, it } from "vitest";
import { chooseOffer } from "./node-upgrade.ts";

const offer = (server: string, build: string, x64 = "sum", version = "0.4.0") => ({
  server,
  script: `version='${version}'\nbuild='${build}'\nsum_x64='${x64}'\n`,
});
const nothing = { server: "npm", script: "" };

it("fetches another build from a server that has its archive", () => {
  expect(chooseOffer([nothing, offer("a", "new", ""), offer("b", "new")], "old", "x64")).toEqual(
    offer("b", "new"),
  );
  expect(chooseOffer([nothing, offer("a", "new")], "new", "x64")).toEqual([]);
});

it.each([
  [[offer("a", "new"), offer("b", "old")], /differ.*a runs .*new.*b runs .*old/],
  [[offer("a", "new", "")], /an archive for x64/],
  [[offer("a", "new", "sum", "0.3.0")], /Upgrade them to 0.4.0 first/],
  [[nothing], /an archive for x64/],
  [[], /No server reported/],
])("keeps its version, and says why", (offers, reason) => {
  expect(chooseOffer(offers, "old", "x64")).toEqual([expect.stringMatching(reason)]);
});
