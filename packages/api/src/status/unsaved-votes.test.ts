import { unsavedVotes } from "@ringrift/cluster-state/internal";
import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";

it.each([
  [true, "The disk is full.", ["The disk is full"]],
  [false, "This server cannot save its history.", []],
])("lists a server by blocksVoting (%s)", (blocksVoting, evidence, texts) => {
  const fault = createFault("server_cannot_save", "node", "cannot save", { evidence });
  expect(unsavedVotes([{ id: "s1", faults: [{ ...fault, blocksVoting, ageSeconds: 0 }] }])).toEqual(texts);
});
