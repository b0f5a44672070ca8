const responses = /^packages\/(?:api|overview)\//;

/** The stages through which a fact travels, with their directories. A stage may import only earlier ones. */
const stages: readonly (readonly [name: string, directories: RegExp])[] = [
  ["reports", /^packages\/cluster-monitor\//],
  ["node state", /^packages\/(?:node-state|job-tracker)\//],
  ["alerts", /^packages\/alerts\//],
  ["automation", /^packages\/recovery\//],
  ["notifications", /^packages\/notify\//],
  ["the cluster state", /^packages\/cluster-state\/src\/state\//],
  ["the evaluation", /^packages\/cluster-state\/src\/evaluation\//],
  ["notification content", /^packages\/cluster-state\/src\/notifications\//],
  ["responses", responses],
];

/** Every source file of the server, except for its composition and its routes. */
const serverFeature = /^apps\/health-server\/src\/(?!(?:compose-server|server-app|.*-routes?)\.ts$)/;

/** Why one path may not import the other, or null. Both are relative to the repository. */
export function flowViolation(importer: string, imported: string): string | null {
  if (serverFeature.test(importer) && responses.test(imported))
    return "only the server's composition and routes may import the responses: read the cluster state instead";
  const [from = -1, to = -1] = [importer, imported].map((path) =>
    stages.findIndex(([, directories]) => directories.test(path)),
  );
  if (from === -1 || to <= from) return null;
  return `data flows from ${stages[from]?.[0]} to ${stages[to]?.[0]}, so this import points the wrong way`;
}
