import { expect, it } from "vitest";
import { assertSupported, clusterFeatures } from "./cluster-features.ts";

const servers = [{ nodeId: "a", protocol: 6 }, { nodeId: "b", protocol: 7 }, { nodeId: "unseen" }];
const refusal = (names: string): Error =>
  expect.objectContaining({ code: "SERVER_TOO_OLD", nextStep: `Upgrade ${names} first.` });

it.each([
  "createToken",
  "revokeToken",
  "revokeNode",
  "readmitNode",
  "undoRevocation",
  "validation",
  "repair",
  "usage",
] as const)("%s works during an upgrade from 0.2.0, and is refused beside an older server", (name) => {
  expect(() => assertSupported(clusterFeatures[name], servers)).not.toThrow();
  expect(() => assertSupported(clusterFeatures[name], [...servers, { nodeId: "old", protocol: 5 }])).toThrow(
    refusal("old"),
  );
});

it("a newer feature waits for its own version", () => {
  expect(() => assertSupported({ title: "Example", minProtocol: 7 }, servers)).toThrow(refusal("a"));
});
