import { randomBytes } from "node:crypto";
import { lookup } from "node:dns/promises";
import { isIP, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";
import { isLoopback } from "@ringrift/config/internal";
import { pathExists, replaceFile } from "@ringrift/files";
import { makeDataFolder } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import { hostAndPort, shellWord } from "@ringrift/protocol/internal";

/** What lets agents of other hosts reach the server: variables of the two programs, and what to do on another node. */
export interface Opened {
  readonly server: Readonly<Record<string, string>>;
  readonly agent: Readonly<Record<string, string>>;
  readonly nextSteps: string;
}

/**
 * Makes the mesh key that an open server needs, where the settings name none.
 *
 * @param host address or name of this host for the others
 * @throws RingRiftError on an address that others cannot reach, ConfigError on settings that are not accepted
 */
export async function openToOthers(host: string, port: string): Promise<Opened> {
  const address = `ws://${hostAndPort(host, port)}/mesh`;
  const isOne = URL.canParse(address) && new URL(address).hostname === host.toLowerCase();
  if (!(isOne || isIPv6(host)) || isLoopback(host) || ["0.0.0.0", "::"].includes(host))
    throw new RingRiftError(`Address "${host}" is not reachable from other hosts.`, {
      code: "ADDRESS_NOT_REACHABLE",
      nextStep: "Specify this host's IP address or hostname, such as 10.0.0.5.",
    });
  const own = Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map((each) => each.address));
  if (isIP(host) !== 0 && !own.includes(host))
    throw new RingRiftError(`${host} is not a local address.`, {
      code: "ADDRESS_NOT_HERE",
      nextStep: `Local addresses: ${own.filter((each) => !isLoopback(each)).join(", ") || "unknown"}.`,
    });
  const { meshKeyFile, dataDir } = loadConfig("health-server", { env: process.env });
  const keys = meshKeyFile ?? join(dataDir, "mesh.keys");
  if (meshKeyFile === null) await makeKeys(dataDir, keys);
  const resolved = await lookup(host, { all: true }).catch(() => []);
  const agent = { RINGRIFT_MESH_KEY_FILE: keys };
  return {
    agent,
    server: {
      ...agent,
      RINGRIFT_PUBLIC_URL: address.replace(/^ws(.*)mesh$/, "http$1"),
      RINGRIFT_HEALTH_SERVER_HOST: resolved.some(({ family }) => family === 6) ? "::" : "0.0.0.0",
    },
    nextSteps: `To add a GPU node, install the same package on it, then run:
  this host  scp ${shellWord(keys)} NODE:mesh.keys
  new node   ringrift agent --servers ${shellWord(address)} --mesh-key-file mesh.keys
For a permanent installation, see \`ringrift manual install\`.`,
  };
}

/** Those of an earlier start stay: agents have them. */
async function makeKeys(folder: string, path: string): Promise<void> {
  await makeDataFolder(folder);
  if (!pathExists(path)) await replaceFile(path, `k1:${randomBytes(32).toString("base64")}\n`);
}
