// For RingRift packages only. These names can change in any version.

export { homeSteps } from "./first-run/next-steps.ts";
export { addLiveRoute } from "./live/live-route.ts";
export { createResponses, type Overview, type Responses } from "./responses.ts";
export { addReadingRoutes, unknownNode } from "./routes.ts";
