/** The folder in `apps/` of each program, by its name. */
export const programs: Readonly<Record<string, string>> = {
  ringrift: "cli",
  "ringrift-health-server": "health-server",
  "ringrift-node-agent": "node-agent",
};

/** The text of an `apps/APP/dist/main.js`, which people's scripts and unit files name. */
export function launcher(programFile: string): string {
  return `#!/usr/bin/env node\nimport "${programFile}";\n`;
}
