import { readDecisions } from "@ringrift/decisions/internal";
import type { MeshEvent } from "@ringrift/mesh";
import { createFault } from "@ringrift/protocol";
import { expect, it, vi } from "vitest";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { Leadership, type LeaderTerm } from "./leadership.ts";

const fault = { ...createFault("server_down", "cluster", "down"), ageSeconds: 0 };

/** An elected server with one task, which counts its runs in each term. */
function setUp() {
  const state = { hasLease: true, isWaking: false, isPaused: false, isConfirmed: true };
  const onEvent = vi.fn<(listener: (event: MeshEvent) => void) => () => void>();
  const assertLeader = (): void => {
    if (!state.hasLease) throw new Error("No lease.");
  };
  const tasks = createTestRunner();
  const mesh = { onEvent, assertLeader, isWaking: () => state.isWaking };
  const pause = { by: "", reason: "", at: 0 };
  const cluster = {
    operatorDecisions: () => ({ ...readDecisions(""), ...(state.isPaused && { pause }) }),
    areDecisionsCurrent: () => state.isConfirmed,
  };
  const leader = new Leadership({ nowSeconds: () => 0, nodeId: "a", mesh, tasks, cluster });
  const terms: { readonly term: LeaderTerm; runs: number; ends: number }[] = [];
  leader.every("work", 1000, (term) => {
    const own = { term, runs: 0, ends: 0 };
    terms.push(own);
    term.onEnd(() => own.ends++);
    return { tick: () => own.runs++, faults: () => [fault] };
  });
  const elect = (leaderId: string | null): void =>
    onEvent.mock.calls[0]?.[0]({ type: "leader", leaderId, previous: null, term: 1 });
  elect("a");
  return { state, tasks, leader, terms, elect, term: terms[0]?.term as LeaderTerm };
}

it.each([
  [{}, true, "running"],
  [{ hasLease: false }, false, "unknown"],
  [{ isWaking: true }, false, "unknown"],
  [{ isConfirmed: false }, true, "unknown"],
  [{ isPaused: true }, true, "paused"],
  [{ isPaused: true, isConfirmed: false }, true, "paused"],
])("with %j, a task runs: %s, and automation is %s", (change, mayAct, automation) => {
  const { state, tasks, terms, term } = setUp();
  Object.assign(state, change);
  tasks.tick();
  expect([terms[0]?.runs, term.mayAct(), term.automation()]).toEqual([Number(mayAct), mayAct, automation]);
});

it.each(["a", "b", null])("ends a term for good when %s is elected", (leaderId) => {
  const { tasks, leader, terms, term, elect } = setUp();
  elect(leaderId);
  expect(leader.faults()).toEqual(leaderId === "a" ? [fault] : []);
  elect("a");
  tasks.tick();
  expect(() => term.assertMayAct()).toThrow("a is not the current leader.");
  expect([terms[0], terms.at(-1)]).toMatchObject([
    { runs: 0, ends: 1 },
    { runs: 1, ends: 0 },
  ]);
});
