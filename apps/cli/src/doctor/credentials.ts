import type { NodeAgentConfig } from "@ringrift/config";
import { isLoopback } from "@ringrift/config/internal";
import { type Credentials, loadCredentials, type ServerAddress } from "@ringrift/mesh";
import { describeCredentials, judgeCredentials, verifyCredentials } from "@ringrift/mesh/internal";
import { type Finding, failure, finding } from "./finding.ts";
import { joinAgain } from "./refusal-words.ts";

const check = "key or certificate";

/** What the agent would prove itself with; null where it cannot be read, or is another node's. */
export function checkCredentials(
  config: NodeAgentConfig,
  servers: readonly ServerAddress[],
  nowSeconds: number,
): { readonly credentials: Credentials | null; readonly finding: Finding } {
  let credentials: Credentials;
  try {
    credentials = loadCredentials({
      keyFile: config.meshKeyFile,
      tls: config.meshTls,
      caFile: config.meshTlsCaFile,
    });
    verifyCredentials({ clusterId: config.clusterId, role: "agent", nodeId: config.nodeId }, credentials);
  } catch (error) {
    return { credentials: null, finding: failure(check, error) };
  }
  const proof = describeCredentials(credentials, nowSeconds * 1000);
  const judged = judgeCredentials(proof, config.thresholds, nowSeconds);
  if (judged !== null) {
    const who = [
      ...(proof.kid === null ? [] : [`key ${proof.kid}`]),
      ...(credentials.tls === null ? [] : [`certificate for ${credentials.tls.name.nodeId}`]),
    ].join(" and ");
    const state = { healthy: "ok", degraded: "warning" }[String(judged.status)] ?? "failed";
    const renew = "Install renewed credentials.";
    return {
      credentials,
      finding: finding(
        check,
        state as Finding["state"],
        `${who}: ${judged.message}`,
        state === "ok" ? undefined : renew,
      ),
    };
  }
  const far = servers.find(({ url }) => !isLoopback(new URL(url).hostname.replace(/^\[|\]$/g, "")));
  if (far === undefined)
    return { credentials, finding: finding(check, "ok", "not configured (not required for local servers)") };
  const text = `not configured, but required for remote server ${far.url}`;
  return { credentials, finding: finding(check, "failed", text, joinAgain) };
}
