import { defaultElectionTiming } from "@ringrift/consensus";
import {
  type ElectorKind,
  type Epoch,
  firstTermAt,
  kindOf,
  parseEpoch,
  startList,
  votersOf,
} from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import { type Link, peerKey } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";
import { type AgreedView, noAgreedValue } from "../agreed.ts";
import { diskAdvice, diskText } from "../elector/disk-errors.ts";
import type { Elector, ElectorProblem, ElectorView } from "../elector.ts";
import type { MeshOptions, ServersChange } from "../mesh.ts";
import type { RefusedNodes } from "../server/refused-nodes.ts";
import type { Roster } from "../server/roster.ts";
import type { ServerLinks } from "../server/server-links.ts";
import type { ServerViews } from "../server/server-views.ts";
import { Announcements } from "./announcements.ts";
import { type Announcement, type Backend, type ClusterState, newestState } from "./cluster-state.ts";
import type { Facts, Hold } from "./facts.ts";
import { LocalState } from "./local-state.ts";
import { ViewAges } from "./view-ages.ts";

/** Running servers have connected by then, unless a host does not respond at all. */
const listenMs = { least: 400, most: 3_000 };
const diskRetryMs = 2_000;
/** Early elections put the term ahead of the wall clock. */
const termMargin = 60;

export interface ServerParts {
  readonly links: ServerLinks;
  readonly roster: Roster;
  readonly views: ServerViews;
  readonly refused: RefusedNodes;
}

export interface GateOptions {
  readonly mesh: MeshOptions;
  readonly self: string;
  /** They are created after the elector. */
  readonly parts: () => ServerParts;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  readonly wallMs: () => number;
}

/** Keeps a server out of elections until its backend has the cluster's newest state and no other backend can have a leader. */
export abstract class GatedElector<Inner extends Elector = Elector> implements Elector {
  protected readonly inner: Inner;
  protected readonly options: GateOptions;
  protected readonly local: LocalState;
  /** Whether the server takes part in elections. */
  isActive = false;
  readonly viewAges: ViewAges;
  protected problem: ElectorProblem | undefined;
  protected onChange: () => void = () => undefined;
  readonly #announcements = new Announcements();
  readonly #startedAt: number;
  #list: ServerList;
  #listeningSince: number | null = null;
  #diskError: { readonly text: string; readonly at: number } | null = null;
  /** The newest state that this server has seen while waiting. It is only used to answer reads. */
  #seen: ClusterState | null = null;
  #agreed: AgreedView = noAgreedValue;
  #hasConfirmed = false;
  #isStopping = false;

  constructor(inner: Inner, options: GateOptions) {
    this.inner = inner;
    this.options = options;
    this.local = new LocalState(options.self, options.mesh);
    this.#list = startList(options.mesh.servers);
    this.#startedAt = options.now();
    this.viewAges = new ViewAges(options);
  }

  protected abstract readonly backend: Backend;
  /** See `CandidacyFacts`. */
  protected abstract readonly winsAlone: boolean;
  /** Takes the next step. @throws if the data directory is unusable */
  protected abstract advance(): void;
  protected abstract announcement(): Pick<Announcement, "store" | "state">;
  /** Resolves to false if the built-in election handles the change. */
  abstract changeServers(change: ServersChange): Promise<boolean>;
  /** Leaves the leadership to another voter. Unlike after `resign`, this server can lead again. */
  abstract yieldTo(voter: string): void;

  get kind(): ElectorKind {
    return this.inner.kind;
  }

  /** The same object until the list changes. */
  get list(): ServerList {
    return this.#list;
  }

  get waiting(): ElectorProblem | undefined {
    return this.isActive ? undefined : this.problem;
  }

  async start(onChange: () => void): Promise<void> {
    this.onChange = onChange;
    this.step();
  }

  /** Call it about ten times a second, after connecting to the listed servers. */
  tick(): void {
    const { parts, now } = this.options;
    this.#listeningSince ??= now();
    this.step();
    const { commitment } = this.local;
    const committedEra = commitment?.to === this.backend ? commitment.era : null;
    const own = {
      ...this.announcement(),
      uses: this.backend,
      isActive: this.isActive,
      committedEra,
      problem: this.waiting,
    };
    this.#announcements.send(parts().links.allOfServers(), own, now());
  }

  hear(link: Link, announcement: Announcement): void {
    this.#announcements.receive(link, announcement, this.options.now());
    const known = this.#seen ?? this.local.state;
    if (!this.isActive && known !== null) this.#seen = newestState(known, [announcement.state]);
  }

  /** Whether this server leaves the election to one with a newer leader view. */
  defers(): boolean {
    const { self, parts } = this.options;
    const { leader, quorum } = this.view();
    const isOutside = ({ peer }: Link): boolean =>
      (peer.timing.election === null) !== (this.backend === "etcd");
    const rivals = votersOf(this.list).filter((id) => id !== self && !parts().links.of(id).some(isOutside));
    const facts = { canWin: leader === null && quorum.held, rivals, winsAlone: this.winsAlone };
    return this.viewAges.defers(facts) && leader !== self;
  }

