// core: pure
import type { Shape } from "@ringrift/protocol";
import { rebootCauseSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { findCause, newRecords } from "./event-log.ts";

/** A record that was logged longer than this before the end of a boot did not end it. */
const recentSeconds = 600;
/** After this uptime, new records are as likely to come from the current boot. */
const firstReadSeconds = 900;
/** More than one, because single records can be deleted. */
const seenRecords = 8;
const maxSuspects = 32;
const maxEarlierSensors = 512;

/** Times are the host's uptime in seconds, because a BMC's clock is often unset or wrong. */
export const bmcStateSchema = z.object({
  version: z.literal(1),
  bootId: z.string(),
  /** The latest run of the check, which dates the end of the boot. */
  checkedAt: z.number(),
  /** The latest read of the event log in this boot. */
  readAt: z.number().nullable(),
  /** The last records of the log. */
  seen: z.array(z.string()),
  /** Recent records that can explain a reboot, each with the earliest time at which it can have been logged. */
  suspects: z.array(z.object({ record: z.string(), after: z.number() })),
  /** The previous boot, while the first read of this boot can still explain its end. */
  endedBootId: z.string().nullable(),
  rebootCause: rebootCauseSchema.nullable(),
  /** IDs of the sensors that have been present in this boot. */
  sensors: z.array(z.string()),
  /** The same for earlier boots. */
  earlierSensors: z.array(z.string()).optional(),
});
export interface BmcState extends Shape<typeof bmcStateSchema> {}

/** Records a run of the check, whether or not the BMC responds. */
export function withRun(state: BmcState | null, bootId: string, uptime: number): BmcState {
  if (state?.bootId === bootId) {
    const suspects = state.suspects.filter(({ after }) => state.readAt === null || isRecent(after, uptime));
    return { ...state, checkedAt: uptime, suspects };
  }
  // Records that accumulated before the first read, or while the log was unreadable, have no known time.
  const wasCurrent = state !== null && state.readAt !== null && isRecent(state.readAt, state.checkedAt);
  return {
    version: 1,
    bootId,
    checkedAt: uptime,
    readAt: null,
    seen: state?.seen ?? [],
    suspects: wasCurrent ? state.suspects : [],
    endedBootId: wasCurrent ? state.bootId : null,
    rebootCause: null,
    sensors: [],
    earlierSensors: [...new Set([...(state?.sensors ?? []), ...(state?.earlierSensors ?? [])])].slice(
      0,
      maxEarlierSensors,
    ),
  };
}

/** Records a read of the event log during the latest run. */
export function withRecords(state: BmcState, records: readonly string[]): BmcState {
  const { readAt, checkedAt, endedBootId, seen } = state;
  const added = newRecords(records, seen);
  const next = { ...state, readAt: checkedAt, seen: records.slice(-seenRecords), endedBootId: null };
  if (readAt !== null) {
    const suspects = added
      .filter((record) => isRecent(readAt, checkedAt) && findCause([record]) !== null)
      .map((record) => ({ record, after: readAt }));
    return { ...next, suspects: [...state.suspects, ...suspects].slice(-maxSuspects) };
  }
  // A record that the host survived counts only if nothing later explains the reboot.
  const cause = findCause(added) ?? findCause(state.suspects.map(({ record }) => record));
  const isExplained = cause !== null && endedBootId !== null && checkedAt <= firstReadSeconds;
  return { ...next, suspects: [], rebootCause: isExplained ? { ...cause, bootId: endedBootId } : null };
}

function isRecent(time: number, now: number): boolean {
  return now - time <= recentSeconds;
}
