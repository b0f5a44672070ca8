import { type Link, limits, peerKey, TokenBucket } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import type { ObservationFrame } from "@ringrift/protocol/internal";
import { routineFields } from "../report/report-batch.ts";
import { sendReport } from "../report/send-report.ts";
import type { ServerLinks } from "./server-links.ts";

/** A server that has started gets the links of its agents within so many heartbeats. */
const graceHeartbeats = 10;

export interface PassedReportsOptions {
  readonly heartbeatMs: number;
  readonly links: Pick<ServerLinks, "servers">;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

/** One start of another server. */
interface OtherServer {
  readonly instance: string;
  readonly since: number;
  /** Those that report to it themselves, and those whose full report was passed on to it. */
  readonly knownAgents: Set<string>;
  /** Agents that are connected to it, according to its latest observations. */
  readonly ownAgents: Set<string>;
}

/**
 * Passes the reports of this server's agents on to the other servers. A server that started after
 * an agent, and to which the agent does not connect, needs its full report: later changes say
 * little without it.
 *
 * Routine reports are not relayed to a server that receives them from the agent. All others are, so
 * that a fault is not delayed while the loss of that connection is still unknown here.
 */
export class PassedReports {
  readonly #options: PassedReportsOptions;
  readonly #servers = new Map<string, OtherServer>();
  readonly #asks: TokenBucket;

  constructor(options: PassedReportsOptions) {
    this.#options = options;
    this.#asks = new TokenBucket(limits.fullReportsAsked, options.now());
  }

  /** @param message the frame as it came on the agent's link; undefined for an update, which went to all servers */
  pass(agent: Link, report: NodeReport, message: string | Buffer | undefined): void {
    const { links, heartbeatMs, now } = this.#options;
    const { nodeId } = agent.peer;
    const servers = links.servers();
    const others = servers.map((server) => this.#other(server));
    const mayOmit =
      !report.full &&
      (message === undefined || Object.keys(report).every((field) => routineFields.has(field)));
    const receivers = servers.filter((_, index) => !(mayOmit && others[index]?.ownAgents.has(nodeId)));
    if (receivers.length > 0) sendReport(receivers, { nodeId, report, message });
    if (report.full) for (const { knownAgents } of others) knownAgents.add(nodeId);
    const dueBefore = now() - graceHeartbeats * heartbeatMs;
    const isMissing = others.some(({ since, knownAgents }) => since < dueBefore && !knownAgents.has(nodeId));
    if (isMissing && this.#asks.take(now())) agent.send({ type: "want_report" });
  }

  /** Another server passed on a report of this node, so it has a link with it. */
  passedBy(server: Link, nodeId: string): void {
    this.#other(server).knownAgents.add(nodeId);
  }

  forget(nodeId: string): void {
    for (const { knownAgents, ownAgents } of this.#servers.values()) {
      knownAgents.delete(nodeId);
      ownAgents.delete(nodeId);
    }
  }

  /** Notes which agents are connected to another server. */
  observedBy(
    server: Link,
    observations: readonly Pick<ObservationFrame, "member" | "state" | "heardMsAgo" | "closedMsAgo">[],
  ): void {
    const { knownAgents, ownAgents } = this.#other(server);
    for (const { member, state, heardMsAgo, closedMsAgo } of observations) {
      if (heardMsAgo !== null && state !== "left" && closedMsAgo === null) {
        ownAgents.add(member);
        knownAgents.add(member);
      } else if (ownAgents.delete(member)) {
        // It may have missed reports since the connection failed.
        knownAgents.delete(member);
      }
    }
  }

  #other(server: Link): OtherServer {
    const { instance } = server.peer;
    const known = this.#servers.get(peerKey(server.peer));
    // After a dropped report the server needs all of them again.
    if (known?.instance === instance && !server.takeGap("report")) return known;
    const other = {
      instance,
      since: this.#options.now(),
      knownAgents: new Set<string>(),
      ownAgents: new Set<string>(),
    };
    this.#servers.set(peerKey(server.peer), other);
    return other;
  }
}
