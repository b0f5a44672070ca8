import type { HealthServerConfig } from "@ringrift/config";
import type { Plan } from "../plan/plan.ts";
import { usesTls } from "../plan/service-config.ts";

export interface Security {
  readonly tls: boolean;
  /** Of this host's server, else of its agent. */
  readonly tokenToRead: boolean;
}

export function securityOf({ server, agent }: Plan): Security {
  if (server !== null) return { tls: usesTls(server), tokenToRead: server.tokenToRead };
  return {
    tls: agent?.servers.every((entry) => entry.includes("wss://")) === true,
    tokenToRead: agent?.tokenToRead === true,
  };
}

/** One line on what is unprotected; null if nothing is. @param isReadable A server responds without a token. */
export function exposureLine(plan: Plan, isReadable: boolean, up: string): string | null {
  const open = [
    ...(securityOf(plan).tls ? [] : ["traffic is not encrypted"]),
    ...(isReadable ? ["reading requires no token"] : []),
  ];
  if (open.length === 0) return null;
  return `Secure mode is off: ${open.join(", and ")}. To enable it, run${plan.server === null ? " on a server" : ""}: ${up} --secure`;
}

/** How browsers and Prometheus connect to a server in secure mode. */
export function accessLines(
  { meshTlsCaFile, tokenToRead }: HealthServerConfig,
  sudo: string,
): readonly string[] {
  if (meshTlsCaFile === null || !tokenToRead) return [];
  return [
    "Access in secure mode (see `ringrift manual tls`):",
    `  browser     import ${meshTlsCaFile} as a trusted CA, then sign in with the API token`,
    `  Prometheus  use https, the same CA file and a token: ${sudo}ringrift token create prometheus --role viewer`,
  ];
}
