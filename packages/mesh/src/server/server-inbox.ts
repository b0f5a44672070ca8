import { parseEpoch, type Refusal, type StartNumber } from "@ringrift/consensus/internal";
import { type Counts, type Link, type LinkEnd, peerKey, type Refusals } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import {
  type Frame,
  type FrameType,
  unpackReport,
  type VerdictMemberFrame,
} from "@ringrift/protocol/internal";
import type { GatedElector } from "../backend/gated-elector.ts";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { Elector } from "../elector.ts";
import type { EventHub } from "../event-hub.ts";
import { ReceivedSeries } from "../report/received-series.ts";
import type { ViewExchange } from "../view/view-exchange.ts";
import type { ListOrders } from "./list-orders.ts";
import type { MemberTable } from "./member-table.ts";
import type { NodeListSync } from "./node-list-sync.ts";
import type { PassedReports } from "./passed-reports.ts";
import type { Proposals } from "./proposals.ts";
import type { Questions } from "./questions.ts";
import type { ServerCircle } from "./server-circle.ts";
import type { ServerLinks } from "./server-links.ts";
import type { StatusPublisher } from "./status-publisher.ts";

type FromServer = Extract<Frame, { type: "election" | "observations" | "verdict" }>;

const ofStrangers: ReadonlySet<FrameType> = new Set([
  "servers",
  "backend",
  "view_age",
  "election",
  "leave",
  "newer_start",
]);
const ofGuests: ReadonlySet<FrameType> = new Set([
  "propose",
  "change_servers",
  "proposed",
  "changed_servers",
]);

export interface ServerInboxOptions {
  readonly circle: ServerCircle;
  /** Null with another elector. */
  readonly orders: ListOrders | null;
  readonly start: StartNumber;
  readonly memberTable: MemberTable;
  readonly links: ServerLinks;
  readonly hub: EventHub;
  readonly elector: Elector;
  /** Null with another elector: then no frame can make a leader. */
  readonly ballots: MeshElector | null;
  readonly gate: GatedElector | null;
  readonly publisher: StatusPublisher;
  readonly hearView: ViewExchange["receive"];
  readonly hearViewAge: (link: Link, ageMs: number | null) => void;
  readonly proposals: Proposals;
  readonly passed: PassedReports;
  readonly nodeList: NodeListSync;
  readonly questions: Questions;
  readonly refusals: Refusals;
  readonly dropped: Counts;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
}

/** Handles the frames of peers. The link has checked already that the peer may send them. */
export class ServerInbox {
  readonly #options: ServerInboxOptions;
  readonly #series = new ReceivedSeries();

  constructor(options: ServerInboxOptions) {
    this.#options = options;
  }

  /** A peer has connected. False when it was refused and its link was cut. */
  hello(link: Link, address?: string): boolean {
    const { memberTable, now } = this.#options;
    const { peer } = link;
    // On an outbound link, the peer only echoes this server's choice of key.
    const kid = link.direction === "in" ? peer.kid : (memberTable.nameOf(peerKey(peer))?.kid ?? null);
    memberTable.introduce({ ...peer, kid }, peer.role === "agent" ? address : undefined);
    const incarnation = { boot: peer.boot, counter: 0 };
    const { refusal } = memberTable.observe(
      { type: "hello", member: peerKey(peer), role: peer.role, incarnation },
      now(),
    );
    if (refusal !== null) this.#refuse(link, refusal);
    return refusal === null;
  }

  /** The last link of a peer is gone. */
  lost(link: Link, end: LinkEnd): void {
    if (link.left) return;
    const { memberTable, now } = this.#options;
    const key = peerKey(link.peer);
    const incarnation = memberTable.incarnationOf(key);
    // The close belongs to the process that had this link, not to one that started later.
    if (incarnation?.boot === link.peer.boot)
      memberTable.observe(
        { type: "close", member: key, incarnation, isCut: end !== "closed_by_peer" },
        now(),
      );
  }

  /** A voter's host refuses connections. */
  hostRefused(voter: string): void {
    const { memberTable, now } = this.#options;
    const incarnation = memberTable.incarnationOf(voter);
    if (incarnation !== null) memberTable.observe({ type: "refused", member: voter, incarnation }, now());
  }

