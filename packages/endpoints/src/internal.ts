// For RingRift packages only. These names can change in any version.

export { mayRead, operatorName } from "./access/authorize.ts";
export { type AccessPolicy, hashToken, singleTokenPolicy } from "./access/policy.ts";
export { RefusalLimit } from "./access/refusal-limit.ts";
export type { SessionClaim } from "./access/session.ts";
export { TokenFiles } from "./access/token-files.ts";
export type { TrustedProxy } from "./access/trusted-proxy.ts";
export { ExportStreams, streamBody } from "./export-streams.ts";
export { createPolledRoutes } from "./polled-routes.ts";
