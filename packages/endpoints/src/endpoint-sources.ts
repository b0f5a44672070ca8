import type { HealthCheckResult, StatusDocument } from "@ringrift/protocol";
import { isFromHere } from "./access/authenticate.ts";
import { hasReadAccess } from "./access/authorize.ts";
import type { AccessPolicy } from "./access/policy.ts";
import type { RequestSource } from "./endpoints-app.ts";
import { createHostFilter, type HostFilter } from "./host-check.ts";
import type { LoopWatchdog } from "./loop-watchdog.ts";
import { type ProgramParts, type Readiness, type ReadinessCheck, readiness } from "./readiness.ts";

/** The sources of the responses. All of them are in memory: a handler never waits for a check. */
export interface EndpointSources<Status extends object = StatusDocument> {
  health(): HealthCheckResult;
  gates(): readonly ReadinessCheck[];
  /** Shown beside the gates. */
  readonly parts?: ProgramParts;
  /**
   * The page for Prometheus in the format that the Accept header asks for, in blocks that are sent
   * one after the other.
   *
   * @param withReadings False for a page without the readings of nodes.
   */
  metrics(
    accept: string | undefined,
    withReadings: boolean,
  ): Promise<{
    readonly contentType: string;
    readonly blocks: readonly Uint8Array<ArrayBuffer>[];
  }>;
  status(): Status;
  readonly beat: LoopWatchdog;
  /** The address or name that the process listens on. */
  readonly host?: string;
  /** Callers may use the host names of these URLs, beside addresses and this host's own names. */
  servers?(): readonly { readonly url: string }[];
  /**
   * The external URL, if it differs from the listen address. Its host name is accepted.
   */
  readonly publicUrl?: string | null;
  /** Required for reading. Null if anyone may read. */
  readonly readToken?: string | null;
  /** Enforces the role of each route, instead of `readToken` and the routes' `token`. For RingRift's own applications. */
  readonly access?: AccessPolicy;
  /** Called when a handler throws. The client gets a problem without a stack trace. */
  onError(error: unknown, path: string): void;
}

export function hostFilterOf(sources: EndpointSources<object>): HostFilter {
  return createHostFilter(sources.host ?? "localhost", () => [
    ...(sources.servers?.() ?? []).map(({ url }) => url),
    ...(sources.publicUrl == null ? [] : [sources.publicUrl]),
  ]);
}

/** Readiness, without the details that this client may not read. */
export async function readinessFor(
  sources: EndpointSources<object>,
  client: RequestSource,
): Promise<Readiness> {
  const isDenied = !(await hasReadAccess(sources.access, client));
  // The reasons name servers and daemons.
  const hidesReasons = isDenied && !isFromHere(client, "any address");
  const gates = sources
    .gates()
    .map((gate) => (hidesReasons ? { ...gate, reason: "details require a token" } : gate));
  return readiness(gates, sources.parts, sources.readToken == null && !isDenied);
}