  /** @param message the frame as it came */
  receive(link: Link, frame: Frame, message: string | Buffer): void {
    if (link.left || !this.#counts(link, frame)) return;
    switch (frame.type) {
      case "servers":
        this.#options.circle.hear(link, frame);
        break;
      case "backend":
        this.#options.gate?.hear(link, frame);
        break;
      case "view_age":
        this.#options.hearViewAge(link, frame.ageMs);
        break;
      case "change_servers":
      case "changed_servers":
        this.#options.orders?.receive(link, frame);
        break;
      case "heartbeat":
        this.#heartbeat(link, frame);
        break;
      case "leave":
        this.#leave(link);
        break;
      case "report":
        this.#report(link, frame, message);
        break;
      case "packed_report":
        this.#report(link, { nodeId: frame.nodeId, report: unpackReport(frame) }, message);
        break;
      case "report_update":
        this.#update(link, frame);
        break;
      case "newer_start":
        this.#options.start.exceed(frame.shown, frame.newest);
        break;
      case "clock_query":
        link.send({ type: "clock_reply", askedAt: frame.askedAt, wallMs: this.#options.wallMs() });
        break;
      case "job_query":
        this.#options.hub.jobQuery(link.peer.nodeId, frame.query, (reply) =>
          link.send({ type: "job_reply", id: frame.id, reply }),
        );
        break;
      case "history":
        this.#options.hub.history(link.peer.nodeId, link.peer.role, frame.message);
        break;
      case "usage":
        this.#options.hub.usage(link.peer.nodeId, frame.message);
        break;
      case "audit":
        this.#options.hub.audit(link.peer.nodeId, link.peer.role, frame.message);
        break;
      case "propose":
      case "proposed":
        this.#options.proposals.receive(link, frame);
        break;
      case "answer":
        this.#options.questions.receive(link, frame);
        break;
      case "view_part":
      case "view_taken":
        this.#options.hearView(link, frame, message);
        break;
      case "node_revision":
      case "node_list":
      case "forget_nodes":
        this.#options.nodeList.receive(link, frame);
        break;
      case "election":
      case "observations":
      case "verdict":
        this.#fromServer(link, frame);
    }
  }

  #counts(link: Link, { type }: Frame): boolean {
    const standing = link.peer.role === "agent" ? "member" : this.#options.circle.standingOf(link);
    return standing === "member" || ofStrangers.has(type) || (standing === "guest" && ofGuests.has(type));
  }

  /** A ping shows that the peer's process runs. */
  hearPing(link: Link): void {
    const { memberTable, now } = this.#options;
    const member = peerKey(link.peer);
    const incarnation = memberTable.incarnationOf(member);
    if (!link.left && incarnation?.boot === link.peer.boot)
      memberTable.observe({ type: "heartbeat", member, incarnation }, now());
  }

  #heartbeat(link: Link, frame: Extract<Frame, { type: "heartbeat" }>): void {
    const { memberTable, elector, now } = this.#options;
    if (link.peer.role === "server") elector.hearEpoch(parseEpoch(frame.epoch));
    const incarnation = { boot: link.peer.boot, counter: frame.incarnation.counter };
    const { refusal } = memberTable.observe(
      { type: "heartbeat", member: peerKey(link.peer), incarnation },
      now(),
    );
    if (refusal !== null) this.#refuse(link, refusal);
  }

  #leave(link: Link): void {
    const { memberTable, links, now } = this.#options;
    const key = peerKey(link.peer);
    for (const each of links.of(key)) each.left = true;
    const incarnation = memberTable.incarnationOf(key) ?? { boot: link.peer.boot, counter: 0 };
    memberTable.observe({ type: "leave", member: key, incarnation }, now());
  }

  #report(
    link: Link,
    { nodeId, report }: { readonly nodeId: string; readonly report: NodeReport },
    message: string | Buffer,
  ): void {
    const { links, hub, passed, nodeList } = this.#options;
    if (link.peer.role === "server") {
      if (nodeId !== link.peer.nodeId && !nodeList.acceptsReport(link, nodeId, report.full)) return;
      // A report on the node's own link is newer than one that another server passes on.
      if (nodeId === link.peer.nodeId || !links.has(nodeId)) hub.report(nodeId, report);
      passed.passedBy(link, nodeId);
    } else if (nodeId !== link.peer.nodeId) link.end("role", "received a report for a different node");
    else {
      this.#series.record(link, report);
      hub.report(nodeId, report);
      passed.pass(link, report, message);
    }
  }

  #update(link: Link, { chain, update }: Extract<Frame, { type: "report_update" }>): void {
    const { hub, passed, dropped, now } = this.#options;
    const report = this.#series.restore(link, chain, update);
    if (report !== null) {
      hub.report(link.peer.nodeId, report);
      passed.pass(link, report, undefined);
      return;
    }
    dropped.add("report_after_gap");
    if (this.#series.mayRequestFull(link, now())) link.send({ type: "want_report" });
  }

  #fromServer(link: Link, frame: FromServer): void {
    const { memberTable, elector, ballots, publisher, dropped, nodeList, now } = this.#options;
    const voter = peerKey(link.peer);
    const counts = ({ member, role }: Pick<VerdictMemberFrame, "member" | "role">): boolean =>
      role === "server" || nodeList.accepts(link, member);
    if (frame.type === "election") {
      if (ballots === null) dropped.add("unwanted_election");
      else ballots.receive(voter, frame.message);
    } else if (frame.type === "observations") {
      const observations = frame.observations.filter(counts);
      this.#options.passed.observedBy(link, observations);
      memberTable.hearObservations(voter, observations, now());
    } else {
      const { leader, epoch } = elector.view();
      if (voter !== leader || frame.term !== epoch.term) dropped.add("stale_verdict");
      else {
        memberTable.adopt(epoch, frame.members.filter(counts), now());
        publisher.flush();
      }
    }
  }

  #refuse(link: Link, refusal: Refusal): void {
    if (refusal === "unknown") return;
    const { refusals, memberTable } = this.#options;
    const { peer } = link;
    refusals.add(refusal === "full" ? "too_many" : "old_incarnation", peer, refusal);
    const newest = memberTable.incarnationOf(peerKey(peer))?.boot;
    if (refusal === "full" || newest === undefined) link.end("old_incarnation", refusal);
    else {
      link.send({ type: "newer_start", shown: peer.boot, newest });
      link.close();
    }
  }
}
