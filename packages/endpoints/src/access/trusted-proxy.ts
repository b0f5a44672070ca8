import { hash, timingSafeEqual, type X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { TLSSocket } from "node:tls";
import { type Actor, type Role, roles } from "@ringrift/protocol/internal";
import type { RequestSource } from "../endpoints-app.ts";

export const proxySecretHeader = "X-RingRift-Proxy-Secret";

/** A reverse proxy that authenticates users. Its address proves nothing, because local users share it. */
export interface TrustedProxy {
  readonly secret: string | null;
  /** Pinned, because a CA would also vouch for its other clients, such as nodes. */
  readonly certificates: readonly X509Certificate[];
  readonly userHeader: string;
  readonly groupsHeader: string;
  /** `user:NAME` and `group:NAME` entries. */
  readonly members: Readonly<Record<Role, readonly string[]>>;
}

export function isFromProxy({ secret, certificates }: TrustedProxy, { req, env }: RequestSource): boolean {
  const given = req.header(proxySecretHeader);
  const digest = (text: string): Buffer => hash("sha256", text, "buffer");
  if (secret !== null && given !== undefined && timingSafeEqual(digest(given), digest(secret))) return true;
  const { socket } = env.incoming;
  if (certificates.length === 0 || !(socket instanceof TLSSocket)) return false;
  // The TLS handshake proves possession of the private key, whoever signed the certificate.
  const presented = socket.getPeerCertificate()?.fingerprint256;
  return certificates.some(
    ({ fingerprint256, validTo }) => fingerprint256 === presented && Date.now() < Date.parse(validTo),
  );
}

/** The user named by a verified proxy, with the highest role that matches. */
export function proxyUser(proxy: TrustedProxy, { req }: RequestSource): Actor | null {
  // Node decodes headers as Latin-1, but proxies send UTF-8.
  const header = (name: string): string => Buffer.from(req.header(name) ?? "", "latin1").toString();
  const name = header(proxy.userHeader);
  if (!/^\P{C}{1,200}$/u.test(name) || name.length > 200) return null;
  const groups = header(proxy.groupsHeader).split(",");
  const subjects = new Set([`user:${name}`, ...groups.map((group) => `group:${group.trim()}`)]);
  const role = roles.findLast((each) => proxy.members[each].some((member) => subjects.has(member))) ?? null;
  return { name, via: "proxy", role };
}

/** Only the last entry of `X-Forwarded-For` was written by the proxy itself. */
export function clientAddress(proxy: TrustedProxy | null, context: RequestSource): string {
  const forwarded = context.req.header("x-forwarded-for")?.split(",").at(-1)?.trim() ?? "";
  const isTrusted = proxy !== null && isIP(forwarded) !== 0 && isFromProxy(proxy, context);
  const address = isTrusted ? forwarded : (context.env?.incoming.socket.remoteAddress ?? "unknown");
  return address.replace(/^::ffff:(?=\d+\.)/, "").slice(0, 100);
}
