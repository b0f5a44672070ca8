import { operatorSchema, reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, type Refusals, routeAdder } from "@ringrift/endpoints";
import { operatorName } from "@ringrift/endpoints/internal";
import { type NodeHealth, RingRiftError, type SchedulerAccess } from "@ringrift/protocol";
import { type DrainResponse, drainAnswerSchema, drainListSchema } from "@ringrift/protocol/internal";
import { finishedRebootAt } from "@ringrift/recovery/internal";
import type { NodeRef, SchedulerReader } from "@ringrift/scheduler/internal";
import { z } from "zod";
import { emptyBody, nodeRefusals } from "../decisions/proposals.ts";
import { drainManually } from "./manual-drains.ts";
import { type ManualParts, nodeToChange } from "./manual-repairs.ts";
import type { SilenceOutcome } from "./planned-work.ts";

interface DrainHooks {
  readonly isRepairEnabled: () => boolean;
  readonly isRequeueEnabled: () => boolean;
  /** Stops a running validation. @throws RingRiftError if the node must not be undrained yet */
  readonly beforeUndrain: (node: string) => Promise<void>;
  readonly afterUndrain: (node: string) => Promise<SilenceOutcome>;
}

const slurmNotFound: SchedulerAccess = {
  scheduler: "slurm",
  problem: "The nodes run Slurm jobs, but Slurm was not found on this server, so it cannot drain them.",
  nextStep:
    "Add `scontrol` to the server's PATH. If `slurm.conf` is not in its default location, set SLURM_CONF.",
};

const drainBody = z
  .strictObject({
    reason: reasonSchema.default(""),
    by: operatorSchema.default(""),
    confirmed: z
      .boolean()
      .default(false)
      .describe("Proceed even if more than 10% of all nodes would be drained."),
    others: z
      .array(z.string().max(200))
      .max(10_000)
      .default([])
      .describe(
        "Other nodes in the same batch. They count toward the limit, so that confirmation is required only once.",
      ),
  })
  .meta({ id: "DrainBody" });

export function addDrainRoutes(app: EndpointsApp, parts: ManualParts, hooks: DrainHooks): void {
  const { cluster, inventory, onChange } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", drainRefusals);
  const common = {
    parameters: { id: "Node ID." },
    answers: {
      200: drainAnswerSchema,
      404: "Node not found.",
      409: "The scheduler rejected the request, or `confirmed` is required. See `detail`.",
      503: "No scheduler is available on this server. Try another server.",
    },
  } as const;
  const responseOf = async (found: NodeRef, node: string, changed: boolean): Promise<DrainResponse> => {
    const now = changed ? await found.in.look(found.name) : found;
    const drain = now?.drain ?? now?.down ?? null;
    if (changed) onChange();
    return { schema: "ringrift.drain/1" as const, node, changed, drain: drain && { ...drain, node } };
  };
  let pendingAccess: Promise<readonly (SchedulerAccess | null)[]> | null = null;
  /** Any viewer can request this, and each check starts processes, so concurrent requests share one. */
  const access = async (): Promise<SchedulerAccess[]> => {
    pendingAccess ??= Promise.all(
      inventory.schedulers.map((scheduler) => accessTo(scheduler, hooks)),
    ).finally(() => {
      pendingAccess = null;
    });
    const found = (await pendingAccess).filter((each) => each !== null);
    const runsSlurm = ({ jobs }: NodeHealth): boolean => jobs?.some(({ kind }) => kind === "slurm") === true;
    return found.length === 0 && cluster.fleet().some(runsSlurm) ? [slurmNotFound] : found;
  };
  addRoute("GET /v1/drains", {
    does: "Lists drained nodes, and whether this server can drain nodes.",
    role: "viewer",
    answers: { 200: drainListSchema },
    handle: async () => ({
      schema: "ringrift.drains/1" as const,
      schedulers: await access(),
      drains: [...cluster.recovery().drains],
      timestamp: cluster.wallSeconds(),
    }),
  });
  addRoute("POST /v1/nodes/:id/drain", {
    ...common,
    does: "Drains a node in the scheduler: no new jobs are scheduled, and running jobs continue. It replaces an automatic drain and cancels a repair. Any other drain is left unchanged.",
    role: "operator",
    audit: ({ id }, result) =>
      `Drain node ${id}${result?.changed === false ? " (already drained)" : ""}${result?.canceledRepair ? " and cancel its repair" : ""}`,
    body: drainBody,
    handle: async ({ id, body: { reason, by, confirmed, others } }, context) => {
      const found = await nodeToChange(parts, id);
      if (found.drain === null && !confirmed) {
        const nodes = new Set(cluster.fleet().map((node) => node.id));
        const drains = (await inventory.drains(found.in)).filter(({ node }) => nodes.has(node));
        assertWithinDrainLimit(new Set([...drains.map(({ node }) => node), id, ...others]).size, nodes.size);
      }
      const result = await drainManually(parts, found, { reason, by: operatorName(context, by) });
      return { schema: "ringrift.drain/1" as const, node: id, ...result };
    },
  });
  addRoute("POST /v1/nodes/:id/undrain", {
    ...common,
    does: "Returns a drained node, or one that is down in Slurm, to service. A running validation is aborted first, and the node's drain silence ends.",
    role: "operator",
    audit: ({ id }, result) =>
      `Undrain node ${id}${result?.changed === false ? " (was not drained)" : ""}${result?.unsilenced ? " and end its silence" : ""}`,
    body: emptyBody,
    handle: async ({ id }) => {
      const found = await nodeToChange(parts, id);
      const isOut = found.drain !== null || found.down !== undefined;
      if (isOut) {
        await hooks.beforeUndrain(id);
        await inventory.undrain(found, finishedRebootAt(cluster.recovery(), id));
      }
      // A node that is still down can accept jobs at any moment, so its silence ends too.
      const silences = await hooks.afterUndrain(id);
      return { ...(await responseOf(found, id, isOut)), ...silences };
    },
  });
}

async function accessTo(
  scheduler: SchedulerReader,
  { isRepairEnabled, isRequeueEnabled }: DrainHooks,
): Promise<SchedulerAccess | null> {
  const access = await scheduler.access();
  if (access?.problem !== null) return access;
  return {
    ...access,
    ...(isRepairEnabled() && { rebootWarnings: await scheduler.rebootWarnings?.() }),
    ...(isRequeueEnabled() && { restartWarnings: await scheduler.restartWarnings?.() }),
  };
}

/** @throws RingRiftError `MANY_DRAINED` if more than 10% of all nodes would be drained */
function assertWithinDrainLimit(count: number, nodes: number): void {
  if (count <= Math.max(1, nodes / 10)) return;
  // No next step: the dashboard and the CLI each have their own confirmation prompt.
  throw new RingRiftError(`${count} of ${nodes} nodes would be out of service.`, { code: "MANY_DRAINED" });
}

const drainRefusals: Refusals = {
  ...nodeRefusals,
  NO_SCHEDULER: { status: 503, title: "No scheduler available" },
  NODE_NOT_SCHEDULED: { status: 409, title: "Node not found in the scheduler" },
  MANY_DRAINED: { status: 409, title: "Confirmation required" },
  NODE_BUSY: { status: 409, title: "Validation still stopping" },
  NODE_CHANGED: { status: 409, title: "Concurrent change" },
  REPAIR_UNCONFIRMED: { status: 409, title: "Repair not canceled" },
  SCHEDULER_FAILED: { status: 409, title: "Rejected by the scheduler" },
};
