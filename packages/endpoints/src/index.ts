export type { EndpointSources } from "./endpoint-sources.ts";
export { createEndpoints } from "./endpoints.ts";
export type { EndpointsApp } from "./endpoints-app.ts";
export { type Listening, type ListenOptions, listen } from "./listen.ts";
export { createLoopWatchdog, type LoopWatchdog } from "./loop-watchdog.ts";
export { wholeNumber } from "./parameters.ts";
export type { Problem, Refusals } from "./problem.ts";
export type { ReadinessCheck } from "./readiness.ts";
export { type AddRoute, type Answer, type ApiSection, routeAdder } from "./route.ts";
