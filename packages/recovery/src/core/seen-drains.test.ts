import type { Drain } from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { drainsWhileSettling } from "./seen-drains.ts";

it("a new leader remembers that an operator appended to an automatic drain's reason", () => {
  const manual: Drain = {
    node: "gpu-1",
    scheduler: "slurm",
    by: "root",
    reason: "Xid 79, hold",
    since: 0,
    alert: null,
    jobs: 0,
    jobIds: [],
  };
  const listed = { ...manual, alert: "k3f9x2m1aa", repairBoot: "0badcafe" };
  expect(drainsWhileSettling([manual], [listed], new Map([["gpu-1", node({ id: "gpu-1" })]]))).toEqual([
    manual,
  ]);
});
