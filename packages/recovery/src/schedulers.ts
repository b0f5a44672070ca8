import { hasKubernetes } from "@ringrift/kubernetes-client";
import type { Drain } from "@ringrift/protocol";
import { matchNodes } from "@ringrift/scheduler";
import { hasSlurm } from "@ringrift/scheduler/internal";
import { createKubernetes } from "./kubernetes/kubernetes.ts";
import { listNames, recentNames } from "./scheduler-names.ts";
import { createSlurm } from "./slurm/slurm.ts";
import type { ScheduledNode, WorkScheduler } from "./work-scheduler.ts";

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

/** The names to query for a node: its own, and without its domain. Only `matchNodes` decides which is the node. */
export function namesOf(node: string): readonly string[] {
  const [short = node] = node.split(".");
  return short === node ? [node] : [node, short];
}

/**
 * The node in the first of the job schedulers that has it; null where none does. One that fails hides no node of another.
 *
 * @param nodes All node IDs. A scheduler name that belongs to another of them, or fits several, is not this node.
 * @throws SchedulerError
 */
export async function findNode(
  schedulers: readonly WorkScheduler[],
  node: string,
  nodes: readonly string[] = [],
): Promise<FoundNode | null> {
  const looks = await Promise.allSettled(schedulers.map((scheduler) => findIn(scheduler, node, nodes)));
  for (const look of looks) if (look.status === "fulfilled" && look.value !== null) return look.value;
  for (const look of looks) if (look.status === "rejected") throw look.reason;
  return null;
}

async function findIn(
  scheduler: WorkScheduler,
  node: string,
  nodes: readonly string[],
): Promise<FoundNode | null> {
  let candidate: ScheduledNode | null = null;
  for (const name of namesOf(node)) candidate ??= await scheduler.look(name);
  if (candidate?.name === node) return { ...candidate, in: scheduler };
  const names = [...(await listNames(scheduler)), ...(candidate === null ? [] : [candidate.name])];
  const [name] = [...matchNodes(names, [node, ...nodes])].find(([, id]) => id === node) ?? [];
  // Read last, because the caller acts on this state.
  const found = name === undefined ? null : await scheduler.look(name);
  return found && { ...found, in: scheduler };
}

export interface FoundNode extends NonNullable<Awaited<ReturnType<WorkScheduler["look"]>>> {
  readonly in: WorkScheduler;
}

/**
 * Every drained node of the job schedulers, by the names that the nodes have here.
 *
 * @param before The previous result. A drain stays with its node when another node makes its name ambiguous.
 * @throws SchedulerError
 */
export async function listDrains(
  schedulers: readonly WorkScheduler[],
  nodes: Iterable<string>,
  before: readonly Drain[] = [],
): Promise<readonly Drain[]> {
  const ids = new Set(nodes);
  return (await Promise.all(schedulers.map((scheduler) => drainsIn(scheduler, ids, before)))).flat();
}

async function drainsIn(
  from: WorkScheduler,
  ids: ReadonlySet<string>,
  before: readonly Drain[],
): Promise<readonly Drain[]> {
  const drains = await from.drains();
  const drained = drains.map(({ node }) => node);
  if (drained.every((name) => ids.has(name))) return drains;
  const matches = matchNodes([...drained, ...(await recentNames(from))], ids);
  const matched = new Set(matches.values());
  const kept = matchNodes(
    drained.filter((name) => !matches.has(name)),
    before.flatMap(({ node, scheduler }) =>
      scheduler === from.scheduler && ids.has(node) && !matched.has(node) ? node : [],
    ),
  );
  return drains.flatMap((drain) => {
    const node = matches.get(drain.node) ?? kept.get(drain.node);
    return node === undefined ? [] : [{ ...drain, node }];
  });
}
