import { parseProcessState } from "@ringrift/files/internal";
import { readRecord } from "../owners/process-owners.ts";

/** The identity whose file permissions apply to a read, with the IDs of the host. */
export interface JobUser {
  readonly uid: number;
  /** The primary group first. */
  readonly groups: readonly number[];
}

export interface JobProcess {
  readonly pid: number;
  readonly startTicks: number;
  /** When it was first seen. */
  readonly uid?: number | undefined;
}

/** For files whose path no job can influence. */
export const rootUser: JobUser = { uid: 0, groups: [0] };

/** Null if the process has exited, or if a setuid program has given it another identity. */
export function readJobUser(
  procRoot: string,
  { pid, startTicks, uid: firstUid }: JobProcess,
): JobUser | null {
  const status = readRecord(`${procRoot}/${pid}/status`);
  if (parseProcessState(readRecord(`${procRoot}/${pid}/stat`))?.startTicks !== startTicks) return null;
  const idsOf = (field: string): readonly number[] =>
    new RegExp(`^${field}:(.*)`, "m").exec(status)?.[1]?.match(/\d+/g)?.map(Number) ?? [];
  const [uid] = idsOf("Uid");
  if (uid === undefined || (firstUid !== undefined && firstUid !== 0 && firstUid !== uid)) return null;
  return { uid, groups: [...idsOf("Gid").slice(0, 1), ...idsOf("Groups")] };
}
