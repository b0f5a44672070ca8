import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import {
  clockAskMs,
  countQuorum,
  kindOf,
  parseEpoch,
  pingsPerHeartbeat,
  ServerClocks,
} from "@ringrift/consensus/internal";
import { type Credentials, MeshError, type ServerAddress } from "@ringrift/mesh-link";
import {
  Counts,
  describeCredentials,
  everyTicks,
  type HandshakeClock,
  type Link,
  type LocalPeer,
  peerKey,
  Refusals,
  refuseUpgrade,
  startTicker,
  type Ticker,
  takeCredentials,
  warningsOf,
} from "@ringrift/mesh-link/internal";
import {
  HealthCheckBase,
  type HistoryMessage,
  type NodeReport,
  type ServerClock,
  type ServerList,
} from "@ringrift/protocol";
import type { AuditMessage, Frame, JobQuery, JobReply, StatusFrame } from "@ringrift/protocol/internal";
import { LeadershipRecord } from "../elector/leadership-record.ts";
import { EventHub } from "../event-hub.ts";
import type { MemberView, Mesh, MeshEvent, MeshOptions, MeshQuorum, MeshStatus } from "../mesh.ts";
import { AgentLinks } from "./agent-links.ts";
import { Answers } from "./answers.ts";
import { ClusterView, type KnownMember, type ServerMessage } from "./cluster-view.ts";
import { JobQueries } from "./job-queries.ts";
import { KnownServers } from "./known-servers.ts";
import { OwnReports } from "./own-reports.ts";
import { ServersFile } from "./servers-file.ts";

/** Time between two checks of which servers to connect to. */
const connectMs = 1_000;
const longestPeriodMs = 500;
/** What only servers of this cluster may tell an agent. */
const ofOwnCluster: ReadonlySet<Frame["type"]> = new Set(["retired", "accept"]);

/**
 * The agent's side: it connects to servers, sends heartbeats and reports, and gets the cluster's
 * state.
 */
export class AgentPeer extends HealthCheckBase implements Mesh {
  readonly #options: MeshOptions;
  readonly #local: LocalPeer;
  readonly #clock: HandshakeClock;
  readonly #hub: EventHub;
  readonly #refusals: Refusals;
  readonly #dropped = new Counts();
  readonly #known: KnownServers;
  readonly #file: ServersFile;
  #clusterView = new ClusterView();
  readonly #clocks = new ServerClocks();
  readonly #links: AgentLinks;
  readonly #answers: Answers;
  readonly #jobQueries = new JobQueries();
  readonly #reports: OwnReports;
  /**
   * Time between two ticks. An agent decides nothing, so it wakes only as often as its pings need.
   */
  readonly #periodMs: number;
  readonly #leadership: LeadershipRecord;
  /** The server whose list of members the listeners got last. */
  #listSource: string | null = null;
  #ticker: Ticker | null = null;
  #seq = 0;
  #stopped = false;

