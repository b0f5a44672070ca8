import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Mesh, MeshStatus } from "@ringrift/mesh";
import { type NodeHealth, RingRiftError } from "@ringrift/protocol";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import { z } from "zod";
import { scrapeAddress } from "./scrape-address.ts";

/** The target group format of Prometheus. */
const targetGroups = z
  .array(
    z.object({
      targets: z.array(z.string()).describe("Address and port of one agent."),
      labels: z.record(z.string(), z.string()),
    }),
  )
  .meta({ id: "TargetGroups" });

/**
 * Adds Prometheus HTTP service discovery for agents. An incomplete list is an error, so that Prometheus keeps its
 * previous targets.
 */
export function addHttpSdRoute(
  app: EndpointsApp,
  mesh: Pick<Mesh, "status">,
  cluster: Pick<ClusterState, "orchestrator" | "isSettled">,
): void {
  const addRoute = routeAdder(app, "cluster", {
    MEMBERS_UNKNOWN: { status: 503, title: "Membership not ready", retryAfterSeconds: 10 },
  });
  addRoute("GET /v1/http_sd", {
    does: "Lists all agents as targets for Prometheus HTTP service discovery (`http_sd_configs`).",
    role: "viewer",
    answers: {
      200: targetGroups,
      503: "The target list is incomplete. Prometheus keeps its previous list.",
    },
    handle: (_, { env }) => {
      const reason = incompleteReason(mesh.status(), cluster.isSettled());
      if (reason !== null)
        throw new RingRiftError(`The agent list is incomplete: ${reason}.`, {
          code: "MEMBERS_UNKNOWN",
        });
      const isLocal = isLoopbackAddress(env.incoming.socket.remoteAddress);
      return cluster.orchestrator.getNodes().flatMap((node) => targetsOf(node, isLocal));
    },
  });
}

function incompleteReason({ leaderId, quorum }: MeshStatus, isSettled: boolean): string | null {
  if (leaderId === null || !quorum.held) return "the cluster has no leader";
  // The list would contain only the first agents to connect.
  return isSettled ? null : "this server has just started, and agents need up to a minute to connect";
}

function targetsOf(node: NodeHealth, isLocal: boolean): z.output<typeof targetGroups> {
  const address = scrapeAddress(node, isLocal);
  if (address === null) return [];
  const { id, provider, version } = node;
  return [
    {
      targets: [address],
      labels: {
        __meta_ringrift_node: id,
        __meta_ringrift_version: version,
        ...(provider === null ? {} : { __meta_ringrift_provider: provider }),
      },
    },
  ];
}
