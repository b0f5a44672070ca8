import { readFileSync } from "node:fs";
import type { HealthServerConfig } from "@ringrift/config";
import type { TrustedProxy } from "@ringrift/endpoints/internal";
import { readCertificates } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import { tokenFlaw } from "@ringrift/protocol/internal";

/** Null without single sign-on. @throws RingRiftError `PROXY_INVALID`, `BAD_TLS` */
export function loadProxy(config: HealthServerConfig): TrustedProxy | null {
  const { proxySecretFile, proxyCertFile } = config;
  if (proxySecretFile === null && proxyCertFile === null) return null;
  return {
    secret: proxySecretFile === null ? null : readSecret(proxySecretFile),
    certificates: proxyCertFile === null ? [] : readCertificates(proxyCertFile),
    userHeader: config.proxyUserHeader,
    groupsHeader: config.proxyGroupsHeader,
    members: { viewer: config.proxyViewers, operator: config.proxyOperators, admin: config.proxyAdmins },
  };
}

function readSecret(path: string): string {
  const secret = readFileSync(path, "utf8").trim();
  const flaw = tokenFlaw(secret);
  if (flaw === null) return secret;
  throw new RingRiftError(`Invalid proxySecretFile: ${path} ${flaw.problem}`, { code: "PROXY_INVALID" });
}
