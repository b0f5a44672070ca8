import { importBeside } from "./beside.ts";

/** The programs that run until they are stopped, by the verb that starts each. */
export const services = {
  server: {
    file: "./ringrift-health-server.js",
    description: "Run a server (see `ringrift server --help`)",
  },
  agent: {
    file: "./ringrift-node-agent.js",
    description: "Run the node agent (see `ringrift agent --help`)",
  },
} as const;

export type ServiceVerb = keyof typeof services;

export function isService(verb: string): verb is ServiceVerb {
  return Object.hasOwn(services, verb);
}

/** Runs it in this process, as if it had been called by its own name. @throws as {@link importBeside} */
export async function runService(verb: ServiceVerb, args: readonly string[]): Promise<void> {
  const { file } = services[verb];
  process.argv = [process.execPath, file, ...args];
  await importBeside(file);
}
