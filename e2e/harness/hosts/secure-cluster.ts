import { expect } from "vitest";
import type { DebianHosts, Status } from "./debian-hosts.ts";

/** Trusts the cluster's CA, if the host has one. */
export const curl = "CURL_CA_BUNDLE=/etc/ringrift/tls-ca.pem curl -sS";

interface SecureCluster {
  run(name: string, commands: string): Promise<string>;
  /** The output of commands that must fail. */
  failure(name: string, commands: string): Promise<string>;
  eventually(name: string, commands: string): ReturnType<typeof expect.poll<string>>;
  /** Waits until a server has a leader and this many connected members, including servers. */
  expectConnected(count: number, server?: string): Promise<void>;
}

/** Assertions that work with and without secure mode. */
export function secureCluster(hosts: DebianHosts): SecureCluster {
  const patience = { timeout: 90_000, interval: 1000 };
  const run = (name: string, commands: string): Promise<string> => hosts.host(name).run(commands);
  const connected = async (server: string): Promise<number> => {
    const request = `${curl} -f -H "Authorization: Bearer $(cat /etc/ringrift/api.token)" $scheme://${server}:8790/status`;
    const text = await run(server, `for scheme in https http; do ${request} 2>/dev/null && break; done`);
    const { cluster, nodes } = JSON.parse(text) as Status;
    return cluster.leaderId === null ? 0 : nodes.filter(({ link }) => link === "alive").length;
  };
  return {
    run,
    failure: (name, commands) => run(name, `! (${commands})`),
    eventually: (name, commands) => expect.poll(() => run(name, commands), patience),
    expectConnected: (count, server = "server-1") =>
      expect.poll(() => connected(server), patience).toBe(count),
  };
}
