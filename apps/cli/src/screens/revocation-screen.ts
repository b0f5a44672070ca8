import type { RevocationAnswer, RevokedNode } from "@ringrift/protocol/internal";
import { dateTime, table, tint, wrap } from "./table.ts";

const credentialNames: Readonly<Record<string, string>> = {
  node: "node key",
  shared: "shared agent key",
  cluster: "cluster key",
};

export function revocationLine(
  { node, revoked, changed }: RevocationAnswer,
  action: "revoke" | "readmit" | "unrevoke",
): string {
  if (revoked !== null)
    return changed ? `Revoked ${node}.` : `${node} has been revoked since ${dateTime(revoked.at)}.`;
  return action === "readmit"
    ? `Readmitted ${node}. Its previous node key or certificate stays invalid, but a cluster key or shared agent key is valid until you rotate it.`
    : `Undid the revocation of ${node}. If its agent is running, it reconnects within 30 s.`;
}

/** What remains to be done, printed once for all nodes. */
export function revocationAdvice(answers: readonly RevocationAnswer[]): string {
  const exposed = Map.groupBy(
    answers.filter(({ rotationRequired }) => rotationRequired),
    ({ revoked }) => revoked?.credential,
  );
  const warnings = [...exposed].map(([credential, group]) =>
    tint(wrap(rotationText(credential, group.map(({ node }) => node).join(", ")), 0), "warn"),
  );
  const usesJoin = answers.some(({ revoked }) =>
    ["node", "cluster", "unknown"].includes(revoked?.credential ?? ""),
  );
  const back = usesJoin
    ? "Earlier join tokens are invalid. To bring a reinstalled host back, join it with a new token."
    : "To bring a reinstalled host back, give it new credentials and use --readmit.";
  const effects = `Revoked nodes are no longer monitored, and revocation does not drain them. ${back} If this was a mistake, use --undo.`;
  return `\n${[...warnings, wrap(effects, 0)].join("\n\n")}`;
}

function rotationText(credential: string | undefined, nodes: string): string {
  const steps =
    "Replace the key in the keyring of every server, then give the other nodes new keys. See `ringrift manual node-keys`.";
  if (credential === "cluster")
    return `Key rotation is required: ${nodes} used the cluster key, which can still authenticate as any other node or server. ${steps}`;
  if (credential === "shared")
    return `Key rotation is required: ${nodes} used a shared agent key, which can still authenticate as any other agent. ${steps}`;
  return `Key rotation is required unless ${nodes} held only a node key. This server does not know which key was used. ${steps}`;
}

/** The part of `ringrift members` that lists revoked nodes. */
export function revokedLines(revoked: readonly RevokedNode[]): string[] {
  const rows = revoked.map(({ id, at, credential }) => [
    id,
    dateTime(at),
    credentialNames[credential] ?? credential,
  ]);
  return rows.length === 0 ? [] : ["", table(["REVOKED", "SINCE", "CREDENTIAL"], rows)];
}
