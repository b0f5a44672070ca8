import { fileSystemStates } from "@ringrift/probe-kit/internal";
import type { Shape } from "@ringrift/protocol";
import { gpuErrorSchema } from "@ringrift/protocol/internal";
import { z } from "zod";

const text = z.string().max(2000);
const count = z.number().min(0);

const loggedFault = z.object({
  /** Lines of the same key are the same fault. */
  key: text,
  /** Bus id, device or interface that it is about. */
  subject: text,
  severity: z.enum(["info", "warning", "error", "critical"]),
  action: z.enum(["ignore", "restart_app", "reset_gpu", "reboot", "inspect_hardware"]),
  reason: text,
  advice: text,
  /** Only where the line had better words than its rule. */
  summary: text.optional(),
  /** How long after its last line it is over, if nothing ends it before. */
  windowSeconds: count,
  /** Lines within the window from which on it is a fault; a link may go down once. */
  needed: count,
});
/** One kind of fault of one thing, as a line of the log describes it. */
export interface LoggedFault extends Shape<typeof loggedFault> {}

const keptFault = loggedFault.extend({
  bootId: text,
  firstAt: z.number(),
  lastAt: z.number(),
  count,
  /** Where the file system was last seen mounted. */
  mountPoint: text.optional(),
});
/** A fault that is still open. Times are seconds since 1970. */
export interface KeptFault extends Shape<typeof keptFault> {}

/** `code` is a number, or `other` past the limit. */
const errorCount = z.object({ kind: z.enum(["xid", "sxid"]), busId: text, code: text, count });
/** How often each error of each GPU was written, over all starts and boots. */
export interface ErrorCount extends Shape<typeof errorCount> {}

const programFailure = z.object({
  busId: text,
  /** Of the GPU that stood there then; empty where it is not known. */
  uuid: text,
  program: text,
  lastAt: z.number(),
  /** It hit other GPUs at the same time, so the program is the cause. */
  hitOthers: z.boolean().optional(),
});
/** A program that made an error on a GPU. */
export interface ProgramFailure extends Shape<typeof programFailure> {}

const recurring = z.object({ key: text, boots: z.array(text).max(8), lastAt: z.number() });
/** The boots in which one fault was seen. */
export interface Recurring extends Shape<typeof recurring> {}

const cursor = z.object({ source: z.enum(["kmsg", "journald", "file"]), bootId: text, position: text });
/** Up to where a log was read. */
export interface KernelLogCursor extends Shape<typeof cursor> {}

const kernelMemory = z.object({
  bootId: text,
  gpuFaults: z.array(keptFault).max(256),
  hostFaults: z.array(keptFault).max(256),
  errors: z.array(gpuErrorSchema).max(64),
  errorCounts: z.array(errorCount).max(256),
  kindCounts: z.record(z.string().max(64), count),
  /** Absent in what older versions saved. */
  programFailures: z.array(programFailure).max(256).optional(),
  recurring: z.array(recurring).max(64),
  /** GPUs of this boot belong to virtual machines. Absent in what older versions saved. */
  passesGpusOn: z.boolean().optional(),
  /** By block device. Absent in what older versions saved. */
  fileSystems: z.record(text, z.enum(fileSystemStates)).optional(),
});
/** What outlives a restart of the agent; of another boot only counts, errors and recurrence do. */
export interface KernelMemory extends Shape<typeof kernelMemory> {}

export const kernelLogSchema = z.object({
  version: z.literal(1),
  cursor: cursor.nullable(),
  faults: kernelMemory,
});
