import { hash } from "node:crypto";
import { type Actor, type AuditRecord, fileTokenNames } from "@ringrift/protocol/internal";
import type { EndpointsApp } from "../endpoints-app.ts";
import type { SessionClaim } from "./session.ts";
import type { TrustedProxy } from "./trusted-proxy.ts";

export interface TokenCredential extends Actor {
  /** From {@link hashToken}. */
  readonly hash: string;
  readonly expiresAt: number | null;
}

/** Who can call an application. The functions are evaluated for each request, so changes apply immediately. */
export interface AccessPolicy {
  /** Who can use viewer routes without credentials. */
  readonly anonymousReaders: "anyone" | "local" | "nobody";
  /** Signs sessions. Without it, root and the service user on this host are admins. */
  apiToken(): string | null;
  /** Including the API token. */
  tokens(): readonly TokenCredential[];
  proxy?(): TrustedProxy | null;
  /** The node from whose key this token was derived. */
  nodeOf?(token: string): string | null;
  isSignedOut?(session: SessionClaim): boolean;
  audit?(record: AuditRecord): void;
}

/** SHA-256, truncated to 132 bits to save replicated state. Stored tokens are random, so they need no salt or stretching. */
export function hashToken(token: string): string {
  return hash("sha256", token, "base64url").slice(0, 22);
}

/** An empty token authenticates nobody. */
export function fileToken(role: "admin" | "viewer", token: string | null): readonly TokenCredential[] {
  if (token === null || token === "") return [];
  return [{ name: fileTokenNames[role], via: "token_file", role, hash: hashToken(token), expiresAt: null }];
}

export function singleTokenPolicy(token: string | null): AccessPolicy {
  const tokens = fileToken("admin", token);
  return { anonymousReaders: "anyone", apiToken: () => token, tokens: () => tokens };
}

/** Routes use the policy that their application has when they are added. */
export const policies: WeakMap<EndpointsApp, AccessPolicy> = new WeakMap();
