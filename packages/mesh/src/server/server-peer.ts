import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { electionGraceMs, Standstill } from "@ringrift/consensus/internal";
import { type Credentials, MeshError, type ServerAddress } from "@ringrift/mesh-link";
import {
  Counts,
  describeCredentials,
  everyTicks,
  type HandshakeClock,
  keyringOf,
  type Link,
  type LocalPeer,
  ownKeys,
  peerKey,
  Refusals,
  refuseUpgrade,
  startTicker,
  steadyTime,
  type Ticker,
  takeCredentials,
  verifyNodeToken,
  warningsOf,
} from "@ringrift/mesh-link/internal";
import {
  type AgentAnswer,
  type AgentQuestion,
  HealthCheckBase,
  type HistoryMessage,
  type LeaderView,
  type NodeReport,
  type StatusRetirement,
} from "@ringrift/protocol";
import type {
  AuditMessage,
  Departures,
  Frame,
  NodeTable,
  Revocations,
  UsageMessage,
} from "@ringrift/protocol/internal";
import type { AgreedView } from "../agreed.ts";
import { createBackend, viewSource } from "../backend/create-backend.ts";
import type { GatedElector } from "../backend/gated-elector.ts";
import { LeadershipRecord } from "../elector/leadership-record.ts";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { WaitingElector } from "../elector/waiting-elector.ts";
import type { Elector } from "../elector.ts";
import { EventHub } from "../event-hub.ts";
import type { MemberView, MeshEvent, MeshOptions, MeshStatus, ServersChange } from "../mesh.ts";
import { ViewExchange } from "../view/view-exchange.ts";
import { sendAll } from "./broadcast.ts";
import { LinkGuard } from "./link-guard.ts";
import { ListKeeping } from "./list-keeping.ts";
import { MemberTable } from "./member-table.ts";
import { NodeListSync } from "./node-list-sync.ts";
import { PassedReports } from "./passed-reports.ts";
import { Proposals } from "./proposals.ts";
import { Questions } from "./questions.ts";
import { RefusedNodes } from "./refused-nodes.ts";
import type { Standing } from "./roster.ts";
import { ServerInbox } from "./server-inbox.ts";
import { ServerLinks } from "./server-links.ts";
import type { ServerMesh, Succession } from "./server-mesh.ts";
import { StatusPublisher } from "./status-publisher.ts";

const wholeVerdictMs = 10_000;
const nodeRevisionMs = 1_000;
const verdictTickMs = 500;
const membershipTickMs = 100;
/**
 * Time between two messages to agents without a change. An agent leaves a server after 5 s of
 * silence.
 */
const agentStatusMs = 2_000;

/**
 * The server's side: it votes, watches all members and informs agents. It connects its parts and
 * gives them ticks.
 */
