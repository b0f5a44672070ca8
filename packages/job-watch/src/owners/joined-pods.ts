import { podJobId, rendezvousName } from "@ringrift/protocol/internal";
import type { OwnedProcess } from "./process-owner.ts";

/**
 * Gives the processes of pods to the job that their pod is a part of. Its id is `namespace/name`, the same on every node.
 *
 * @param labelled The names of jobs, by the UIDs of their pods.
 */
export function joinPods(
  processes: ReadonlyMap<number, OwnedProcess>,
  labelled: ReadonlyMap<string, string | null>,
): ReadonlyMap<number, OwnedProcess> {
  const byPod = Map.groupBy([...processes.values()].filter(isInNamedPod), ({ owner }) => owner.id);
  const names = new Map([...byPod].map(([uid, own]) => [uid, nameOfJob(own, labelled.get(uid) ?? null)]));
  return new Map(
    [...processes].map(([pid, one]) => {
      const name = isInNamedPod(one) ? (names.get(one.owner.id) ?? null) : null;
      if (name === null) return [pid, one];
      const id = podJobId(one.owner.name.split("/")[0] ?? "", name);
      return [pid, { ...one, owner: { ...one.owner, id, name: id }, pod: one.owner }];
    }),
  );
}

export function isInNamedPod({ owner }: OwnedProcess): boolean {
  return owner.kind === "kubernetes" && owner.name !== "";
}

/** Null for a pod that is a job by itself. */
function nameOfJob(processes: readonly OwnedProcess[], labelled: string | null): string | null {
  // As in a sweep, where each pod of a Job is a whole run with its own rank 0.
  if (processes.some(({ isWhole }) => isWhole)) return null;
  return labelled ?? rendezvousName(processes.flatMap(({ meeting }) => meeting ?? []));
}
