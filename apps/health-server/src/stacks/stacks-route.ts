import { setTimeout as sleep } from "node:timers/promises";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import { type JobDetail, type JobOwner, RingRiftError } from "@ringrift/protocol";
import { errorText, jobStacksSchema } from "@ringrift/protocol/internal";
import { mergeStacks, type NodeResult } from "./merge-stacks.ts";

/** No further node is asked after this time. */
const deadlineMs = 20_000;
const concurrentNodes = 128;
const retryMs = 500;

/** Adds the only route through which frames leave a node. They are returned to the caller and never stored. */
export function addStacksRoute(
  app: EndpointsApp,
  mesh: Pick<Mesh, "ask">,
  findJob: (name: string) => JobDetail | null,
): void {
  const addRoute = routeAdder(app, "cluster", { JOB_UNKNOWN: { status: 404, title: "Job not found" } });
  addRoute("POST /v1/jobs/:id/stacks", {
    does: "Captures the Python stacks of a job's ranks and their workers with py-spy, and groups equal stacks.",
    role: "operator",
    audit: ({ id }) => `Capture stacks of job ${id}`,
    parameters: { id: "Job ID or name." },
    answers: { 200: jobStacksSchema, 404: "No such job is running." },
    handle: async ({ id: name }, context) => {
      const detail = findJob(name);
      if (detail === null || detail.job.endedAt !== null)
        throw new RingRiftError(`Job ${name} was not found among the running jobs.`, {
          code: "JOB_UNKNOWN",
          nextStep: "List running jobs with: ringrift jobs",
        });
      const { kind, id, name: jobName, user, nodes } = detail.job;
      const job = { kind, id, name: jobName, user };
      // The nodes of suspicious ranks come first, in case the deadline passes.
      const all = [...detail.ranks, ...nodes.filter(({ endedAt }) => endedAt === null)];
      const results = await askNodes(mesh, job, [...new Set(all.map(({ node }) => node))]);
      context.header("cache-control", "no-store");
      return context.json(mergeStacks(job, results));
    },
  });
}

async function askNodes(
  mesh: Pick<Mesh, "ask">,
  job: JobOwner,
  nodes: readonly string[],
): Promise<readonly NodeResult[]> {
  const deadline = AbortSignal.timeout(deadlineMs);
  const results: NodeResult[] = [];
  const queue = nodes.entries();
  async function drain(): Promise<void> {
    for (const [index, node] of queue) results[index] = await askNode(mesh, job, node, deadline);
  }
  await Promise.all(nodes.slice(0, concurrentNodes).map(drain));
  return results;
}

async function askNode(
  mesh: Pick<Mesh, "ask">,
  job: JobOwner,
  node: string,
  deadline: AbortSignal,
): Promise<NodeResult> {
  while (!deadline.aborted) {
    try {
      const stacks = await mesh.ask(node, { type: "dump_stacks", job });
      if ("groups" in stacks) return { node, stacks };
      return { node, code: "ANSWER_FAILED", reason: "The agent sent an invalid response." };
    } catch (error) {
      const { code = "ANSWER_FAILED", nextStep = "" } = error instanceof RingRiftError ? error : {};
      if (code !== "QUESTIONS_FULL")
        return { node, code, reason: `${errorText(error)} ${nextStep.slice(0, 400)}`.trim() };
      await sleep(retryMs);
    }
  }
  return {
    node,
    code: "NOT_ASKED",
    reason: `The node was not queried within the limit of ${deadlineMs / 1000} s.`,
  };
}
