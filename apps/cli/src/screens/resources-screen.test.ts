import type { ResourceList } from "@ringrift/protocol";
import type { ResourceGroup } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { resourcesScreen } from "./resources-screen.ts";

const amount = (total: number, idle: number) => ({ total, usable: total, busy: total - idle, idle });

const all: ResourceGroup = {
  by: "all",
  name: "",
  nodes: { total: 4, usable: 3 },
  gpus: { total: 32, usable: 24, busy: 16, idle: 8 },
  cpuCores: amount(768, 200.4),
  memoryBytes: amount(2 ** 43, 2 ** 41),
};

const list = (fields: Partial<ResourceList>): ResourceList => ({
  schema: "ringrift.resources/1",
  groups: [all],
  omittedGroups: 0,
  idleNodes: [],
  overloadedNodes: [],
  unknownNodes: [],
  timestamp: 0,
  ...fields,
});

describe("the screen of resources", () => {
  it("shows what is usable, busy and idle", () => {
    expect(resourcesScreen(list({}), false).split("\n")[1]?.split(/ {2,}/)).toEqual([
      "3 of 4",
      "24 of 32",
      "16",
      "8",
      "200 of 768",
      "2.0 TiB of 8.0 TiB",
      "all nodes",
    ]);
  });

  it("joins nodes that idle for the same reason, and names all of them only when asked", () => {
    const idleNodes = Array.from({ length: 30 }, (_, at) => ({
      node: `n${at}`,
      gpus: 8,
      reason: "8 GPUs unused",
    }));
    expect(resourcesScreen(list({ idleNodes }), false)).toContain("n7 and 22 more: 8 GPUs unused");
    expect(resourcesScreen(list({ idleNodes }), true)).toContain("n29: 8 GPUs unused");
  });

  it("says so where no node is known", () => {
    expect(resourcesScreen(list({ groups: [] }), false)).toBe("No nodes found.");
  });
});
