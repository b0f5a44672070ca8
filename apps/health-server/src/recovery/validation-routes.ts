import type { ClusterState } from "@ringrift/cluster-state/internal";
import { operatorSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { operatorName } from "@ringrift/endpoints/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  fabricLimits,
  fabricRunSchema,
  isRebooting,
  shellWord,
  type Validation,
  type ValidationAnswer,
  validationAnswerSchema,
  validationListSchema,
} from "@ringrift/protocol/internal";
import {
  findEmptyNode,
  type MaintenanceLinks,
  startFabricTest,
  startValidation,
} from "@ringrift/recovery/internal";
import { z } from "zod";
import { assertAgent } from "../decisions/proposals.ts";
import { agentRefusals, agentResponses } from "../nodes/daemon-routes.ts";

export interface ValidationParts extends Pick<MaintenanceLinks, "inventory" | "send"> {
  readonly cluster: Pick<ClusterState, "orchestrator" | "recovery" | "fleet">;
}

const body = z.strictObject({ by: operatorSchema.default("") }).meta({ id: "ValidationBody" });
const fabricBody = body.extend({ run: fabricRunSchema }).meta({ id: "FabricTestBody" });

export function addValidationRoutes(app: EndpointsApp, parts: ValidationParts): void {
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...agentRefusals,
    NO_SCHEDULER: { status: 503, title: "No scheduler available" },
    default: { status: 409, title: "Rejected" },
  });
  const common = { role: "operator", parameters: { id: "Node ID." }, body } as const;
  const answers = { ...agentResponses, 200: validationAnswerSchema, 404: "Node not found." } as const;
  addRoute("GET /v1/validations", {
    does: "Lists the latest validation of each node. Earlier results are `VALIDATION_FINISHED` events.",
    role: "viewer",
    answers: { 200: validationListSchema },
    handle: () => ({
      schema: "ringrift.validations/1" as const,
      validations: parts.cluster.orchestrator
        .getNodes()
        .flatMap(({ id, link, maintenance: { validation } = {} }) =>
          validation === undefined ? [] : { node: id, isConnected: link === "alive", validation },
        ),
    }),
  });
  addRoute("POST /v1/nodes/:id/validate", {
    ...common,
    does: "Starts the node's active tests, or returns the validation that is already running. Poll `GET /v1/validations` for its progress and result.",
    audit: ({ id }) => `Validate node ${id}`,
    answers: { ...answers, 409: "The node is not drained, empty and idle. See `detail`." },
    handle: async ({ id, body: { by } }, context) => {
      assertAgent(parts.cluster.orchestrator, id);
      assertNoRebootDue(parts, id);
      const empty = await findEmptyNode(parts, id);
      const { maintenance } = await startValidation(
        parts,
        id,
        empty,
        operatorName(context, by).slice(0, 100),
        parts.cluster.fleet().find((node) => node.id === id)?.faults,
      );
      return responseOf(id, maintenance.validation);
    },
  });
  addRoute("POST /v1/nodes/:id/validate/fabric", {
    ...common,
    body: fabricBody,
    does: "Adds the node to a fabric test, or returns the fabric test that it is already running. Add at least 3 nodes with the same `run`, without pauses of 10 s or more. Poll `GET /v1/validations` for the progress and the results.",
    audit: ({ id }) => `Test the fabric ports of node ${id}`,
    answers: { ...answers, 409: "The node is not drained, empty and idle. See `detail`." },
    handle: async ({ id, body: { by, run } }, context) => {
      assertAgent(parts.cluster.orchestrator, id);
      assertFabricTestable(parts, id);
      const empty = await findEmptyNode(parts, id);
      const operator = operatorName(context, by).slice(0, 100);
      return responseOf(id, (await startFabricTest(parts, id, empty, operator, run)).maintenance.validation);
    },
  });
  addRoute("POST /v1/nodes/:id/validate/abort", {
    ...common,
    does: "Aborts the node's running validation. `result` is null if its tests are still stopping.",
    audit: ({ id }) => `Abort the validation of node ${id}`,
    answers: { ...answers, 409: "No validation is running." },
    handle: async ({ id, body: { by } }, context) => {
      assertAgent(parts.cluster.orchestrator, id);
      const operator = operatorName(context, by).slice(0, 100) || "an operator";
      return responseOf(id, await abortValidation(parts, id, `Stopped by ${operator}.`));
    },
  });
}

/**
 * Stops a node's tests before a job can start there. An unreachable agent stops them itself when its lease expires.
 *
 * @throws RingRiftError `NODE_BUSY` if they are still running
 */
export async function stopTestsForUndrain(parts: ValidationParts, node: string): Promise<void> {
  const validation = await abortValidation(parts, node, "An operator requested an undrain.").catch(
    () => undefined,
  );
  if (validation?.result === null)
    throw new RingRiftError(`The validation of ${node} was aborted, but its tests are still stopping.`, {
      code: "NODE_BUSY",
      nextStep: "The node remains drained. Try again in a few seconds.",
    });
}

/** @returns undefined if none was running */
async function abortValidation(
  { cluster, send }: ValidationParts,
  node: string,
  reason: string,
): Promise<Validation | undefined> {
  const running = cluster.orchestrator.getNodeHealth(node)?.maintenance?.validation;
  if (running?.result !== null) return undefined;
  return (await send(node, { type: "abort", id: running.id, reason })).maintenance.validation;
}

function assertNoRebootDue({ cluster }: ValidationParts, node: string): void {
  if (cluster.recovery().repairs?.some((repair) => repair.node === node && isRebooting(repair)))
    throw new RingRiftError(`A repair is rebooting ${node}, and will validate it afterward.`, {
      code: "NODE_BUSY",
      nextStep: `Follow its progress with: ringrift node ${shellWord(node)}`,
    });
}

/** A node has one latest validation, and a running repair depends on its own. */
function assertFabricTestable({ cluster }: ValidationParts, node: string): void {
  if (cluster.recovery().repairs?.some((repair) => repair.node === node && repair.state === "running"))
    throw new RingRiftError(`A repair of ${node} is running.`, {
      code: "NODE_BUSY",
      nextStep: `Wait for it, or take the node over: ringrift drain ${shellWord(node)} --reason "fabric test"`,
    });
  const testing = cluster.orchestrator
    .getNodes()
    .filter(
      ({ id, maintenance: { validation } = {} }) => id !== node && validation?.fabric && !validation.result,
    );
  if (testing.length >= fabricLimits.nodes)
    throw new RingRiftError(`Fabric tests are limited to ${fabricLimits.nodes} nodes at a time.`, {
      code: "NODE_BUSY",
      nextStep: "Test the remaining nodes afterward.",
    });
}

function responseOf(node: string, validation: Validation | undefined): ValidationAnswer {
  if (validation === undefined)
    throw new RingRiftError(`No validation is running on ${node}.`, { code: "NO_VALIDATION" });
  return { schema: "ringrift.validation/1", node, validation };
}
