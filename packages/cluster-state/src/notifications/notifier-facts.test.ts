import { createFault, type NodeHealth } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { member, meshStatus } from "../mesh-status.test.kit.ts";
import { notifierFacts } from "./notifier-facts.ts";

const mesh = meshStatus({
  leaderId: null,
  isLeader: false,
  members: ["s2", "s1"].map((id) => member(id, { role: "server" })),
});

it.each([
  [
    "This server cannot save its vote to disk in /data (ENOSPC).",
    "the cluster has no leader: s1 cannot save its vote to disk in /data (ENOSPC)",
  ],
  ["The history cannot be stored.", undefined],
])("blames a missing leader on a disk only if it prevents a vote: %s", (evidence, summary) => {
  const faults = [
    {
      ...createFault("server_cannot_save", "node", "", { evidence }),
      blocksVoting: summary !== undefined,
      ageSeconds: 0,
    },
  ];
  const { outage } = notifierFacts(mesh, (id) => ({ id, faults }) as unknown as NodeHealth);
  expect(outage?.summary).toBe(summary);
  expect(outage?.evidence.includes("s2 cannot save")).toBe(summary !== undefined);
});
