import { createFault, type FaultKind, type OpenFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { openAlert } from "./alert-step.ts";
import { isHeld, markHidden, type RebootFacts } from "./reboots.ts";
import type { AlertNode } from "./visibility.ts";

const fault = (kind: FaultKind): OpenFault => ({
  ...createFault(kind, "mount:/data", "ext4"),
  ageSeconds: 90,
});
const rebooted = { id: "a", link: "alive", bootId: "two", pendingChecks: [] } as unknown as AlertNode;
const drained = { mayBeDrained: () => true } as unknown as RebootFacts;

it.each<[FaultKind, FaultKind[], boolean]>([
  ["filesystem_read_only", ["filesystem_needs_check"], true],
  ["filesystem_damaged", ["filesystem_needs_check"], true],
  ["filesystem_needs_check", ["filesystem_needs_check"], false],
  ["filesystem_needs_check", [], false],
])("%s before a reboot and %j after it holds a drained node: %s", (before, after, holds) => {
  const alert = { ...openAlert({ id: "1", node: "a", returns: 0 }, fault(before), 0), boot: "one" };
  const marked = markHidden(alert, rebooted, after.map(fault), () => true);
  expect([marked.isHidden === true, isHeld(marked, rebooted, drained)]).toEqual([holds, holds]);
});
