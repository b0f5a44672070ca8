// For RingRift packages only. These names can change in any version.

export { createNodeApi } from "./node-problems/node-api.ts";
export { ProblemPublisher } from "./node-problems/problem-publisher.ts";
export { type SavedScheduledNodes, ScheduledNodes, savedScheduledNodesSchema } from "./scheduled-nodes.ts";
