import { createEndpoints, createLoopWatchdog, type EndpointsApp } from "@ringrift/endpoints";
import { singleTokenPolicy } from "@ringrift/endpoints/test-kit";
import { HealthCheckResult } from "@ringrift/protocol";

/** An app to which a test adds the routes that it is about. */
export function createApp({
  readToken = null,
  token = readToken,
}: {
  readonly readToken?: string | null;
  readonly token?: string | null;
} = {}): EndpointsApp {
  return createEndpoints({
    access: { ...singleTokenPolicy(token), anonymousReaders: readToken === null ? "anyone" : "nobody" },
    health: () => new HealthCheckResult({ status: "healthy" }),
    gates: () => [],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => {
      throw new Error("not asked for");
    },
    beat: createLoopWatchdog(() => 0, 1000),
    onError: () => undefined,
  });
}
