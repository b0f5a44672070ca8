import { faultCatalog } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { shownFaultName, storedFaultName } from "./fault-names.ts";

const kinds = Object.entries(faultCatalog);

// Only a new kind may change the file. A changed title needs its former one in `formerTitles`.
it("keeps the stored name of every fault kind", async () => {
  const lines = kinds.map(([kind]) => `${kind}: ${storedFaultName(kind)}\n`).sort();
  await expect(lines.join("")).toMatchFileSnapshot("../../testdata/stored-fault-names.txt");
});

it("shows each stored name as its kind's title", () => {
  for (const [kind, { title }] of kinds) expect(shownFaultName(storedFaultName(kind))).toBe(title);
});
