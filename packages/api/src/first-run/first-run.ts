// core: pure

import type { OwnHost } from "@ringrift/cluster-state/internal";
import type { NodeHealth } from "@ringrift/protocol";
import type { FirstRun, StatusHeadline } from "@ringrift/protocol/internal";
import { hostResources } from "./host-resources.ts";
import { namedChecks } from "./named-checks.ts";
import { nextSteps } from "./next-steps.ts";

/** A node can have hundreds of checks; the node page lists them all. */
const maxChecks = 30;

export interface FirstRunFacts {
  readonly headline: Pick<StatusHeadline, "severity" | "title">;
  readonly nodes: readonly NodeHealth[];
  readonly ownHost: OwnHost;
  readonly hasReceivers: boolean;
}

/**
 * The first-run view of a cluster without GPUs. Undefined once a node has or expects a GPU, or while that is
 * unknown.
 */
export function composeFirstRun(facts: FirstRunFacts): FirstRun | undefined {
  const { headline, ownHost, hasReceivers } = facts;
  const nodes = facts.nodes.filter(({ role, retired }) => role === "agent" && retired === null);
  const [node] = nodes;
  if (node === undefined || !nodes.every(hasNoGpu)) return undefined;
  const steps = nextSteps(ownHost, hasReceivers);
  // The last report of a disconnected node is stale.
  if (nodes.length > 1 || node.link !== "alive")
    return { title: headline.title, text: "No GPUs detected yet.", host: null, steps };
  const checks = namedChecks(node);
  const passed = checks.filter(({ state }) => state === "healthy").length;
  return {
    title:
      headline.severity === "ok" && isHealthy(node)
        ? `${ownHost.joinOptions === null ? "This host" : node.id} is healthy`
        : headline.title,
    text: `${passed} of ${checks.length} checks passed. No GPUs detected on ${node.id}.`,
    host: { id: node.id, amounts: hostResources(node), checks: checks.slice(0, maxChecks) },
    steps,
  };
}

/** Acknowledged and silenced faults count too. */
function isHealthy({ state, faults, pendingChecks }: NodeHealth): boolean {
  return (
    state === "healthy" && pendingChecks.length === 0 && faults.every(({ severity }) => severity === "info")
  );
}

function hasNoGpu({ gpus, expectedGpus }: NodeHealth): boolean {
  return gpus?.length === 0 && (expectedGpus ?? 0) === 0;
}
