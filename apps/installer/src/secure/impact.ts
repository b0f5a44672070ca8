// core: pure

export interface ModeChange {
  readonly kind: "enable" | "replace-ca" | "require-token" | "disable";
  /** Agents on other hosts; null if the server could not be queried. */
  readonly nodes: readonly string[] | null;
  /** Other servers that this one could no longer connect to. */
  readonly servers: readonly string[];
  /** Reading requires a token afterwards. */
  readonly tokenToRead: boolean;
}

/** What an operator must know before confirming a change on a server. */
export function impactLines(change: ModeChange): readonly string[] {
  const { kind, nodes, servers, tokenToRead } = change;
  if (kind === "require-token")
    return ["Prometheus, scripts and dashboard users will need a token to read. Nodes stay connected."];
  const [action, clients] = {
    enable: ["Enabling secure mode", `https://${tokenToRead ? ", a token" : ""} and the CA certificate`],
    "replace-ca": ["Replacing the CA", "the new CA certificate"],
    disable: ["Disabling secure mode", "http://"],
  }[kind];
  const effects = [
    ...nodeEffects(change),
    ...(servers.length === 0
      ? []
      : [
          `These servers are disconnected from this one until you change them too: ${servers.join(", ")}. Leader election requires a connected majority.`,
        ]),
    ...(nodes?.length === 0
      ? []
      : [
          "Disconnected nodes raise alerts. They are not drained, and their jobs keep running.",
          "If many nodes (by default 50%) stay offline, the training gate closes, and jobs that poll it pause until about 2 minutes after the nodes return.",
        ]),
    `Prometheus, scripts, proxies and browsers lose access until they use ${clients}.`,
    ...(kind === "disable"
      ? [`Traffic is no longer encrypted${tokenToRead ? "" : ", and reading requires no token"}.`]
      : []),
  ];
  return [`${action} on this server has these effects:`, ...effects.map((line) => `- ${line}`)];
}

function nodeEffects({ kind, nodes }: ModeChange): readonly string[] {
  const until = `until you run ${kind === "disable" ? "`sudo ringrift up --no-secure`" : "the new join command"} on them`;
  if (nodes === null)
    return [
      `The node list is unavailable because the server could not be queried. All nodes are disconnected ${until}.`,
    ];
  if (nodes.length === 0) return ["No nodes are disconnected."];
  return [`These nodes (${nodes.length}) are disconnected ${until}: ${nodes.join(", ")}`];
}
