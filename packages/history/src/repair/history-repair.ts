import { setTimeout as sleep } from "node:timers/promises";
import type { HistoryMessage, KnownStart, NodeRole } from "@ringrift/protocol";
import { type EventPage, eventsOf, type Have } from "../core/event-pages.ts";
import { KnownStarts } from "../core/known-starts.ts";
import type { EventLog, HistoryCoverage } from "../event-log.ts";
import { type ComparisonParts, copyMissing } from "./comparison.ts";
import { EventFetcher } from "./event-fetcher.ts";
import { marker, PeerRequests } from "./peer-requests.ts";
import { respond } from "./repair-response.ts";
import type { Replica } from "./replica.ts";

export interface HistoryRepairOptions {
  readonly log: EventLog;
  readonly replica: Replica;
  readonly send: (message: HistoryMessage, to: string) => void;
  readonly wallSeconds: () => number;
  /** The number of servers in the cluster, including this one. */
  readonly serverCount: () => number;
  readonly connectedAgents: () => readonly string[];
  readonly timeoutMs?: number;
  readonly msPerFrame?: number;
}

interface Peer {
  /** The bounds that it announced, where they exceed this server's. */
  wanted: KnownStarts;
  fetching: Promise<boolean> | null;
  activity: "idle" | "requesting" | "comparing" | "catchingUp";
  compared: {
    readonly generation: number;
    readonly wasPending: boolean;
    readonly isOutdated: boolean;
  } | null;
  dueTick: number;
  failures: number;
}

/** 15 minutes. */
const ticksPerComparison = 180;
/** A silent peer is then forgotten until its next message. */
const maxFailures = 100;
/** Younger events count as new, wherever they come from. */
const liveSeconds = 60;
const retentionSeconds = 365 * 86_400;
/** An agent's link admits 1 MiB per second. */
const framesPerAgentRequest = 50;

/** Compares a server's stored events with those of its peers, fetches the missing ones, and knows whether any remain. */
export class HistoryRepair implements HistoryCoverage {
  readonly #options: HistoryRepairOptions;
  readonly #parts: ComparisonParts & { pause(frames?: number): Promise<void> };
  readonly #peers = new Map<string, Peer>();
  readonly #refilledAgents = new Map<string, number>();
  #ticks = 0;
  #hasCompared = false;
  #isRefilling = false;
  #createdAt: number | undefined;

  constructor(options: HistoryRepairOptions) {
    const { log, replica, send, wallSeconds, timeoutMs = 15_000, msPerFrame = 10 } = options;
    const requests = new PeerRequests(send, timeoutMs);
    const written = (): Promise<unknown> => replica.flush().catch(() => undefined);
    const fetcher = new EventFetcher({ log, requests, wallSeconds, msPerFrame, written });
    const pause = (frames: number = 3): Promise<void> =>
      sleep(frames * msPerFrame, undefined, { ref: false });
    this.#options = options;
    this.#parts = { log, replica, requests, fetcher, pause };
    log.coverage = this;
    log.backfillBefore = () => {
      if (log.isLoaded) this.#createdAt ??= replica.state?.isPending ? wallSeconds() : replica.state?.since;
      return (this.#createdAt ?? wallSeconds()) - liveSeconds;
    };
  }

  incomplete(since: number = 0): string | undefined {
    const { log, replica, serverCount, wallSeconds } = this.#options;
    const { state } = replica;
    if (state === null || !log.isLoaded || replica.problem() !== null)
      return "This server's history may be incomplete: its database is unavailable.";
    const activities = [...this.#peers.values()].map(({ activity }) => activity);
    const isUnverified = serverCount() > 1 && (state.isPending || !this.#hasCompared);
    if (activities.includes("catchingUp"))
      return "This server's history is incomplete: it is being copied from the other servers.";
    if (isUnverified)
      return "This server's history may be incomplete until it has synchronized with the other servers.";
    if (!state.isLoss || Math.max(since, wallSeconds() - retentionSeconds) >= state.since) return undefined;
    const time = new Date(state.since * 1000).toISOString().replace(/\.\d+/, "");
    return `This server's history is incomplete before ${time}: records were lost, and no reachable server has a full copy.`;
  }

  recordedSince(): number {
    return this.#options.replica.state?.since ?? 0;
  }

  onServerConnected(id: string): void {
    const peer = this.#peer(id);
    peer.dueTick = 0;
    void this.#options.log.opened.then(() => this.#synchronize(id, peer));
  }

  /** Call it every 5 seconds. Comparisons continue in the background. */
  async tick(): Promise<void> {
    const { log } = this.#options;
    await log.opened;
    await log.retryOpen();
    this.#ticks += 1;
    for (const [id, peer] of this.#peers) void this.#synchronize(id, peer);
    this.#settle();
    void this.#refillFromAgents();
  }

  /** Returns the part of a message that is left for the event exchange. The log must be open. */
  receive(id: string, role: NodeRole, message: HistoryMessage): HistoryMessage | null {
    if (this.#parts.requests.receive(id, message)) return null;
    if (role !== "server") return message;
    const peer = this.#peer(id);
    const rest = message.type === "have" ? this.#onHave(id, peer, message) : this.#onPage(peer, message);
    void this.#fetchWanted(id, peer);
    return rest;
  }

  #onHave(id: string, peer: Peer, message: Have): Have | null {
    if (message.repair !== undefined) {
      respond(this.#options, id, message).catch(() => undefined);
      return null;
    }
    const { known } = this.#options.log;
    const starts: KnownStart[] = [];
    for (const bound of message.starts)
      if (bound.emitter === marker || bound.upTo <= known.upTo(bound.emitter, bound.start))
        starts.push(bound);
      else peer.wanted.raise(bound);
    return { type: "have", starts };
  }

  #onPage(peer: Peer, page: EventPage): EventPage | null {
    const { log, replica, wallSeconds } = this.#options;
    const { emitter, start, upTo } = page;
    // Each announcement can prompt a page. The exchange would continue all of them in parallel, without pacing.
    if (page.more) peer.wanted.raise({ emitter, start, upTo: Number.MAX_SAFE_INTEGER });
    if (page.after <= log.known.upTo(emitter, start)) return { ...page, more: false };
    if (log.isLoaded) peer.wanted.raise({ emitter, start, upTo });
    else {
      // The database may hold the events in between, and new ones must not wait for it.
      replica.onGap();
      log.take(eventsOf(page, wallSeconds()), { emitter, start, upTo });
    }
    return null;
  }

  #peer(id: string): Peer {
    const peer = this.#peers.get(id) ?? {
      wanted: new KnownStarts(),
      fetching: null,
      activity: "idle",
      compared: null,
      dueTick: 0,
      failures: 0,
    };
    this.#peers.set(id, peer);
    return peer;
  }

  /** Resolves to false if the peer stopped responding. */
  async #fetchWanted(id: string, peer: Peer): Promise<boolean> {
    const { log, fetcher } = this.#parts;
    const held = (starts: readonly KnownStart[]): number[] =>
      starts.map(({ emitter, start, upTo }) =>
        log.known.isForgotten(emitter, start) ? upTo : log.known.upTo(emitter, start),
      );
    const drain = async (): Promise<boolean> => {
      for (let starts = peer.wanted.all(); starts.length > 0; starts = peer.wanted.all()) {
        peer.wanted = new KnownStarts();
        try {
          await fetcher.fetch({ peer: id, starts: starts.sort((a, b) => b.start - a.start), held });
        } catch {
          for (const start of starts) peer.wanted.raise(start);
          peer.dueTick = 0;
          return false;
        }
      }
      return true;
    };
    if (!log.isLoaded) return false;
    peer.fetching ??= drain().finally(() => {
      peer.fetching = null;
    });
    return await peer.fetching;
  }

  async #synchronize(id: string, peer: Peer): Promise<void> {
    const { log, replica } = this.#options;
    const isDue = this.#ticks >= peer.dueTick || peer.compared?.generation !== replica.generation;
    if (!isDue || !log.isLoaded || peer.activity !== "idle") return;
    peer.activity = "requesting";
    peer.dueTick = this.#ticks + ticksPerComparison;
    try {
      await this.#compare(id, peer);
      this.#hasCompared = true;
    } catch {
      // The store reports its own problems, and the mesh reports unreachable servers.
      peer.dueTick = 0;
      peer.failures += 1;
      if (peer.failures > maxFailures) this.#peers.delete(id);
    }
    peer.activity = "idle";
    this.#settle();
  }

