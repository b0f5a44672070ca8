import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Overview } from "@ringrift/overview";
import { isLoopbackAddress, type NodeHealth, RingRiftError } from "@ringrift/protocol";
import { z } from "zod";
import { scrapeAddress } from "./scrape-address.ts";

/** What Prometheus takes as groups of targets. */
const targetGroups = z
  .array(
    z.object({
      targets: z.array(z.string()).describe("Address and port of one agent."),
      labels: z.record(z.string(), z.string()),
    }),
  )
  .meta({ id: "TargetGroups" });

/**
 * Adds the route that lists the agents in the format of Prometheus' HTTP service discovery. Without
 * an answer Prometheus keeps its last list. An empty list would replace it.
 */
export function addHttpSdRoute(app: EndpointsApp, overview: Overview): void {
  const refusals = {
    MEMBERS_UNKNOWN: { status: 503, title: "Membership not ready", retryAfterSeconds: 10 },
  } as const;
  const addRoute = routeAdder(app, "cluster", refusals);
  addRoute("GET /v1/http_sd", {
    does: "Lists all agents as targets for Prometheus HTTP service discovery (`http_sd_configs`).",
    role: "viewer",
    answers: {
      200: targetGroups,
      503: "The target list is incomplete. Prometheus keeps its previous list.",
    },
    handle: (_, { env }) => {
      const why = whyUnknown(overview);
      if (why !== null)
        throw new RingRiftError(`The agent list is incomplete: ${why}.`, {
          code: "MEMBERS_UNKNOWN",
        });
      const isHere = isLoopbackAddress(env.incoming.socket.remoteAddress);
      return overview.orchestrator.getNodes().flatMap((node) => targetsOf(node, isHere));
    },
  });
}

function whyUnknown({ cluster, isSettled }: Overview): string | null {
  const { leaderId, quorum } = cluster();
  if (leaderId === null || !quorum.held) return "the cluster has no leader";
  // A list made now would be of those that were quick.
  return isSettled() ? null : "this server has just started, and agents need up to a minute to connect";
}

function targetsOf(node: NodeHealth, isHere: boolean): z.output<typeof targetGroups> {
  const address = scrapeAddress(node, isHere);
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
