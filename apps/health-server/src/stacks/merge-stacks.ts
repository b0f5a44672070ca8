// core: pure
import type { JobOwner } from "@ringrift/protocol";
import type { JobStacks, NodeStacks } from "@ringrift/protocol/internal";

type Group = JobStacks["groups"][number];

/** What one node returned. */
export type NodeResult =
  { readonly node: string; readonly stacks: NodeStacks } | JobStacks["missingNodes"][number];

/** A running job can have a different stack in every process. */
const maxGroups = 200;

/** Groups equal stacks across nodes. */
export function mergeStacks(job: JobOwner, results: readonly NodeResult[]): JobStacks {
  const answered = results.filter((result) => "stacks" in result);
  const parts = answered.flatMap(({ node, stacks }) =>
    stacks.groups.flatMap(({ processes, ...stack }) =>
      processes.map((target) => ({ stack, target: { ...target, node } })),
    ),
  );
  const groups = [
    ...Map.groupBy(parts, ({ stack, target }) => `${target.isWorker} ${stack.fingerprint}`).values(),
  ]
    .flatMap((members): Group[] =>
      members[0] === undefined
        ? []
        : [{ ...members[0].stack, processes: members.map(({ target }) => target) }],
    )
    .sort(oddFirst);
  const omitted = [
    ...answered.map(({ stacks }) => stacks.omittedProcesses),
    ...groups.slice(maxGroups).map(({ processes }) => processes.length),
  ];
  return {
    schema: "ringrift.job-stacks/1",
    job,
    groups: groups.slice(0, maxGroups),
    failures: answered.flatMap(({ node, stacks }) =>
      stacks.failures.map((failure) => ({ ...failure, node })),
    ),
    missingNodes: results.filter((result) => "code" in result),
    omittedProcesses: omitted.reduce((sum, count) => sum + count, 0),
  };
}

function oddFirst({ processes: a }: Group, { processes: b }: Group): number {
  return (
    Number(a[0]?.isWorker) - Number(b[0]?.isWorker) ||
    a.length - b.length ||
    (a[0]?.rank ?? 0) - (b[0]?.rank ?? 0)
  );
}
