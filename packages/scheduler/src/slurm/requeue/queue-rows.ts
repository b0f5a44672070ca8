import { SchedulerError } from "@ringrift/protocol/internal";
import { failedWith, runSlurm, type SlurmCall, slurmRecords } from "../commands.ts";
import { jobTimeoutMs, scope, unknownJob, withMarker } from "../queries.ts";

const squeue = ["squeue", ...scope, "--noheader", "--states=all"];
/** squeue then prints an empty field, and exits with 0. */
export const unknownField: RegExp = /Invalid job format specification/;

/**
 * Yields fields of `squeue --Format` for all jobs, or for those that an ID selects. Unset fields are empty.
 *
 * Any field can contain any text, because each ends with a marked timestamp.
 */
export async function* queueRows<Field extends string>(
  call: SlurmCall,
  fields: readonly Field[],
  id?: string,
): AsyncGenerator<Record<Field, string>> {
  const [marked, marker] = withMarker({ timeoutMs: jobTimeoutMs, ...call, failsOn: unknownField });
  const format = `--Format=${fields.map((field) => `${field}:0|,SubmitTime:0`).join("|=,")}|=`;
  const commandLine = [...squeue, format, ...(id === undefined ? [] : [`--jobs=${id}`])];
  let values: string[] = [];
  for await (const text of slurmRecords(marked, commandLine, `|${marker}`)) {
    // The rest of the previous field's timestamp comes first.
    const value = text.replace(values.length === 0 ? /^\d+\|=\n/ : /^\d+\|=/, "").replace(marker, "");
    if (values.push(value === "(null)" ? "" : value) < fields.length) continue;
    yield Object.fromEntries(fields.map((field, index) => [field, values[index]])) as Record<Field, string>;
    values = [];
  }
  if (values.length !== 1 || values[0] !== "")
    throw new SchedulerError("Failed to read Slurm jobs: squeue returned unrecognized output.", {
      code: "SCHEDULER_FAILED",
    });
}

/** Null if no such job exists. */
export async function readRow<Field extends string>(
  call: SlurmCall,
  fields: readonly (Field | "JobID")[],
  id: string,
): Promise<Record<Field | "JobID", string> | null> {
  let found = null;
  try {
    // The ID of an array or a heterogeneous job also selects its other parts.
    for await (const row of queueRows(call, fields, id)) if (row.JobID === id) found = row;
  } catch (error) {
    if (!failedWith(error, unknownJob)) throw error;
  }
  return found;
}

/** A job's `--exclude` as a hostlist expression, in any Slurm version. */
export async function readExclusions(call: SlurmCall, id: string): Promise<string> {
  try {
    const output = await runSlurm(call, ...squeue, "--format=%A|%x", `--jobs=${id}`);
    return new RegExp(`^${id}\\|(.*)`, "m").exec(output)?.[1] ?? "";
  } catch (error) {
    if (failedWith(error, unknownJob)) return "";
    throw error;
  }
}
