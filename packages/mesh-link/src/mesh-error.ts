import { RingRiftError } from "@ringrift/protocol";

/** Anything the mesh refuses: bad configuration, unusable files, an act that needs the lease. */
export class MeshError extends RingRiftError {}

/** An agent that does not know a question. */
export function agentTooOld(agent: string, version: string): MeshError {
  return new MeshError(
    `The agent on ${agent} runs version ${version}, which does not support this operation.`,
    {
      code: "AGENT_TOO_OLD",
      nextStep: "Upgrade ringrift-node-agent on that node to the server's version.",
    },
  );
}
