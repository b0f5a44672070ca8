import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { describeRas, hasStartedTraining, isHung, isRasFailure, rasNodes } from "@ringrift/jobs/internal";
import type { Mesh } from "@ringrift/mesh";
import { type JobDetail, RingRiftError } from "@ringrift/protocol";
import { errorText, jobRasSchema } from "@ringrift/protocol/internal";

/** Adds an operator's explicit query, which replaces only the consent of the job's owner. */
export function addRasRoute(
  app: EndpointsApp,
  mesh: Pick<Mesh, "ask">,
  { jobTracker }: Pick<ClusterState, "jobTracker">,
  findJob: (name: string) => JobDetail | null,
): void {
  const addRoute = routeAdder(app, "cluster", { RAS_REFUSED: { status: 409, title: "No NCCL RAS report" } });
  addRoute("POST /v1/jobs/:id/nccl-ras", {
    does: "Queries NCCL's RAS service in a job that may be stuck, even without its owner's consent.",
    role: "operator",
    audit: ({ id }) => `Query NCCL RAS of job ${id}`,
    parameters: { id: "Job ID or name." },
    answers: { 200: jobRasSchema, 409: "The query was refused, or failed." },
    handle: async ({ id: name }) => {
      const { kind, id } = findJob(name)?.job ?? {};
      const snapshot = jobTracker.snapshot();
      const [job] = snapshot.running((run) => run.kind === kind && run.id === id).values();
      if (job === undefined || !isHung(job.judged)) throw refusal("The job is not suspected of a hang.");
      if (!hasStartedTraining(job.run)) throw refusal("The job may still be starting.");
      const failures: string[] = [];
      const question = { type: "query_ras", job: job.owner, isExplicit: true } as const;
      for (const { node } of rasNodes(job.run)) {
        const response = await mesh.ask(node, question).catch((error) => ({ error }));
        const finding = "ras" in response ? response.ras : undefined;
        const text = finding && `${describeRas(job.run, finding).evidence[0]}.`;
        if (text && !isRasFailure(finding)) return { schema: jobRasSchema.shape.schema.value, text };
        failures.push(`${node}: ${text ?? errorText("error" in response && response.error)}`);
      }
      throw refusal(
        failures.join(" ") || "No responding agent of the job has ncclRas and jobStacks enabled.",
      );
    },
  });
}

function refusal(why: string): RingRiftError {
  return new RingRiftError(why, { code: "RAS_REFUSED", nextStep: "See: ringrift manual nccl-ras" });
}
