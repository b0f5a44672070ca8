import { hasKubernetes } from "@ringrift/kubernetes-client";
import type { Drain } from "@ringrift/protocol";
import { createKubernetes } from "./kubernetes/kubernetes.ts";
import { hasSlurm } from "./slurm/commands.ts";
import { createSlurm } from "./slurm/slurm.ts";
import type { WorkScheduler } from "./work-scheduler.ts";

/** The job schedulers that can be reached from this host. */
export function findSchedulers(
  env: Readonly<Record<string, string | undefined>> = process.env,
): readonly WorkScheduler[] {
  const withPath = {
    ...process.env,
    PATH: [...new Set([env.PATH, process.env.PATH])].filter(Boolean).join(":"),
  };
  return [
    ...(hasSlurm(env) ? [createSlurm(withPath)] : []),
    ...(hasKubernetes(env) ? [createKubernetes(env)] : []),
  ];
}

/** A node's names in a job scheduler: its own, and without its domain. */
export function namesOf(node: string): readonly string[] {
  const [short = node] = node.split(".");
  return short === node ? [node] : [node, short];
}

/** Ignores letter case unless there is an exact match. */
function lookup(entries: readonly (readonly [string, string])[]): (key: string) => string | undefined {
  const exact = new Map(entries);
  const folded = new Map(entries.map(([key, value]) => [key.toLowerCase(), value]));
  return (key) => exact.get(key) ?? folded.get(key.toLowerCase());
}

/**
 * The node in the first of the job schedulers that has it; null where none does. One that fails hides no node of another.
 *
 * @throws SchedulerError
 */
export async function findNode(
  schedulers: readonly WorkScheduler[],
  node: string,
): Promise<FoundNode | null> {
  const looks = await Promise.allSettled(schedulers.map((scheduler) => findIn(scheduler, node)));
  for (const look of looks) if (look.status === "fulfilled" && look.value !== null) return look.value;
  for (const look of looks) if (look.status === "rejected") throw look.reason;
  return null;
}

async function findIn(scheduler: WorkScheduler, node: string): Promise<FoundNode | null> {
  for (const name of namesOf(node)) {
    const found = await scheduler.look(name);
    if (found !== null) return { ...found, in: scheduler };
  }
  return null;
}

export interface FoundNode extends NonNullable<Awaited<ReturnType<WorkScheduler["look"]>>> {
  readonly in: WorkScheduler;
}

/**
 * Every drained node of the job schedulers, by the names that the nodes have here.
 *
 * @throws SchedulerError
 */
export async function listDrains(
  schedulers: readonly WorkScheduler[],
  nodes: Iterable<string>,
): Promise<readonly Drain[]> {
  const idOf = lookup([...nodes].flatMap((id) => namesOf(id).map((name) => [name, id] as const)));
  const drains = (await Promise.all(schedulers.map((scheduler) => scheduler.drains()))).flat();
  return drains.flatMap((drain) => {
    const node = idOf(drain.node);
    return node === undefined ? [] : [{ ...drain, node }];
  });
}
