import type { MeshEvent } from "@ringrift/mesh";
import { expect, it, vi } from "vitest";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { StorageHandover } from "./storage-handover.ts";

it.each([
  ["a leader", { mayAct: () => true }, "b"],
  ["a leader that may not act", { mayAct: () => false }, undefined],
  ["a follower", null, undefined],
])("announces a successor for its failing disk only as an acting leader: %s", (_, term, successor) => {
  let now = 1000;
  const onEvent = vi.fn<(listener: (event: MeshEvent) => void) => void>();
  const succession = () => ({ peers: ["b"], eligible: ["b"], votesNeeded: 2, isParticipating: true });
  const handover = new StorageHandover({
    mesh: { onEvent, succession },
    leader: { term },
    probe: { addTasks: vi.fn(), state: () => "failing", isWritable: () => true },
    file: { load: () => null, save: vi.fn() },
    context: { clock: { nowSeconds: () => now }, startedAtSeconds: 0 },
    hasProblem: () => true,
    isBusy: () => false,
  } as never);
  const tasks = createTestRunner(handover);
  const report = { storage: { canStore: true, canVote: true, handover: null } };
  for (; now < 1300; now += 1) {
    onEvent.mock.calls[0]?.[0]({ type: "report", nodeId: "b", report } as never);
    tasks.tick();
  }
  expect(handover.report().handover?.to).toBe(successor);
});
