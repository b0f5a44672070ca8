import { constants } from "node:fs";
import type { ProcessState } from "@ringrift/files/internal";
import type { Descriptors } from "../output/descriptors.ts";

/** Temporary files, and the logs of torchrun and Ray, which create a directory for each launch. */
const neverReopened = / \(deleted\)$|\/attempt_\d+\/\d+\/std(?:out|err)\.log$|\/session_[\d_-]+\/logs\//;

/** Whether output of the writers reaches a file without `O_APPEND`, directly or through pipes within the job. */
export function hasTruncatingRedirect(
  writers: readonly ProcessState[],
  job: readonly ProcessState[],
  { descriptorsOf, targetOf, writeFlagsOf }: Descriptors,
): boolean {
  const byInput = Map.groupBy(job, ({ pid }) => targetOf(pid, 0));
  const reached = new Set(writers);
  for (const { pid, name } of reached)
    for (const fd of name === "tee" ? descriptorsOf(pid).filter((each) => each !== "0") : [1, 2]) {
      const [target, flags] = [targetOf(pid, fd), writeFlagsOf(pid, fd)];
      if (flags !== null && (flags & constants.O_APPEND) === 0 && !neverReopened.test(target)) return true;
      for (const reader of (target.startsWith("pipe:") && byInput.get(target)) || []) reached.add(reader);
    }
  return false;
}
