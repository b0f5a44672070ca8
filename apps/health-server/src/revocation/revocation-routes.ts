import { type EndpointsApp, type Refusals, routeAdder } from "@ringrift/endpoints";
import { type RevocationAnswer, revocationAnswerSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, emptyBody, refusedOrUndecided } from "../decisions/proposals.ts";
import type { NodeRevocations } from "./node-revocations.ts";

const revokeBody = z
  .strictObject({ force: z.boolean().default(false).describe("Accept a name that is not in the node list.") })
  .meta({ id: "RevokeBody" });

export const revocationRefusals: Refusals = {
  ...decisionRefusals,
  TOO_MANY_REVOKED: { status: 409, title: "Revocation list full" },
  NOT_REVOKED: { status: 409, title: "Node not revoked" },
};

export function addRevocationRoutes(app: EndpointsApp, revocations: NodeRevocations): void {
  const addRoute = routeAdder(app, "access", revocationRefusals);
  const shared = {
    role: "admin",
    parameters: { id: "Node ID." },
    answers: { 200: revocationAnswerSchema, ...refusedOrUndecided },
  } as const;
  const change = async (node: string, act: () => Promise<void>): Promise<RevocationAnswer> => {
    const wasBlocked = revocations.all().get(node)?.isBlocked === true;
    await act();
    const entry = revocations.all().get(node);
    const revoked =
      entry?.isBlocked === true ? { id: node, at: entry.at, credential: entry.credential } : null;
    return {
      schema: "ringrift.revocation/1",
      node,
      revoked,
      changed: revoked === null || !wasBlocked,
      rotationRequired: revoked !== null && ["cluster", "shared", "unknown"].includes(revoked.credential),
    };
  };
  addRoute("POST /v1/nodes/:id/revoke", {
    ...shared,
    does: "Revokes a node's key or certificate, disconnects the node and blocks its name.",
    audit: ({ id }) => `Revoke node ${id}`,
    body: revokeBody,
    answers: { ...shared.answers, 404: "Node not found." },
    handle: ({ id, body }) => change(id, () => revocations.revoke(id, body.force)),
  });
  addRoute("POST /v1/nodes/:id/readmit", {
    ...shared,
    does: "Unblocks the name of a revoked node. Its previous node key or certificate stays invalid.",
    audit: ({ id }) => `Readmit node ${id}`,
    body: emptyBody,
    handle: ({ id }) => change(id, () => revocations.readmit(id)),
  });
  addRoute("POST /v1/nodes/:id/unrevoke", {
    ...shared,
    does: "Undoes a revocation, which makes the node's previous credentials valid again.",
    audit: ({ id }) => `Undo the revocation of node ${id}`,
    body: emptyBody,
    handle: ({ id }) => change(id, () => revocations.undo(id)),
  });
}
