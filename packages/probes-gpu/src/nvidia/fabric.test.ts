import { expect, it } from "vitest";
import { type Fabric, nvlinkDomain } from "./fabric.ts";

const uuid = "7b968a6d-c8aa-45e1-9e07-e1e51be99c31";
const fabric = (clique: string, state = "Completed"): Fabric => ({
  clique,
  state,
  status: null,
  health: null,
});

it("the NVLink domain is the cluster UUID of the registered GPUs, whatever their cliques", () => {
  expect(nvlinkDomain([null, fabric(`${uuid}.1`), fabric(`${uuid.toUpperCase()}.2`)])).toBe(uuid);
});

it.each([
  ["an all-zero UUID", [fabric(`${uuid.replace(/\w/g, "0")}.0`)]],
  ["an unfinished registration", [fabric(`${uuid}.1`, "In Progress")]],
  ["GPUs that disagree", [fabric(`${uuid}.1`), fabric(`${uuid.replace("7", "8")}.1`)]],
])("there is no NVLink domain with %s", (_, fabrics) => {
  expect(nvlinkDomain(fabrics)).toBeUndefined();
});
