/** The folder in `apps/` of each program, by its name. */
export const programs: Readonly<Record<string, string>> = {
  ringrift: "cli",
  "ringrift-health-server": "health-server",
  "ringrift-node-agent": "node-agent",
};
