import { podJobId } from "@ringrift/protocol/internal";
import type { OwnedProcess } from "./process-owner.ts";

/** Each pod has such an address of its own. */
const ownAddress = /^(?:localhost|127\.[\d.]+|::1?|0\.0\.0\.0):\d+$/;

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
  // People copy the name into their shell.
  const isShared = (meeting: string): boolean => /^[\w.:-]+$/.test(meeting) && !ownAddress.test(meeting);
  // MASTER_ADDR may have an IPv6 address with or without brackets.
  const meetings = processes.flatMap(({ meeting }) => meeting?.replace(/^\[(.*)\]/, "$1") ?? []);
  return labelled ?? meetings.find(isShared) ?? null;
}
