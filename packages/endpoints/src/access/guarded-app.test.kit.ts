import type { X509Certificate } from "node:crypto";
import { HealthCheckResult } from "@ringrift/protocol";
import type { AuditRecord } from "@ringrift/protocol/internal";
import { onTestFinished, vi } from "vitest";
import { createEndpoints } from "../endpoints.ts";
import type { EndpointsApp } from "../endpoints-app.ts";
import { createLoopWatchdog } from "../loop-watchdog.ts";
import { type AccessPolicy, fileToken, hashToken, type TokenCredential } from "./policy.ts";
import type { Caller } from "./requests.test.kit.ts";
import { addSignIn } from "./sign-in.ts";
import type { TrustedProxy } from "./trusted-proxy.ts";

export const startMs = 1_800_000_000_000;
/** When the named tokens and the proxy's certificate expire. */
export const expiryMs: number = startMs + 3_600_000;

export const proxy: TrustedProxy = {
  secret: "proxy-secret",
  certificates: ["previous", "pinned"].map(
    (fingerprint256) => ({ fingerprint256, validTo: new Date(expiryMs).toUTCString() }) as X509Certificate,
  ),
  userHeader: "x-user",
  groupsHeader: "x-groups",
  members: { viewer: ["group:staff"], operator: ["group:sre"], admin: ["group:leads", "user:ada"] },
};

export function viaProxy(user: string, headers: Caller["headers"] = {}): Caller {
  return { headers: { "x-ringrift-proxy-secret": "proxy-secret", "x-user": user, ...headers } };
}

interface GuardedApp {
  readonly app: EndpointsApp;
  /** The named tokens, one for each role. The secret of `viewer` is `viewer-secret`. */
  readonly tokens: TokenCredential[];
  readonly records: readonly AuditRecord[];
}

/** An application that accepts every kind of credential, in virtual time. */
export function guardedApp(changes: Partial<AccessPolicy> = {}): GuardedApp {
  vi.useFakeTimers({ now: startMs, toFake: ["Date", "performance", "setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const records: AuditRecord[] = [];
  const tokens = (["viewer", "operator", "admin"] as const).map(
    (role): TokenCredential => ({
      name: role,
      via: "token",
      role,
      hash: hashToken(`${role}-secret`),
      expiresAt: expiryMs / 1000,
    }),
  );
  const access: AccessPolicy = {
    anonymousReaders: "nobody",
    apiToken: () => "admin-file",
    tokens: () => [...fileToken("viewer", "viewer-file"), ...fileToken("admin", "admin-file"), ...tokens],
    proxy: () => proxy,
    nodeOf: (token) => (token === "node-secret" ? "gpu-1" : null),
    isSignedOut: ({ id }) => records.some(({ endedSession }) => endedSession === id),
    audit: (record) => records.push(record),
    ...changes,
  };
  const app = createEndpoints({
    access,
    health: () => new HealthCheckResult({ status: "healthy" }),
    gates: () => [{ name: "leader", ok: true, reason: "server-1" }],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => ({}),
    beat: createLoopWatchdog(() => 0, 1000),
    onError: () => undefined,
  });
  addSignIn(app, access, { title: "Sign in", text: "", commands: [] });
  return { app, tokens, records };
}