  /** The announcement of another server that is not taking part in elections. */
  waitingPeer(voter: string): Announcement | undefined {
    return this.#announcements
      .peers(this.options.now())
      .find((peer) => peer.voter === voter && !peer.isActive);
  }

  view(): ElectorView {
    const view = this.inner.view();
    const disk = {
      damagedFiles: [...this.local.damagedFiles, ...(view.damagedFiles ?? [])],
      ...(this.#diskError !== null && { cannotSave: true, detail: this.#diskError.text }),
    };
    if (this.isActive) return { ...view, ...disk };
    const { waiting } = this;
    const epoch = view.epoch.generation > 0 ? view.epoch : this.local.epoch;
    return {
      ...view,
      leader: null,
      leaseAgeMs: null,
      // A generation of the built-in election would depose a leader in etcd.
      epoch: kindOf(epoch.generation) === "etcd" ? epoch : { generation: 0, term: 0 },
      quorum: { ...view.quorum, held: false, have: 0 },
      ...(waiting && { waiting, detail: `${waiting.summary}. ${waiting.action}` }),
      ...disk,
    };
  }

  leaseHeld(): boolean {
    return this.isActive && this.inner.leaseHeld();
  }

  agreed(): AgreedView {
    const view = this.inner.agreed();
    if (this.isActive && (view.confirmed || this.backend === "builtin")) {
      this.#agreed = view;
      this.#hasConfirmed = true;
      return view;
    }
    const value = (this.#seen ?? this.local.state)?.copy.value ?? "";
    // Stamps must not fall while the server runs, so these stay below any from the backend.
    if (!this.#hasConfirmed && value !== this.#agreed.value)
      this.#agreed = { value, stamp: `0.${parseEpoch(this.#agreed.stamp).term + 1}`, confirmed: false };
    return { ...this.#agreed, confirmed: false };
  }

  async agree(value: string, over: string): Promise<AgreedView> {
    if (!this.isActive) throw this.notActive();
    return await this.inner.agree(value, over);
  }

  hearEpoch(epoch: Epoch): void {
    if (this.isActive) this.inner.hearEpoch(epoch);
  }

  async resign(): Promise<void> {
    this.#isStopping = true;
    await this.inner.resign();
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.inner.stop();
  }

  protected get canSave(): boolean {
    return this.#diskError === null;
  }

  protected step(): void {
    const { mesh, now } = this.options;
    const isBackingOff = this.#diskError !== null && now() - this.#diskError.at < diskRetryMs;
    if (!this.isActive && (this.#isStopping || isBackingOff)) return;
    try {
      this.local.load();
      this.advance();
      if (isBackingOff) return;
      this.local.flush();
      this.#diskError = null;
    } catch (error) {
      const text = `This server cannot save its epoch and replicated state to disk in ${diskText(mesh.dataDir, error)}.`;
      if (this.#diskError === null) mesh.log("error", text, { nextStep: diskAdvice });
      this.#diskError = { text, at: now() };
    }
  }

  protected setList(list: ServerList): void {
    if (JSON.stringify(list) === JSON.stringify(this.#list)) return;
    const known = [this.options.self, ...votersOf(this.#list)];
    if (votersOf(list).some((voter) => !known.includes(voter))) this.listenAgain();
    this.#list = list;
  }

  protected listenAgain(): void {
    this.#listeningSince = null;
  }

  /** Whether the servers that are running have had time to announce themselves. */
  protected hasListened({ peers }: Facts): boolean {
    const { parts, now } = this.options;
    const { links } = parts();
    const elapsedMs = now() - (this.#listeningSince ?? now());
    const known = peers.map(({ voter }) => voter);
    const hasHeardAll =
      links.hasTriedAll && links.allOfServers().every(({ peer }) => known.includes(peerKey(peer)));
    return elapsedMs >= (hasHeardAll ? listenMs.least : listenMs.most);
  }

  protected facts(): Facts {
    const { self, mesh, parts, now, wallMs } = this.options;
    const { views } = parts();
    return {
      self,
      configured: mesh.servers,
      state: this.local.state,
      commitment: this.local.commitment,
      peers: this.#announcements.peers(now()),
      clockTerm: firstTermAt(wallMs()) + termMargin,
      nameOf: (voter) => views.called(voter),
    };
  }

  protected hold(plan: Hold): void {
    const { mesh, now } = this.options;
    const problem = plan.type === "wait" ? plan.problem : undefined;
    if (problem !== undefined && problem.summary !== this.problem?.summary)
      mesh.log("warn", problem.summary, { nextStep: problem.action });
    this.problem = problem;
    // A leader's lease may still rest on a heartbeat that this server acknowledged before it restarted.
    const { electionTimeoutMinMs } = mesh.electionTiming ?? defaultElectionTiming;
    if (plan.type === "commit" && now() - this.#startedAt >= electionTimeoutMinMs)
      this.local.commit({ to: this.backend, era: plan.era });
  }

  protected notActive(): MeshError {
    const problem = this.waiting ?? this.inner.view().etcd?.problem;
    return new MeshError(`${problem?.summary ?? "This server is still starting"}; nothing was changed.`, {
      code: "NO_LEADER",
      nextStep: problem?.action ?? "Try again in a moment.",
    });
  }
}
