import { type EndpointsApp, type Refusals, routeAdder } from "@ringrift/endpoints";
import type { Mesh, MeshStatus } from "@ringrift/mesh";
import { type ServersAnswer, serversAnswerSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { emptyBody, refusedOrUndecided } from "../decisions/proposals.ts";

type Change = Parameters<Mesh["changeServers"]>[0];

const text = z.string().min(1).max(400);
const changeBody = z
  .strictObject({
    add: text.optional().describe("Address of a running server, such as `ws://10.0.0.2:8790/mesh`."),
    remove: text.optional().describe("Node ID, voter ID or address of a member server."),
  })
  .refine(({ add, remove }) => add !== undefined || remove !== undefined, "specify add, remove or both")
  .meta({ id: "ServersChange", description: "With both fields, one server replaces the other." });

const conflict = { status: 409, title: "Rejected" } as const;
const refusals: Refusals = {
  BAD_SERVERS: { status: 400, title: "Rejected" },
  SERVER_UNKNOWN: { status: 404, title: "Server not found" },
  SERVER_NOT_READY: conflict,
  SERVERS_FIXED: conflict,
  SERVERS_UNSAFE: conflict,
  SERVERS_BUSY: conflict,
  NO_LEADER: { status: 503, title: "Currently unavailable", retryAfterSeconds: 1 },
  NOT_AGREED: { status: 504, title: "Outcome unknown" },
};

export interface ServerRouteParts {
  readonly mesh: Pick<Mesh, "changeServers"> & {
    statusOfServers(): Pick<MeshStatus, "leaderId" | "servers"> & {
      readonly quorum: { readonly have: number };
    };
  };
  readonly election: () => ServersAnswer["election"];
  /** Called after each change that an operator makes through this server. */
  onChange(change: Change): void;
}

export function addServerRoutes(app: EndpointsApp, { mesh, election, onChange }: ServerRouteParts): void {
  const addRoute = routeAdder(app, "cluster", refusals);
  const response = (): ServersAnswer => {
    const { leaderId, quorum, servers = [] } = mesh.statusOfServers();
    return { schema: "ringrift.servers/1", leaderId, voting: quorum.have, election: election(), servers };
  };
  const change = async (requested: Change): Promise<ServersAnswer> => {
    await mesh.changeServers(requested);
    onChange(requested);
    return response();
  };
  addRoute("GET /v1/servers", {
    does: "Lists member servers and servers waiting to be added.",
    role: "viewer",
    answers: { 200: serversAnswerSchema },
    handle: response,
  });
  addRoute("POST /v1/servers", {
    does: "Adds, removes or replaces a server. This can take up to 25 s.",
    role: "admin",
    audit: ({ body }) =>
      `Change servers: ${Object.entries(body)
        .map((change) => change.join(" "))
        .join(", ")}`,
    body: changeBody,
    answers: { 200: serversAnswerSchema, 404: "The server is not a member.", ...refusedOrUndecided },
    handle: ({ body }) => change(body),
  });
  addRoute("POST /v1/servers/reset", {
    does: "Resets membership to this server alone. Use only if all other servers are permanently lost.",
    role: "admin",
    audit: () => "Reset the server list",
    body: emptyBody,
    answers: { 200: serversAnswerSchema, ...refusedOrUndecided },
    handle: () => change("reset"),
  });
}
