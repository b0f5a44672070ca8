import { lookup } from "node:dns/promises";
import { connect, isIP } from "node:net";
import { connectionFault } from "@ringrift/http-client";
import type { ServerAddress } from "@ringrift/mesh";
import { probeServer, type ServerProbeOptions, type ServerProbeResult } from "@ringrift/mesh/internal";
import { type Finding, finding } from "./finding.ts";
import { refusalWords } from "./refusal-words.ts";
import type { ServerPages } from "./server-http.ts";

/** Who asks, and how long it waits. */
export interface Asker {
  /** Null where key or certificate cannot be read. */
  readonly agent: ServerProbeOptions | null;
  readonly timeoutMs: number;
}

export interface ConnectionFinding {
  readonly finding: Finding;
  /** Node id of a server that would let this agent in. */
  readonly serverId: string | null;
}

/**
 * Checks each step from the server's name to a complete handshake, and reports the first one that
 * fails.
 */
export async function testConnection(
  server: ServerAddress,
  { agent, timeoutMs }: Asker,
  pages: ServerPages,
): Promise<ConnectionFinding> {
  const check = server.url;
  const no = (found: Finding): ConnectionFinding => ({ finding: found, serverId: null });
  const { hostname, host } = new URL(server.url);
  try {
    await within(timeoutMs, resolved(hostname));
  } catch (error) {
    const { reason } = connectionFault(error);
    const step = "Correct the hostname, or check /etc/hosts and DNS.";
    return no(finding(check, "failed", `${hostname}: ${reason}`, step));
  }
  try {
    await connected(server.url, timeoutMs);
  } catch (error) {
    const { fault, reason } = connectionFault(error);
    const step =
      fault === "refused"
        ? "Start the server, or correct RINGRIFT_SERVERS."
        : "Check that the server's host is up, and that no firewall blocks this port.";
    return no(finding(check, "failed", `${host}: ${reason}`, step));
  }
  if (agent === null)
    return no(
      finding(
        check,
        "unknown",
        "reachable. Authentication was not tested because this agent has no usable key or certificate.",
      ),
    );
  const start = performance.now();
  const answer = await probeServer(server, agent);
  if (answer.kind !== "welcome") return no(await refused(check, answer, agent, pages));
  const took = `${Math.round(performance.now() - start)} ms`;
  const { nodeId, version } = answer;
  const text = `handshake with ${nodeId} succeeded (${took})`;
  return {
    finding:
      version === agent.version
        ? finding(check, "ok", text)
        : finding(
            check,
            "warning",
            `${text}, but the server runs ${version} and this host runs ${agent.version}`,
            "Run the same RingRift version on all nodes.",
          ),
    serverId: nodeId,
  };
}

async function refused(
  check: string,
  answer: Exclude<ServerProbeResult, { kind: "welcome" }>,
  { nodeId, trust }: ServerProbeOptions,
  pages: ServerPages,
): Promise<Finding> {
  switch (answer.kind) {
    case "refused": {
      const refusal = answer.reason === "refused_by_peer" ? await pages.refusalOf(nodeId) : null;
      const { text, nextStep } = refusalWords(refusal ?? answer.reason, trust.tls !== null);
      const cause = answer.error === null ? "" : `: ${connectionFault(answer.error).reason}`;
      return finding(check, "failed", `the server ${text}${cause}`, nextStep);
    }
    case "no_upgrade":
      if (answer.status === 503)
        return finding(check, "warning", "the server has too many pending handshakes", "Try again.");
      if (answer.status === 429) {
        const { text, nextStep } = refusalWords("address_blocked");
        return finding(check, "failed", `the server ${text}`, nextStep);
      }
      return finding(
        check,
        "failed",
        `the endpoint does not accept agent connections (HTTP ${answer.status})`,
        "Check that the address points to a RingRift server and ends in /mesh.",
      );
    case "unreachable": {
      const reason =
        answer.error === null ? "connection closed without a response" : connectionFault(answer.error).reason;
      const step = check.startsWith("ws:")
        ? "If the server is in secure mode, run its join command on this host. A server with mutual TLS requires a wss:// address and a certificate. See `ringrift manual mutual-tls`."
        : "Check that TLS is enabled on the server. Otherwise, use a ws:// address and no CA file (`sudo ringrift up --no-secure`).";
      return finding(check, "failed", reason, step);
    }
  }
}

async function resolved(hostname: string): Promise<void> {
  if (isIP(hostname.replace(/^\[|\]$/g, "")) === 0) await lookup(hostname);
}

function connected(url: string, timeoutMs: number): Promise<void> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, "");
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port) || (protocol === "wss:" ? 443 : 80), host);
    socket.setTimeout(timeoutMs, () => socket.destroy(new DOMException("no response", "TimeoutError")));
    socket.once("error", reject);
    socket.once("connect", () => {
      socket.destroy();
      resolve();
    });
  });
}

/** The name service answers when it likes. */
async function within<Value>(timeoutMs: number, answer: Promise<Value>): Promise<Value> {
  const giveUp = AbortSignal.timeout(timeoutMs);
  const tooLate = new Promise<never>((_resolve, reject) => {
    giveUp.addEventListener("abort", () => reject(giveUp.reason), { once: true });
  });
  return await Promise.race([answer, tooLate]);
}