export class ServerPeer extends HealthCheckBase implements ServerMesh {
  readonly #options: MeshOptions;
  readonly #local: LocalPeer;
  readonly #voter: string;
  readonly #clock: HandshakeClock;
  readonly #refusals: Refusals;
  readonly #dropped = new Counts();
  readonly #hub: EventHub;
  readonly #memberTable: MemberTable;
  readonly #elector: Elector;
  /**
   * The elector that votes over the mesh. Null with another elector: then no frame can make a
   * leader.
   */
  readonly #ballots: MeshElector | null;
  readonly #gate: GatedElector | null;
  readonly #links: ServerLinks;
  readonly #publisher: StatusPublisher;
  readonly #proposals: Proposals;
  readonly #questions: Questions;
  readonly #inbox: ServerInbox;
  readonly #passed: PassedReports;
  readonly #guard: LinkGuard;
  readonly #nodeList: NodeListSync;
  /** Only with a custom elector. */
  readonly #waiting: WaitingElector | null;
  readonly #list: ListKeeping;
  readonly #refused: RefusedNodes;
  /** It counts the time in which the machine slept. */
  readonly #steadyNow = steadyTime();
  readonly #standstill = new Standstill({
    isLeaderSure: () => {
      const { leader } = this.#elector.view();
      return leader === this.#voter ? this.#elector.leaseHeld() : leader !== null;
    },
    missesMembers: (since) => {
      const seconds = (this.#steadyNow() - since) / 1000;
      const isMissed = ({ link, lastSeenSeconds }: MemberView): boolean =>
        (link === "suspect" || link === "down") && lastSeenSeconds !== null && lastSeenSeconds <= seconds;
      return this.#elector.view().leader === this.#voter && this.#publisher.views().some(isMissed);
    },
    missesView: (since) =>
      this.#viewAt !== null && this.#viewAt < since && this.#elector.view().leader !== this.#voter,
  });
  /** When the last view was received. Null in a mesh whose leaders publish none. */
  #viewAt: number | null = null;
  readonly #leadership: LeadershipRecord;
  readonly #views: ViewExchange;
  #ticker: Ticker | null = null;
  #running = false;
  #stopping: Promise<void> | null = null;

  constructor(options: MeshOptions, local: LocalPeer, voter: string, clock: HandshakeClock) {
    super();
    this.#options = options;
    this.#local = local;
    this.#voter = voter;
    this.#clock = clock;
    this.#refusals = new Refusals(clock.now, options.log);
    this.#leadership = new LeadershipRecord(clock.now());
    this.#hub = new EventHub(options.log, "info", clock.now);
    const { heartbeatIntervalMs } = options;
    const leadsAlone = options.elector !== undefined;
    this.#memberTable = new MemberTable(voter, local.voters, heartbeatIntervalMs, clock.now(), leadsAlone);
    this.#memberTable.introduce(local);
    const backend = createBackend({
      mesh: options,
      self: voter,
      parts: () => ({ ...this.#list, links: this.#links, refused: this.#refused }),
      dropped: this.#dropped,
      now: this.#steadyNow,
      wallMs: clock.wallMs,
    });
    const { elector, ballots, gate } = backend;
    this.#elector = elector;
    this.#ballots = ballots;
    this.#gate = gate;
    this.#waiting = backend.custom;
    const { now } = clock;
    const [memberTable, hub, refusals, dropped] = [
      this.#memberTable,
      this.#hub,
      this.#refusals,
      this.#dropped,
    ];
    this.#refused = new RefusedNodes({ local, hub, ballots: this.#ballots, log: options.log, now });
    this.#links = new ServerLinks({
      mesh: options,
      local,
      clock,
      refusals,
      dropped,
      isOfCluster: (link) => this.#list.circle.standingOf(link) !== "stranger",
      onOpen: (link, address) => this.#opened(link, address),
      onFrame: (link, frame, message) => this.#inbox.receive(link, frame, message),
      onPing: (link) => {
        this.#inbox.hearPing(link);
        this.#ticker?.catchUp();
      },
      onLost: (link, end) => {
        this.#list.lost(link);
        this.#inbox.lost(link, end);
      },
      onHostRefused: (other) => {
        this.#ballots?.linkDown(other, true);
        this.#refused.forget(other);
        this.#inbox.hostRefused(other);
      },
      onRefused: (reason, peer, address) => this.#refused.incoming(reason, peer, address),
      onVoterRefused: (other, reason, peer, name) =>
        this.#refused.outgoing(other, reason, peer, name ?? memberTable.nodeIdOf(other)),
    });
    const shared = { memberTable, hub, links: this.#links, elector, gate, now };
    this.#list = new ListKeeping({
      ...shared,
      mesh: options,
      local,
      voter,
      ballots,
      refused: this.#refused,
      propose: (proposal) => this.propose(proposal),
      onRisen: (link, standing) => this.#admit(link, standing),
      onServers: () => this.#publisher.tellServers(),
    });
    const source = { view: () => viewSource(backend, this.#links.servers()) };
    this.#views = new ViewExchange(source, dropped, now, (view) => {
      if (!this.#running) return;
      this.#viewAt = this.#steadyNow();
      this.#publisher.takeView(view);
      hub.view(view);
    });
    this.#publisher = new StatusPublisher({
      ...shared,
      mesh: options,
      voter,
      start: local.start,
      voters: () => local.voters,
      reaches: (id) => this.#list.circle.reaches(id),
      sendView: (...what) => this.#views.send(...what),
      onView: () => gate?.viewAges.recordView(),
    });
    this.#proposals = new Proposals({
      ...shared,
      mesh: options,
      voter,
      dropped,
      assertLeader: () => this.assertLeader(),
    });
    this.#questions = new Questions({ nodeId: options.nodeId, links: this.#links, dropped, now });
    this.#passed = new PassedReports({ heartbeatMs: options.heartbeatIntervalMs, links: this.#links, now });
    this.#nodeList = this.#createNodeList();
    this.#guard = new LinkGuard({
      local,
      clock,
      links: this.#links,
      onLockedOut: (peer, why) =>
        this.#refused.lockedOut(peer, why, memberTable.nameOf(peer.nodeId)?.address),
    });
    this.#inbox = new ServerInbox({
      ...shared,
      start: local.start,
      circle: this.#list.circle,
      orders: this.#list.orders,
      proposals: this.#proposals,
      questions: this.#questions,
      passed: this.#passed,
      nodeList: this.#nodeList,
      ballots: this.#ballots,
      publisher: this.#publisher,
      hearView: (...what) => this.#views.receive(...what),
      hearViewAge: (...what) => this.#list.hearViewAge(...what),
      refusals,
      dropped,
      wallMs: clock.wallMs,
    });
  }

  override isRunning(): boolean {
    return this.#running;
  }

  async start(): Promise<void> {
    await this.#elector.start(() => this.#flush());
    this.#running = true;
    // Stored revocations must apply to the first connection.
    this.#hub.agreed(this.#elector.agreed());
    this.#list.circle.sync();
    this.#list.tick();
    const { voters } = this.#local;
    if (this.#ballots !== null && voters.join() === this.#voter) await this.#list.circle.listenFirst();
    await this.#waiting?.hearOthers();
    if (this.#stopping !== null) return;
    this.#hub.member(this.#publisher.ownView());
    const heartbeatDue = everyTicks(this.#options.heartbeatIntervalMs);
    const agentsDue = everyTicks(Math.max(agentStatusMs, this.#options.heartbeatIntervalMs));
    const membershipDue = everyTicks(membershipTickMs);
    const revisionDue = everyTicks(nodeRevisionMs);
    const verdictDue = everyTicks(verdictTickMs);
    const wholeVerdictDue = everyTicks(wholeVerdictMs);
    const tick = (lagMs: number): void => {
      const now = this.#clock.now();
      this.#standstill.tick(this.#steadyNow());
      this.#links.tick();
      this.#list.circle.noteReach();
      this.#ballots?.tick(electionGraceMs(this.#memberTable.size));
      this.#waiting?.tick();
      if (membershipDue()) {
        this.#memberTable.tickMembership(lagMs, now);
        this.#list.tick();
      }
      if (verdictDue()) {
        this.#guard.check();
        this.#memberTable.tickVerdict(now);
      }
      this.#nodeList.removeRevoked();
      this.#flush();
      this.#proposals.tick();
      this.#questions.tick();
      this.#nodeList.tick();
      if (revisionDue()) this.#nodeList.announce();
      if (heartbeatDue()) {
        this.#publisher.heartbeat(this.#ticker?.takeLagMs() ?? 0);
        this.#noteHealth();
      }
      if (agentsDue()) this.#publisher.tellAgents();
      if (wholeVerdictDue()) this.#publisher.sendWholeVerdict();
    };
    this.#ticker = startTicker(this.#clock.now, tick);
    // The first tick runs at once, so that a single server leads when this returns.
    tick(0);
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (!this.#running || this.#stopping !== null) {
      this.#refusals.add("not_running", null, request.socket.remoteAddress ?? "unknown");
      refuseUpgrade(socket, "503 Service Unavailable");
    } else this.#links.accept(request, socket, head);
  }

  status(): MeshStatus {
    return this.#status(this.#publisher.views(), this.#links.all());
  }

  statusOfServers(): MeshStatus {
    return this.#status(this.#publisher.serverViews(), this.#links.allOfServers());
  }

  #status(members: MemberView[], links: readonly Link[]): MeshStatus {
    const { leaderVoter, gate: _toAgents, ...head } = this.#publisher.head();
    const {
      leader,
      leaseAgeMs,
      detail,
      cannotSave = false,
      damagedFiles = [],
      etcd,
      waiting,
    } = this.#elector.view();
    const { credentials } = this.#local;
    const keyring = credentials.keyring && ownKeys(credentials.keyring, "server");
    const proof = describeCredentials({ ...credentials, keyring }, this.#clock.wallMs());
    if (proof.kid !== null) members[0] = { ...this.#publisher.ownView(), kid: proof.kid };
    return {
      ...head,
      elector: { kind: this.#elector.kind, detail, cannotSave, damagedFiles, etcd, waiting },
      isLeader: leaderVoter === this.#voter,
      statusAgeSeconds: 0,
      leaseAgeMs,
      agreed: this.#elector.agreed(),
      gate: null,
      leadership: this.#leadership.view(this.#clock.now()),
      massFailure: this.#memberTable.massFailure(this.#clock.now()),
      members,
      proof,
      refused: this.#refusals.counts(),
      refusedPeers: this.#refusals.newest(),
      refusingServers: this.#refused.refusingServers(),
      servers: this.#list.views.all(leader),
      dropped: this.#dropped.snapshot(),
      links: links.map((link) => link.view()),
      warnings: warningsOf(this.#local.timing, links),
    };
  }

  servers(): readonly ServerAddress[] {
    return this.#list.roster.addresses();
  }

  async changeServers(change: ServersChange): Promise<void> {
    await this.#list.change(change);
  }

  serverClocks(): readonly [] {
    return [];
  }

  sendReport(report: NodeReport): void {
    const { nodeId } = this.#options;
    sendAll(this.#links.servers(), { type: "report", nodeId, report });
  }

  sendHistory(message: HistoryMessage, to: string | null): void {
    const links = to === null ? this.#links.servers() : this.#links.ofNode(to).slice(0, 1);
    sendAll(links, { type: "history", message });
  }

  sendAudit(message: AuditMessage, to?: string): readonly string[] {
    return this.#sendToMembers({ type: "audit", message }, to);
  }

  sendUsage(message: UsageMessage, to?: string): void {
    this.#sendToMembers({ type: "usage", message }, to);
  }

  #sendToMembers(frame: Frame, to: string | undefined): readonly string[] {
    const members = this.#links.servers().filter((link) => this.#list.circle.standingOf(link) === "member");
    return members
      .filter(({ peer }) => (to ?? peer.nodeId) === peer.nodeId)
      .flatMap((link) => (link.send(frame) ? link.peer.nodeId : []));
  }

  publishView(view: LeaderView): void {
    if (this.#publisher.head().leaderVoter !== this.#voter) return;
    // A resumed leader can publish before it learns of its successor, so its own view is not news.
    this.#viewAt ??= Number.NEGATIVE_INFINITY;
    this.#publisher.takeView(view);
    this.#publisher.sendView();
  }

  publishRetired(retired: ReadonlyMap<string, StatusRetirement>): void {
    this.#publisher.takeRetired(retired);
  }

  publishAccepts(orders: ReadonlyMap<string, string>): void {
    this.#publisher.takeAccepts(orders);
  }

  reload(credentials: Credentials): void {
    takeCredentials(this.#local, credentials);
    this.#links.retry();
    this.#options.log("info", "keys reloaded", { ...this.status().proof });
  }

  onEvent(listener: (event: MeshEvent) => void): () => void {
    return this.#hub.listen(listener);
  }

  async propose(proposal: string): Promise<AgreedView> {
    return await this.#proposals.propose(proposal);
  }

  syncNodes(table: NodeTable): void {
    this.#nodeList.table = table;
  }

  async forgetNodes(departures: Departures): Promise<void> {
    await this.#nodeList.forget(departures);
  }

  async ask(agent: string, question: AgentQuestion): Promise<AgentAnswer> {
    return await this.#questions.ask(agent, question);
  }

  assertLeader(): void {
    if (this.#running && this.#stopping === null && this.#elector.leaseHeld()) return;
    throw new MeshError(`${this.#options.nodeId} is not the current leader.`, {
      code: "NOT_LEADER",
      nextStep: "Send the request to the leader.",
    });
  }

  succession(): Succession {
    const { leader, quorum, cannotSave } = this.#elector.view();
    const voters = this.#local.voters.filter((voter) => voter !== this.#voter && this.#links.has(voter));
    const differing = this.#list.views.differences();
    const nodeIdOf = (voter: string): string => this.#memberTable.nodeIdOf(voter);
    return {
      peers: voters.map(nodeIdOf),
      eligible: this.#gate === null ? [] : voters.filter((voter) => !differing.has(voter)).map(nodeIdOf),
      votesNeeded: this.#ballots === null ? null : quorum.need,
      isParticipating: leader !== null && quorum.held && cannotSave !== true,
    };
  }

  yieldTo(nodeId: string): void {
    const voter = this.#local.voters.find((each) => this.#memberTable.nodeIdOf(each) === nodeId);
    if (voter !== undefined && voter !== this.#voter) this.#gate?.yieldTo(voter);
  }

  enforceRevocations(read: () => Revocations): void {
    this.#local.revocations = read;
  }

  verifyNodeToken(token: string): string | null {
    return verifyNodeToken(keyringOf(this.#local), token, this.#clock.wallMs());
  }

  isWaking(): boolean {
    return this.#running && this.#standstill.isWaking(this.#steadyNow());
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    this.#links.stopConnecting();
    if (this.#running) await this.#elector.resign();
    this.#ticker?.stop();
    // A peer that hangs must not delay the stop, and one that answers needs only a moment.
    if (this.#links.leave()) await sleep(100);
    this.#links.stop();
    this.#running = false;
    this.#proposals.stop();
    this.#questions.stop();
    this.#nodeList.stop();
    await this.#elector.stop();
  }

  #createNodeList(): NodeListSync {
    return new NodeListSync({
      ...this.#clock,
      voter: this.#voter,
      voters: () => this.#local.voters,
      origin: () => this.#list.roster.list.origin,
      servers: () => this.#links.servers().filter((link) => this.#list.circle.standingOf(link) === "member"),
      elector: this.#elector,
      members: this.#memberTable,
      revocations: () => this.#local.revocations?.(),
      removeAgent: (id) => {
        // Buffered heartbeats must not revive the agent. If it is running, it reconnects.
        for (const link of this.#links.of(id)) link.end("closed_here", "the node was forgotten");
        this.#memberTable.forgetAgent(id);
        this.#hub.forget(id);
        this.#passed.forget(id);
      },
    });
  }

  #opened(link: Link, address: string | undefined): void {
    this.#refused.forget(peerKey(link.peer));
    this.#list.greet(link);
    if (link.peer.role === "agent") this.#admit(link, "member", address);
  }

  #admit(link: Link, standing: Standing, address?: string): void {
    if (standing === "member" && !this.#inbox.hello(link, address)) return;
    if (link.peer.role === "server") this.#nodeList.announce([link]);
    // The others get it at the next tick, since thousands may connect at once.
    this.#publisher.welcome(link);
    const report = link.peer.role === "server" ? this.#options.fullReport?.() : undefined;
    if (report !== undefined) link.send({ type: "report", nodeId: this.#options.nodeId, report });
    if (standing === "member") this.#hub.connected(link.peer.nodeId, link.peer.role);
  }

  #flush(): void {
    if (!this.#running) return;
    this.#list.circle.sync();
    const { leaderId, epoch } = this.#publisher.head();
    this.#leadership.note(leaderId, epoch, this.#clock.now());
    this.#hub.agreed(this.#elector.agreed());
    this.#publisher.flush();
  }

  #noteHealth(): void {
    for (const voter of this.#local.voters) {
      if (voter === this.#voter) continue;
      if (this.#list.circle.reaches(voter)) this.recordSuccess();
      else this.recordError(`Not connected to ${voter}.`);
    }
  }
}
