import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { unsavedVotes } from "./own-faults.ts";

it.each([
  [true, "The disk is full.", ["The disk is full"]],
  [false, "This server cannot save its history.", []],
  [undefined, "This server cannot save its vote.", ["s1 cannot save its vote"]],
  [undefined, "ENOSPC", []],
])(
  "lists a server by blocksVoting (%s), and an older one by its evidence",
  (blocksVoting, evidence, texts) => {
    const fault = createFault("server_cannot_save", "node", "cannot save", { evidence });
    expect(unsavedVotes([{ id: "s1", faults: [{ ...fault, blocksVoting, ageSeconds: 0 }] }])).toEqual(texts);
  },
);
