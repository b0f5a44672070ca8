import { readDecisions } from "@ringrift/decisions/internal";
import type { MeshEvent } from "@ringrift/mesh";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { Leadership, type StartWork } from "./leadership.ts";

/** Adds leader tasks, and elects this server. @returns A function that starts another term, or ends this one. */
export function leadWith(
  tasks: TaskRunner,
  work: Readonly<Record<string, StartWork>>,
  isWaking: () => boolean = () => false,
): (isLeader: boolean) => void {
  let emit = (_: MeshEvent): void => undefined;
  const onEvent = (listener: typeof emit): (() => void) => {
    emit = listener;
    return () => undefined;
  };
  const mesh = { onEvent, isWaking, assertLeader: () => undefined };
  const cluster = { operatorDecisions: () => readDecisions(""), areDecisionsCurrent: () => true };
  const leader = new Leadership({ nowSeconds: () => 0, nodeId: "self", mesh, tasks, cluster });
  for (const [name, start] of Object.entries(work)) leader.every(name, 1000, start);
  const elect = (isLeader: boolean): void =>
    emit({ type: "leader", leaderId: isLeader ? "self" : null, previous: null, term: 1 });
  elect(true);
  return elect;
}
