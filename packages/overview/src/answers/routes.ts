import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import {
  daemonListSchema,
  daemonListSchemaName,
  gateAnswerSchema,
  gpuListSchema,
  jobDetailSchema,
  jobListSchema,
  leaderAnswerSchema,
  leaderSchemaName,
  memberListSchema,
  memberListSchemaName,
  nodeDetailSchema,
  nodeDetailSchemaName,
  nodeListSchema,
  nodeListSchemaName,
  pastJobListSchema,
  pipelineAnswerSchema,
  pipelineSchemaName,
  RingRiftError,
  resourceListSchema,
} from "@ringrift/protocol";
import type { Overview } from "../overview.ts";
import { addEventRoute } from "./event-route.ts";

export function unknownNode(id: string, identity: Overview["identity"]): RingRiftError {
  return new RingRiftError(`There is no node ${id}.`, {
    code: "NODE_UNKNOWN",
    nextStep:
      identity.role === "server"
        ? "List all nodes with: ringrift nodes"
        : `This agent answers for ${identity.id} only. Ask a health-server for other nodes.`,
  });
}

/** The reading routes under `/v1`, the same on servers and agents, all answered from memory. */
export function addReadingRoutes(app: EndpointsApp, overview: Overview): void {
  const addRoute = routeAdder(app, "cluster", {
    NODE_UNKNOWN: { status: 404, title: "No such node" },
    JOB_UNKNOWN: { status: 404, title: "No such job" },
  });
  addRoute("GET /v1/nodes", {
    does: "Lists all nodes and counts them by state.",
    answers: { 200: nodeListSchema },
    handle: () => ({
      schema: nodeListSchemaName,
      nodes: overview.nodes(),
      drains: [...overview.recovery().drains],
      schedulable: overview.recovery().schedulable,
      summary: overview.summary(),
      timestamp: overview.wallSeconds(),
    }),
  });
  addRoute("GET /v1/nodes/:id", {
    does: "Gives all that is known about one node.",
    parameters: { id: "Id of the node." },
    answers: { 200: nodeDetailSchema, 404: "There is no such node." },
    handle: ({ id }) => {
      const node = overview.node(id);
      const drain = overview.recovery().drains.find((each) => each.node === id) ?? null;
      const schedulable = overview.recovery().schedulable?.filter((each) => each.node === id);
      if (node !== null) return { schema: nodeDetailSchemaName, node, drain, schedulable };
      throw unknownNode(id, overview.identity);
    },
  });
  addRoute("GET /v1/gpus", {
    does: "Lists the GPUs of all nodes.",
    answers: { 200: gpuListSchema },
    handle: () => overview.gpus(),
  });
  addRoute("GET /v1/resources", {
    does: "Says how many GPUs, cores and how much memory there is, what of it is used, and which nodes idle.",
    answers: { 200: resourceListSchema },
    handle: () => overview.resources(),
  });
  addRoute("GET /v1/jobs", {
    does: "Lists the jobs that use GPUs, and those that ended when a fault began.",
    answers: { 200: jobListSchema },
    handle: () => overview.jobs(),
  });
  addRoute("GET /v1/jobs/:id", {
    does: "Gives all that is known about one job: its ranks, and whether it moves.",
    parameters: { id: "Id of the job, or its name." },
    answers: { 200: jobDetailSchema, 404: "There is no such job now." },
    handle: ({ id }) => {
      const job = overview.job(id);
      if (job !== null) return job;
      throw new RingRiftError(`There is no job ${id} now.`, {
        code: "JOB_UNKNOWN",
        nextStep: "List the jobs that run with: ringrift jobs. Those that ended: ringrift jobs --ended",
      });
    },
  });
  addRoute("GET /v1/past-jobs", {
    does: "Lists the jobs that ended in the last 7 days. It reads the newest 1,000 ends, one for each job and node.",
    answers: { 200: pastJobListSchema },
    handle: () => overview.pastJobs(),
  });
  addRoute("GET /v1/daemons", {
    does: "Lists the daemons of all nodes.",
    answers: { 200: daemonListSchema },
    handle: () => ({ schema: daemonListSchemaName, daemons: overview.daemons() }),
  });
  addRoute("GET /v1/leader", {
    does: "Says which server leads, and whether there is a quorum.",
    answers: { 200: leaderAnswerSchema },
    handle: () => {
      const { leaderId, epoch, elector, quorum, ageSeconds, mesh } = overview.cluster();
      return { schema: leaderSchemaName, leaderId, epoch, elector, quorum, ageSeconds, mesh };
    },
  });
  addRoute("GET /v1/members", {
    does: "Lists all servers and agents with the state of their connections.",
    answers: { 200: memberListSchema },
    handle: () => {
      const { ageSeconds, mesh } = overview.cluster();
      return { schema: memberListSchemaName, members: overview.members(), ageSeconds, mesh };
    },
  });
  addRoute("GET /v1/pipeline", {
    does: "Says whether the pipeline runs, and the state of its stages.",
    answers: { 200: pipelineAnswerSchema },
    handle: () => ({ schema: pipelineSchemaName, ...overview.pipeline() }),
  });
  addRoute("GET /v1/pipeline/gate", {
    does: "Answers the question of a training script: may I run now?",
    answers: {
      200: { meaning: "Yes.", json: gateAnswerSchema },
      409: { meaning: "No, and why.", json: gateAnswerSchema },
    },
    handle: (_, context) => {
      const { state, reasons, known, ageSeconds } = overview.askGate();
      const run = state === "running";
      return context.json({ run, known, reasons, ageSeconds }, run ? 200 : 409);
    },
  });
  addEventRoute(app, overview);
}
