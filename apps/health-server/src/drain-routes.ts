import { type EndpointsApp, type Refusals, routeAdder } from "@ringrift/endpoints";
import { operatorSchema, reasonSchema } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import {
  type DrainAnswer,
  drainAnswerSchema,
  drainAnswerSchemaName,
  drainListSchema,
  drainListSchemaName,
  type NodeHealth,
  RingRiftError,
  type SchedulerAccess,
  schedulerNames,
} from "@ringrift/protocol";
import { type FoundNode, findNode, listDrains, type WorkScheduler } from "@ringrift/recovery";
import { z } from "zod";
import { assertAgent, emptyBody, nodeRefusals } from "./node-decision.ts";

export interface DrainRouteParts {
  readonly overview: Pick<Overview, "orchestrator" | "recovery" | "fleet">;
  readonly schedulers: readonly WorkScheduler[];
  readonly token: string | null;
  readonly wallSeconds: () => number;
  /** Has the leader look at the drained nodes soon. */
  readonly onChange: () => void;
}

const slurmNotFound: SchedulerAccess = {
  scheduler: "slurm",
  problem: "The nodes run jobs of Slurm, but this server does not find Slurm, so it cannot drain them.",
  nextStep:
    "Give the server a PATH with `scontrol`. If `slurm.conf` is not in its usual place, set SLURM_CONF.",
};

const drainBody = z
  .strictObject({
    reason: reasonSchema.default(""),
    by: operatorSchema.default(""),
    confirmed: z
      .boolean()
      .default(false)
      .describe("Drain it although more than a tenth of all nodes would be drained then."),
    others: z
      .array(z.string().max(200))
      .max(10_000)
      .default([])
      .describe("Nodes that you drain right after it. They count, too, so that you are asked once."),
  })
  .meta({ id: "DrainBody" });

/** Adds the routes by which an operator gives a node no new jobs. Running jobs go on. */
export function addDrainRoutes(app: EndpointsApp, parts: DrainRouteParts): void {
  const { overview, schedulers, token, wallSeconds, onChange } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", drainRefusals);
  const facts = {
    token,
    parameters: { id: "Id of the node." },
    answers: {
      200: drainAnswerSchema,
      404: "There is no such node.",
      409: "The job scheduler refused it, or it needs `confirmed`. The answer says why.",
      503: "This server has no job scheduler on its host. Ask another one.",
    },
  } as const;
  const answerOf = async (found: FoundNode, node: string, changed: boolean): Promise<DrainAnswer> => {
    const now = changed ? await found.in.look(found.name) : found;
    const drain = now?.drain ?? now?.down ?? null;
    if (changed) onChange();
    return { schema: drainAnswerSchemaName, node, changed, drain: drain && { ...drain, node } };
  };
  let asking: Promise<readonly (SchedulerAccess | null)[]> | null = null;
  /** Anybody may ask, and each question starts processes. So all who ask meanwhile get one answer. */
  const access = async (): Promise<SchedulerAccess[]> => {
    asking ??= Promise.all(schedulers.map((scheduler) => scheduler.access())).finally(() => {
      asking = null;
    });
    const found = (await asking).filter((each) => each !== null);
    const runsSlurm = ({ jobs }: NodeHealth): boolean => jobs?.some(({ kind }) => kind === "slurm") === true;
    return found.length === 0 && overview.fleet().some(runsSlurm) ? [slurmNotFound] : found;
  };
  addRoute("GET /v1/drains", {
    does: "Lists the nodes that get no new jobs, and says whether this server can drain nodes.",
    answers: { 200: drainListSchema },
    handle: async () => ({
      schema: drainListSchemaName,
      schedulers: await access(),
      drains: [...overview.recovery().drains],
      timestamp: wallSeconds(),
    }),
  });
  addRoute("POST /v1/nodes/:id/drain", {
    ...facts,
    does: "Drains a node in its job scheduler: it gets no new jobs, and running jobs finish. A node that is drained already stays as it is.",
    body: drainBody,
    handle: async ({ id, body: { reason, by, confirmed, others } }) => {
      const found = await nodeToChange(parts, id);
      if (found.drain !== null) return await answerOf(found, id, false);
      if (!confirmed) {
        const nodes = overview.fleet().map((node) => node.id);
        const drains = await listDrains([found.in], nodes);
        assertFew(new Set([...drains.map(({ node }) => node), id, ...others]).size, nodes.length);
      }
      await found.in.drain(found, { reason, by, alert: null });
      return await answerOf(found, id, true);
    },
  });
  addRoute("POST /v1/nodes/:id/undrain", {
    ...facts,
    does: "Lets a drained node get new jobs again, and one that Slurm has down.",
    body: emptyBody,
    handle: async ({ id }) => {
      const found = await nodeToChange(parts, id);
      if (found.drain === null && found.down === undefined) return await answerOf(found, id, false);
      await found.in.undrain(found);
      return await answerOf(found, id, true);
    },
  });
}

/** @throws RingRiftError where no job scheduler of this host has the node */
async function nodeToChange({ overview, schedulers }: DrainRouteParts, id: string): Promise<FoundNode> {
  assertAgent(overview.orchestrator, id);
  if (schedulers.length === 0)
    throw new RingRiftError("This server cannot drain nodes: its host has no Slurm and no Kubernetes.", {
      code: "NO_SCHEDULER",
      nextStep:
        "Use a server whose host has one, or the job scheduler's own command. With the Helm chart, set servers.drain=true.",
    });
  const found = await findNode(schedulers, id);
  if (found !== null) return found;
  const names = schedulers.map(({ scheduler }) => schedulerNames[scheduler]).join(" and ");
  throw new RingRiftError(`${names} has no node ${id}.`, {
    code: "NODE_NOT_SCHEDULED",
    nextStep: "Give the agent the name that the node has there, with RINGRIFT_NODE_ID.",
  });
}

/** @throws RingRiftError `MANY_DRAINED` where more than a tenth of all nodes would be drained */
function assertFew(count: number, nodes: number): void {
  if (count <= Math.max(1, nodes / 10)) return;
  // Without a next step: the page and the command ask for it, each in its own way.
  throw new RingRiftError(`${count} of ${nodes} nodes would get no new jobs.`, { code: "MANY_DRAINED" });
}

const drainRefusals: Refusals = {
  ...nodeRefusals,
  NO_SCHEDULER: { status: 503, title: "No job scheduler here" },
  NODE_NOT_SCHEDULED: { status: 409, title: "Unknown to the job scheduler" },
  MANY_DRAINED: { status: 409, title: "Many nodes are drained" },
  NODE_CHANGED: { status: 409, title: "Changed meanwhile" },
  SCHEDULER_FAILED: { status: 409, title: "Refused by the job scheduler" },
};
