// For RingRift packages only. These names can change in any version.

export { mayRead, operatorName } from "./access/authorize.ts";
export { type AccessPolicy, hashToken } from "./access/policy.ts";
export { RefusalLimit } from "./access/refusal-limit.ts";
export type { SessionClaim } from "./access/session.ts";
export { addSignIn } from "./access/sign-in.ts";
export { TokenFiles } from "./access/token-files.ts";
export type { TrustedProxy } from "./access/trusted-proxy.ts";
export { type AgentRouteParts, addAgentRoutes } from "./agent/agent-routes.ts";
export { answerQuestion } from "./agent/daemon-answers.ts";
export { logLines } from "./agent/daemon-routes.ts";
export type { ReportCaller } from "./agent/trainer-routes.ts";
export { ExportStreams, streamBody } from "./export-streams.ts";
export { maxBodyBytes } from "./json-body.ts";
export type { Lazy } from "./json-parts.ts";
export { listenOnceThere } from "./late-listening.ts";
export { pastSeconds, seconds } from "./parameters.ts";
export { createPolledRoutes } from "./polled-routes.ts";
export { problem, problemSchema, QueryError } from "./problem.ts";
export { type DescribedRoute, describedRoutes } from "./route.ts";
export { sendParts } from "./send-blocks.ts";
export { StreamReaders } from "./stream-readers.ts";
export { Waker } from "./waker.ts";
