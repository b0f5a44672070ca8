// core: pure

import type { ValidationProgress } from "@ringrift/protocol";
import {
  type FabricStatus,
  type FabricStep,
  fabricLimits,
  type PortMeasurement,
  type PortResult,
} from "@ringrift/protocol/internal";
import { judgePorts } from "./judge-ports.ts";
import { planRound, type Transfer } from "./plan-round.ts";
import { type FabricNode, railsOf, type Sample } from "./rails.ts";

/** A node whose test is running. */
export interface FabricMember extends Omit<FabricNode, "endpoint">, FabricStatus {
  readonly validationId: string;
  /** It keeps its place, but gets no steps. */
  readonly isUnreachable?: boolean;
}

export interface NodeStep {
  readonly node: string;
  readonly step: FabricStep;
  readonly progress?: ValidationProgress | undefined;
}

/** Steps to send in order, each after the previous one was accepted. */
export interface Dispatch {
  readonly steps: readonly NodeStep[];
  readonly onError: (problem: string) => void;
}

/** After the last node has joined: normally, with too few nodes, and while a node is checking its health. */
const waitSeconds = { usual: 10, tooFew: 60, unready: 300 };
/** 4 are enough unless nodes join or leave. */
const maxRounds = 8;
/** Nodes enforce their own timeouts. This one only keeps a frozen node from blocking the others. */
const railSeconds = fabricLimits.timeoutSeconds + 30;
const resendSeconds = 20;

/** Coordinates one fabric test. Its measurements are not replicated, so the next leader repeats them. */
export class FabricRun {
  readonly #prefix: string;
  readonly #validationIds = new Map<string, string>();
  readonly #active = new Map<string, Transfer & { readonly deadline: number }>();
  readonly #finishSentAt = new Map<string, number>();
  #samples: Sample[] = [];
  #progress = new Map<string, ValidationProgress>();
  #queue: readonly Transfer[] = [];
  #results: Map<string, readonly PortResult[]> | null = null;
  #joinedAt = 0;
  #round = 0;
  #transfers = 0;

  /** @param prefix Differs between leaders, so that none mistakes an earlier result for its own. */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Returns what to send now, with at most `maxSteps` steps in all. */
  tick(members: readonly FabricMember[], now: number, maxSteps: number): readonly Dispatch[] {
    for (const member of members) this.#join(member, now);
    const ready = new Map(
      members.flatMap(({ endpoint, ...member }) => (endpoint ? [[member.id, { ...member, endpoint }]] : [])),
    );
    this.#collect(ready, now);
    this.#queue = this.#queue.filter(({ from, to }) => ready.has(from) && ready.has(to));
    const wait = members.length < fabricLimits.minNodes && this.#round === 0 ? "tooFew" : "usual";
    const isComplete = now - this.#joinedAt >= waitSeconds[ready.size < members.length ? "unready" : wait];
    if (this.#results === null && isComplete && this.#queue.length + this.#active.size === 0)
      this.#startRound([...ready.values()]);
    const free = new Set([...ready.values()].flatMap(({ id, isUnreachable }) => (isUnreachable ? [] : id)));
    return this.#results === null
      ? this.#startTransfers(free, now, maxSteps)
      : this.#finish(free, now, maxSteps);
  }

  /** A node that starts again may have been repaired, so its earlier measurements are void. */
  #join({ id, validationId }: FabricMember, now: number): void {
    const before = this.#validationIds.get(id);
    if (before === validationId) return;
    this.#validationIds.set(id, validationId);
    this.#joinedAt = now;
    this.#results?.delete(id);
    if (before !== undefined)
      this.#samples = this.#samples.filter(({ from, to }) => from !== id && to !== id);
  }

  #collect(ready: ReadonlyMap<string, FabricMember>, now: number): void {
    for (const [id, { from, to, deadline }] of this.#active) {
      const written = ready.get(from)?.written;
      // The failure of a test whose partner has left says nothing about the port.
      if (!ready.has(from) || !ready.has(to)) this.#active.delete(id);
      else if (written?.id === id) this.#record(id, written.measurements);
      else if (now >= deadline) this.#record(id, [], `${from} did not report a result.`);
    }
  }

  #record(id: string, measurements: readonly PortMeasurement[], problem: string = "No result."): void {
    const { from = "", to = "", rails = [] } = this.#active.get(id) ?? {};
    this.#active.delete(id);
    for (const [index, { fromPort, toPort }] of rails.entries())
      this.#samples.push({ from, fromPort, to, toPort, measurement: measurements[index] ?? { problem } });
  }

  #startRound(nodes: readonly FabricNode[]): void {
    const rails = railsOf(nodes, this.#samples);
    this.#round += 1;
    this.#queue = this.#round > maxRounds ? [] : planRound(rails);
    if (this.#queue.length === 0) this.#results = new Map(judgePorts(rails));
    const ends = Map.groupBy(
      this.#queue.flatMap(({ from, to }) => [from, to]),
      String,
    );
    const test = `fabric round ${this.#round}`;
    this.#progress = new Map(
      [...ends].map(([node, { length }]) => [node, { test, completed: 0, total: length }]),
    );
  }

  /** A node takes part in one transfer at a time, so that its rails do not compete for PCIe or memory bandwidth. */
  #startTransfers(free: Set<string>, now: number, maxSteps: number): readonly Dispatch[] {
    const occupy = ({ from, to }: Transfer): void => {
      for (const node of [from, to]) free.delete(node);
    };
    for (const transfer of this.#active.values()) occupy(transfer);
    const dispatches: Dispatch[] = [];
    const waiting: Transfer[] = [];
    for (const transfer of this.#queue)
      if (!free.has(transfer.from) || !free.has(transfer.to) || 2 * (dispatches.length + 1) > maxSteps)
        waiting.push(transfer);
      else {
        occupy(transfer);
        dispatches.push(this.#start(transfer, now));
      }
    this.#queue = waiting;
    return dispatches;
  }

  #start(transfer: Transfer, now: number): Dispatch {
    const { from, to, address, rails } = transfer;
    this.#transfers += 1;
    const id = `${this.#prefix}-${this.#transfers}`;
    this.#active.set(id, { ...transfer, deadline: now + railSeconds * rails.length });
    const targets = rails.map(({ fromPort, tcpPort }) => ({ port: fromPort, tcpPort }));
    return {
      steps: [
        this.#counted(to, { role: "listen", ports: rails.map(({ toPort }) => toPort) }),
        this.#counted(from, { role: "write", id, address, targets }),
      ],
      onError: (problem) => this.#record(id, [], problem),
    };
  }

  #counted(node: string, step: FabricStep): NodeStep {
    const progress = this.#progress.get(node);
    if (progress !== undefined) this.#progress.set(node, { ...progress, completed: progress.completed + 1 });
    return { node, step, progress };
  }

  #finish(nodes: Iterable<string>, now: number, maxSteps: number): readonly Dispatch[] {
    const sentAt = (node: string): number => this.#finishSentAt.get(node) ?? now - 1e6;
    const due = [...nodes]
      .filter((node) => now - sentAt(node) >= resendSeconds)
      .sort((a, b) => sentAt(a) - sentAt(b));
    return due.slice(0, maxSteps).map((node) => {
      this.#finishSentAt.set(node, now);
      return {
        steps: [{ node, step: { role: "finish", ports: this.#results?.get(node) ?? [] } }],
        onError: () => {},
      };
    });
  }
}
