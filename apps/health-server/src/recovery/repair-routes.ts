import { operatorSchema, reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { operatorName } from "@ringrift/endpoints/internal";
import { repairAnswerSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, refusedOrUndecided } from "../decisions/proposals.ts";
import { cancelRepair } from "./manual-drains.ts";
import { type ManualParts, startManualRepair } from "./manual-repairs.ts";

const repairBody = z
  .strictObject({
    reason: reasonSchema.default(""),
    by: operatorSchema.default(""),
    confirmed: z
      .boolean()
      .default(false)
      .describe("Proceed even if more than 10% of all nodes would be drained, or many are unhealthy."),
    overrideHolds: z
      .array(z.string().max(20))
      .max(1000)
      .default([])
      .describe(
        "The holds to override, each from the `hold` field of a `NODE_HELD` error. `confirmed` overrides none.",
      ),
    others: z.array(z.string().max(200)).max(10_000).default([]).describe("Other nodes in the same batch."),
  })
  .meta({ id: "RepairBody" });

const cancelBody = z.strictObject({ by: operatorSchema.default("") }).meta({ id: "CancelRepairBody" });

export function addRepairRoutes(app: EndpointsApp, parts: ManualParts): void {
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    NO_SCHEDULER: { status: 503, title: "No scheduler available" },
    REPORT_PENDING: { status: 503, title: "Currently unavailable", retryAfterSeconds: 1 },
    MANY_DRAINED: { status: 409, title: "Confirmation required" },
    NODE_HELD: { status: 409, title: "Node held" },
    default: { status: 409, title: "Rejected" },
  });
  const common = {
    role: "operator",
    parameters: { id: "Node ID." },
    answers: { 200: repairAnswerSchema, 404: "Node not found.", ...refusedOrUndecided },
  } as const;
  const schema = "ringrift.repair/1";
  addRoute("POST /v1/nodes/:id/repair", {
    ...common,
    does: "Starts a repair: drains the node, waits until it is empty, saves a support bundle, reboots and validates it. A pass returns it to service, unless it was already drained manually. Another person's drain, or one set directly in the scheduler, requires `overrideHolds`. `GET /v1/nodes/{id}` shows the progress.",
    audit: ({ id, body }, result) =>
      `Repair node ${id}${body.overrideHolds.length > 0 ? " with a hold override" : ""}${result?.changed === false ? " (already in progress)" : ""}`,
    body: repairBody,
    handle: async ({ id, body }, context) => {
      const result = await startManualRepair(parts, id, { ...body, by: operatorName(context, body.by) });
      return { schema, node: id, ...result } as const;
    },
  });
  addRoute("POST /v1/nodes/:id/repair/cancel", {
    ...common,
    does: "Cancels a manual or automatic repair. The node stays drained until an operator undrains it.",
    audit: ({ id }, result) =>
      `Cancel the repair of node ${id}${result?.changed === false ? " (none was open)" : ""}`,
    body: cancelBody,
    handle: async ({ id, body }, context) =>
      ({ schema, node: id, ...(await cancelRepair(parts, id, operatorName(context, body.by))) }) as const,
  });
}