  async #compare(id: string, peer: Peer): Promise<void> {
    const { replica, wallSeconds } = this.#options;
    const state = (await this.#parts.requests.request(id, [], {})).replica;
    if (state === undefined) throw new Error(`${id} did not report the state of its history.`);
    const { generation } = replica;
    peer.failures = 0;
    peer.activity = "comparing";
    if (state.isPending) {
      peer.dueTick = 0;
      // Its gaps would become permanent here, unless this server is tracking gaps too.
      if (!replica.isPending || peer.compared?.generation === generation) return;
    }
    const onBehind = (time: number): void => {
      if (time >= wallSeconds() - liveSeconds) return;
      peer.activity = "catchingUp";
      this.#hasCompared = false;
    };
    const isOutdated = await copyMissing(this.#parts, { peer: id, theirs: state, onBehind });
    if (!(await this.#fetchWanted(id, peer))) throw new Error(`${id} did not respond.`);
    if (replica.generation !== generation) return;
    if (!isOutdated) replica.inherit(state);
    peer.compared = { generation, wasPending: state.isPending, isOutdated: isOutdated && !state.isPending };
  }

  /** A repair ends with a copy from an intact peer, from a majority or, if some are outdated, from all. A peer that returns later can still add to it. */
  #settle(): void {
    const { log, replica, serverCount } = this.#options;
    if (!replica.isPending || !log.isLoaded || replica.problem() !== null) return;
    const peers = [...this.#peers.values()];
    if (peers.some(({ activity }) => activity === "comparing" || activity === "catchingUp")) return;
    const copied = peers.flatMap(({ compared }) =>
      compared?.generation === replica.generation ? compared : [],
    );
    const current = copied.filter(({ isOutdated }) => !isOutdated);
    const hasEnough = current.some(({ wasPending }) => !wasPending) || current.length + 1 > serverCount() / 2;
    if (hasEnough || copied.length + 1 >= serverCount()) replica.settle(log.known.all());
  }

  /** Agents keep their latest events, which are the only copy if no server has one. */
  async #refillFromAgents(): Promise<void> {
    const { log, replica, connectedAgents, wallSeconds } = this.#options;
    const { state, generation } = replica;
    if (
      this.#isRefilling ||
      generation === 0 ||
      !state?.isLoss ||
      state.isPending ||
      wallSeconds() - state.since > 3600
    )
      return;
    const agents = connectedAgents().filter((id) => this.#refilledAgents.get(id) !== generation);
    if (agents.length === 0) return;
    this.#isRefilling = true;
    const starts = Map.groupBy(log.known.all(), ({ emitter }) => emitter);
    const held = (): Promise<number[]> => this.#parts.pause(framesPerAgentRequest).then(() => []);
    for (const peer of agents)
      await this.#parts.fetcher.fetch({ peer, starts: starts.get(peer) ?? [], held }).then(
        () => this.#refilledAgents.set(peer, generation),
        () => undefined,
      );
    this.#isRefilling = false;
  }
}