  constructor(options: MeshOptions, local: LocalPeer, clock: HandshakeClock) {
    super();
    this.#options = options;
    this.#local = local;
    this.#clock = clock;
    this.#leadership = new LeadershipRecord(clock.now());
    this.#hub = new EventHub(options.log, "debug", clock.now);
    this.#refusals = new Refusals(clock.now, options.log);
    this.#answers = new Answers({ mesh: options, now: clock.now });
    this.#reports = new OwnReports({
      nodeId: options.nodeId,
      onCut: (cut) => this.#hub.reportCut(cut),
    });
    this.#file = new ServersFile(options);
    this.#known = new KnownServers(options.servers, options.ca != null);
    const pingMs = options.heartbeatIntervalMs / pingsPerHeartbeat;
    this.#periodMs = pingMs / Math.ceil(pingMs / longestPeriodMs);
    this.#links = new AgentLinks({
      mesh: options,
      periodMs: this.#periodMs,
      known: this.#known,
      local,
      clock,
      refusals: this.#refusals,
      dropped: this.#dropped,
      onOpen: (voter, link) => {
        link.send(this.#heartbeat());
        this.#askClock(voter, link);
        this.#sendFullReport(link);
        this.#hub.connected(link.peer.nodeId, "server");
      },
      onFrame: (voter, link, frame) => this.#receive(voter, link, frame),
      onLost: (voter) => {
        this.recordError(`The connection to ${voter} closed.`);
        this.#clusterView.forget(voter);
        this.#clocks.forget(voter);
        this.#known.forget(voter);
      },
    });
  }

  override isRunning(): boolean {
    return this.#ticker !== null && !this.#stopped;
  }

  override expectsActivity(): boolean {
    return true;
  }

  async start(): Promise<void> {
    const remembered = this.#file.read((saved) => {
      const origin = this.#known.origin;
      if (saved !== null) this.#known.rememberLate(saved);
      if (this.#known.origin === undefined) return;
      if (this.#known.origin !== origin) this.#clusterView = new ClusterView();
      this.#file.keep(this.#known.toRemember());
      this.#hub.servers(this.#known.addresses());
      this.#links.connect();
    });
    if (remembered !== null) this.#known.remember(remembered);
    if (this.#known.differsFromHints()) this.#hub.servers(this.#known.addresses());
    this.#hub.member(this.#ownView());
    const { heartbeatIntervalMs } = this.#options;
    const heartbeatDue = everyTicks(heartbeatIntervalMs, this.#periodMs);
    const pingDue = everyTicks(heartbeatIntervalMs / pingsPerHeartbeat, this.#periodMs);
    const connectDue = everyTicks(connectMs, this.#periodMs);
    const clockDue = everyTicks(clockAskMs, this.#periodMs);
    this.#ticker = startTicker(
      this.#clock.now,
      (lagMs) => {
        this.#links.tick();
        this.#jobQueries.tick(this.#clock.now());
        if (connectDue()) this.#links.connect();
        const [isPingDue, heartbeat] = [pingDue(), heartbeatDue()];
        if (heartbeat) this.#sendHeartbeats();
        // A heartbeat needs no ping beside it, and each write to a socket costs CPU time.
        else if (isPingDue) for (const link of this.#links.all()) link.ping();
        if (clockDue()) for (const link of this.#links.all()) this.#askClock(peerKey(link.peer), link);
        this.#tell();
        this.#options.onWake?.(lagMs);
      },
      this.#periodMs,
    );
    this.#links.connect();
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex): void {
    this.#refusals.add("not_running", null, request.socket.remoteAddress ?? "unknown");
    refuseUpgrade(socket, "404 Not Found");
  }

  status(): MeshStatus {
    const now = this.#clock.now();
    const latest = this.#clusterView.latest(now);
    const { lastHeardAt } = this.#clusterView;
    return {
      leaderId: latest?.status.leaderId ?? null,
      isLeader: false,
      term: latest?.status.term ?? 0,
      epoch: latest?.status.epoch ?? "0.0",
      quorum: this.#quorum(latest),
      elector:
        latest === null ? null : { kind: kindOf(parseEpoch(latest.status.epoch).generation), detail: "" },
      statusAgeSeconds: lastHeardAt === null ? null : (now - lastHeardAt) / 1000,
      leaseAgeMs: null,
      agreed: null,
      gate: this.#clusterView.gate(now),
      leadership: this.#leadership.view(now),
      massFailure: null,
      members: [this.#ownView(), ...this.#others(now)],
      proof: describeCredentials(this.#local.credentials, this.#clock.wallMs()),
      refused: this.#refusals.counts(),
      refusedPeers: this.#refusals.newest(),
      dropped: this.#dropped.snapshot(),
      links: this.#links.all().map((link) => link.view()),
      warnings: [...this.#known.warnings(), ...warningsOf(this.#local.timing, this.#links.all())],
    };
  }

  servers(): readonly ServerAddress[] {
    return this.#known.addresses();
  }

  async changeServers(): Promise<never> {
    throw this.#notServer("cannot make this change");
  }

  serverClocks(): ServerClock[] {
    return this.#clocks.view(this.#clock.now());
  }

  sendReport(report: NodeReport): void {
    const links = this.#links.all();
    this.#reports.send(links, report, links.length >= this.servers().length);
  }

  sendHistory(message: HistoryMessage, to: string | null): void {
    for (const link of this.#links.all())
      if (to === null || link.peer.nodeId === to) link.send({ type: "history", message });
  }

  sendAudit(message: AuditMessage): readonly string[] {
    const [link] = this.#links.all();
    return link?.send({ type: "audit", message }) ? [link.peer.nodeId] : [];
  }

  queryJob(query: JobQuery): Promise<JobReply> {
    const now = this.#clock.now();
    const links = this.#links.all().filter(({ peer }) => !this.#known.isStranger(peerKey(peer)));
    return this.#jobQueries.send(query, links, this.#clusterView.latest(now)?.status.leaderId ?? null, now);
  }

  publishView(): void {}
  publishRetired(): void {}
  publishAccepts(): void {}

  reload(credentials: Credentials): void {
    takeCredentials(this.#local, credentials);
    this.#links.retry();
    this.#options.log("info", "keys reloaded for new connections", { ...this.status().proof });
  }

  onEvent(listener: (event: MeshEvent) => void): () => void {
    return this.#hub.listen(listener);
  }

  async propose(): Promise<never> {
    throw this.#notServer("cannot make this change");
  }

  syncNodes(): void {}

  async forgetNodes(): Promise<never> {
    throw this.#notServer("cannot forget nodes");
  }

  async ask(): Promise<never> {
    throw this.#notServer("cannot query other agents");
  }

  assertLeader(): void {
    throw new MeshError(`${this.#options.nodeId} is an agent and cannot be the leader.`, {
      code: "NOT_LEADER",
      nextStep: "Send the request to the leader.",
    });
  }

  isWaking(): boolean {
    return false;
  }

  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker?.stop();
    this.#file.close();
    // Time for `leave` to be sent.
    if (this.#links.leave())
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
  }

  #notServer(why: string): MeshError {
    return new MeshError(`${this.#options.nodeId} is an agent and ${why}.`, {
      code: "NOT_A_SERVER",
      nextStep: "Send the request to a server.",
    });
  }

  #receive(voter: string, link: Link, frame: Frame): void {
    if (frame.type === "servers") {
      this.#learn(voter, frame.list);
    } else if (frame.type === "status") {
      if (this.#known.trusts(voter, frame.quorum.voters)) this.#hear(voter, frame);
      else this.#distrust(voter);
    } else if (this.#known.isStranger(voter) && ofOwnCluster.has(frame.type)) {
      this.#dropped.add("other_cluster");
    } else if (frame.type === "clock_reply") {
      const { now, wallMs } = this.#clock;
      this.#clocks.take({ voter, server: link.peer.nodeId }, frame, { now: now(), wallMs: wallMs() });
    } else if (frame.type === "newer_start") {
      this.#local.start.exceed(frame.shown, frame.newest);
    } else if (frame.type === "retired") {
      this.#hub.retired(frame.retired);
    } else if (frame.type === "accept") {
      this.#hub.accept(frame.order);
    } else if (frame.type === "ask") {
      void this.#answers.receive(link, frame);
    } else if (frame.type === "job_reply") {
      this.#jobQueries.settle(link, frame.id, frame.reply);
    } else if (frame.type === "want_report") {
      this.#sendFullReport(link);
    } else if (frame.type === "history") {
      this.#hub.history(link.peer.nodeId, "server", frame.message);
    } else if (frame.type === "leave") {
      link.left = true;
      this.#clusterView.forget(voter);
    }
    this.#tell();
  }

  #learn(voter: string, list: ServerList): void {
    const before = JSON.stringify(this.#known.addresses());
    const outcome = this.#known.hear(voter, list);
    if (outcome === "kept") return;
    // Its epochs begin anew.
    if (outcome === "other_cluster") this.#clusterView = new ClusterView();
    this.#file.keep(this.#known.toRemember());
    if (JSON.stringify(this.#known.addresses()) === before) return;
    this.#hub.servers(this.#known.addresses());
    this.#links.connect();
  }

  #distrust(voter: string): void {
    this.#dropped.add("other_cluster");
    this.#clusterView.forget(voter);
    // The last server of the known cluster may have gone since.
    const list = this.#known.saidBy(voter);
    if (list !== null) this.#learn(voter, list);
  }

  #hear(voter: string, status: StatusFrame): void {
    this.recordSuccess();
    const now = this.#clock.now();
    if (!this.#clusterView.hear(voter, status, now)) this.#dropped.add("old_generation");
    else if (this.#clusterView.latest(now)?.voter === voter && voter === this.#listSource) {
      const known = this.#clusterView.members(now);
      for (const { id } of status.members) {
        const member = known.get(id);
        if (member !== undefined && id !== this.#options.nodeId) this.#hub.member(viewOf(member, now));
      }
    }
  }

  #sendHeartbeats(): void {
    const frame = this.#heartbeat();
    for (const link of this.#links.all()) {
      link.send(frame);
      // After a dropped report the server needs all of it again.
      if (link.takeGap("report")) this.#sendFullReport(link);
    }
  }

  #askClock(voter: string, link: Link): void {
    link.send({ type: "clock_query", askedAt: this.#clocks.ask(voter, this.#clock.now()) });
  }

  #sendFullReport(link: Link): void {
    this.#reports.reset(link);
    const report = this.#options.fullReport?.();
    if (report !== undefined) this.#reports.send([link], report);
  }

  #heartbeat(): Frame {
    this.#seq += 1;
    const status = this.#clusterView.latest(this.#clock.now())?.status;
    return {
      type: "heartbeat",
      seq: this.#seq,
      incarnation: { boot: this.#local.start.value, counter: 0 },
      loopLagMs: this.#ticker?.takeLagMs() ?? 0,
      epoch: status?.epoch ?? "0.0",
      leaderId: status?.leaderId ?? null,
    };
  }

  #quorum(latest: ServerMessage | null): MeshQuorum {
    if (latest !== null) return latest.status.quorum;
    const voters = this.#known.addresses().map(({ voter }) => voter);
    return { ...countQuorum(voters, []), voters: voters.map((id) => ({ id, reachable: false })) };
  }

  #others(now: number): MemberView[] {
    const members = [...this.#clusterView.members(now).values()];
    return members.filter(({ frame }) => frame.id !== this.#options.nodeId).map((each) => viewOf(each, now));
  }

  #tell(): void {
    const now = this.#clock.now();
    const latest = this.#clusterView.latest(now);
    this.#leadership.note(latest?.status.leaderId ?? null, latest?.status.epoch ?? "0.0", now);
    this.#hub.leader(latest?.status.leaderId ?? null, latest?.status.term ?? 0);
    this.#hub.quorum(this.#quorum(latest));
    const gate = this.#clusterView.gate(now);
    if (gate !== null) this.#hub.gate(gate);
    if (latest !== null && latest.voter !== this.#listSource) this.#tellMembers();
  }

  #tellMembers(): void {
    const now = this.#clock.now();
    this.#listSource = this.#clusterView.latest(now)?.voter ?? this.#listSource;
    for (const member of this.#others(now)) this.#hub.member(member);
  }

  #ownView(): MemberView {
    return {
      id: this.#options.nodeId,
      role: "agent",
      link: "alive",
      lastSeenSeconds: 0,
      reason: "this node",
      unreachableFrom: [],
      version: this.#options.version,
    };
  }
}

function viewOf({ frame, at }: KnownMember, now: number): MemberView {
  const { lastSeenMs, accusers: unreachableFrom, ...member } = frame;
  return {
    ...member,
    unreachableFrom,
    lastSeenSeconds: lastSeenMs === null ? null : (lastSeenMs + (now - at)) / 1000,
  };
}
