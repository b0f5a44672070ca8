import { isIP } from "node:net";
import { maxServers } from "@ringrift/consensus/internal";
import { hostAndPort, isLoopbackAddress } from "@ringrift/protocol/internal";
import { MeshError } from "../mesh-error.ts";

/** One server: its name in votes and its address. */
export interface ServerAddress {
  /** `host:port`, or the id that the entry gives. */
  readonly voter: string;
  readonly url: string;
}

const defaultPorts: Readonly<Record<string, string>> = { "ws:": "80", "wss:": "443" };
const accepted =
  "Expected a comma-separated list of ws://host:port/mesh or wss://… URLs, each optionally written as id=url.";

/**
 * The servers of a comma list such as `ws://10.0.0.1:8790/mesh,b=wss://b.example:8790/mesh`.
 *
 * @throws MeshError `BAD_SERVERS` on an entry that is no WebSocket URL, a repeated voter, none at
 *   all or more than seven.
 */
export function parseServers(text: string): ServerAddress[] {
  const entries = text
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
  if (entries.length === 0) throw bad("The server list is empty.");
  if (entries.length > maxServers)
    throw bad(`The server list has ${entries.length} entries; the maximum is ${maxServers}.`);
  const servers = entries.map(parseEntry);
  const seen = new Set<string>();
  for (const { voter } of servers) {
    if (seen.has(voter)) throw bad(`The server list contains ${voter} twice.`);
    seen.add(voter);
  }
  return servers;
}

function parseEntry(entry: string): ServerAddress {
  const match = /^(?:([A-Za-z0-9][A-Za-z0-9._-]{0,99})=)?(.+)$/.exec(entry);
  const text = match?.[2] ?? "";
  let url: URL;
  try {
    url = new URL(text);
  } catch (cause) {
    throw bad(`Server list entry "${entry}" is not a URL.`, cause);
  }
  const defaultPort = defaultPorts[url.protocol];
  const port = url.port === "" ? defaultPort : url.port;
  if (port === undefined || defaultPort === undefined)
    throw bad(`Server list entry "${entry}" is not a WebSocket URL.`);
  if (url.hash !== "" || url.username !== "")
    throw bad(`"${entry}" must not contain a fragment or a username.`);
  return { voter: match?.[1] ?? `${url.hostname}:${port}`, url: url.href };
}

/** What identifies this server in the list of servers. */
export interface SelfFacts {
  /** The address listened on; `0.0.0.0` and `::` stand for every address of this machine. */
  readonly host: string;
  readonly port: number;
  readonly nodeId: string;
  /** Addresses of this machine's network interfaces. */
  readonly localAddresses: readonly string[];
}

/**
 * The voter id of this server: the entry whose id is its node id, else the only entry with its port
 * and one of its addresses.
 *
 * @throws MeshError `SELF_NOT_IN_SERVERS` when none or several match.
 */
export function findSelf(servers: readonly ServerAddress[], facts: SelfFacts): string {
  const byId = servers.find((server) => server.voter === facts.nodeId);
  if (byId !== undefined) return byId.voter;
  const matches = servers.filter((server) => isOwn(new URL(server.url), facts));
  const [only, second] = matches;
  const names = servers.map((server) => server.voter).join(", ");
  if (only === undefined)
    throw new MeshError(
      `This server (${hostAndPort(facts.host, facts.port)}, node ${facts.nodeId}) is not in the server list: ${names}.`,
      {
        code: "SELF_NOT_IN_SERVERS",
        nextStep: `Add it to the list, or prefix its entry with the node ID: ${facts.nodeId}=ws://host:port/mesh.`,
      },
    );
  if (second !== undefined)
    throw new MeshError(
      `Multiple server list entries match this server: ${matches.map((server) => server.voter).join(", ")}.`,
      {
        code: "SELF_NOT_IN_SERVERS",
        nextStep: `Prefix its entry with the node ID: ${facts.nodeId}=ws://host:port/mesh.`,
      },
    );
  return only.voter;
}

function isOwn(url: URL, facts: SelfFacts): boolean {
  const port = url.port === "" ? defaultPorts[url.protocol] : url.port;
  if (port !== String(facts.port)) return false;
  const host = bare(url.hostname);
  const listen = bare(facts.host);
  if (host === listen) return true;
  const everywhere = listen === "0.0.0.0" || listen === "::";
  if (isLoopbackName(host)) return everywhere || isLoopbackName(listen);
  if (!everywhere) return false;
  // A name is only ours when it is the node id, since nothing is resolved here.
  return isIP(host) === 0 ? host === facts.nodeId : facts.localAddresses.includes(host);
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, "");
}

/** Whether only this machine reaches the address. */
export function isLoopbackUrl(url: string): boolean {
  const host = bare(new URL(url).hostname);
  return isLoopbackName(host) || host === "0.0.0.0" || host === "::";
}

function isLoopbackName(host: string): boolean {
  return host === "localhost" || isLoopbackAddress(host);
}

function bad(message: string, cause?: unknown): MeshError {
  return new MeshError(message, {
    code: "BAD_SERVERS",
    nextStep: accepted,
    ...(cause === undefined ? {} : { cause }),
  });
}
