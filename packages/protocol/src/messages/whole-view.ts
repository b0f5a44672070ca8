import { z } from "zod";
import { openFaultSchema } from "../faults/fault.ts";
import { nodeRoles, nodeStates } from "../health/health.ts";
import { alertSchema } from "./alert.ts";
import { jobSlowdownSchema } from "./job-slowdown.ts";
import { clusterScoreSchema, gateDecisionSchema, nodeCountsSchema } from "./leader-view.ts";
import { notificationSchema } from "./notification.ts";
import { ownerStateSchema } from "./owner-queue.ts";
import { drainSchema, recoveryMemorySchema } from "./recovery.ts";
import { topologyGroupSchema } from "./topology.ts";

const id = z.string().max(200);
const seconds = z.number().min(0);

/** A whole `LeaderView`, which only servers read. Who reads one bounds its size. */
export const leaderViewSchema = z.object({
  gate: gateDecisionSchema,
  score: clusterScoreSchema,
  counts: nodeCountsSchema,
  faults: z.array(openFaultSchema),
  nodes: z.array(
    z.object({
      id,
      role: z.enum(nodeRoles),
      state: z.enum(nodeStates),
      faults: z.array(openFaultSchema),
      stoppedSeconds: seconds.nullable(),
    }),
  ),
  alerts: z.array(alertSchema),
  notifications: z.array(notificationSchema),
  recovery: recoveryMemorySchema.extend({ drains: z.array(drainSchema) }).optional(),
  returned: z.array(z.tuple([id, seconds])).optional(),
  owners: ownerStateSchema.optional().catch(undefined),
  slowdowns: z.array(jobSlowdownSchema).optional().catch(undefined),
  topology: z.array(topologyGroupSchema).optional(),
  omitted: z.int().min(0),
  isSettled: z.boolean(),
  nodeListRevision: z.int().min(0).optional(),
});
