import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { RefusalLimit, type SessionClaim } from "@ringrift/endpoints/internal";
import type { Mesh, MeshEvent } from "@ringrift/mesh";
import type { ProgramContext, StateFile } from "@ringrift/program";
import {
  type AuditCategory,
  type AuditMessage,
  type AuditRecord,
  auditCategories,
  maxAuditSummaryLength,
  singleLine,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import { AuditFile } from "./audit-file.ts";
import { AuditRepair } from "./audit-repair.ts";
import type { AuditTable } from "./audit-table.ts";

const retention: Readonly<Record<AuditCategory, number>> = {
  change: 100_000,
  node: 50_000,
  session: 20_000,
  refusal: 5000,
};
const announcementsPerTick = 20;
const recordsPerAgent = 30;
/** A pull gets no response if nothing is missing, so a copy counts as finished after this many quiet ticks. */
const quietTicks = 3;

/** The categories that have stored entries, each with the time at which its file was found missing, or 0. */
export const auditFilesSchema = z.object({ lostAt: z.record(z.string(), z.number()) });

export interface AuditLogOptions {
  readonly nodeId: string;
  readonly directory: string;
  readonly mesh: Pick<Mesh, "sendAudit">;
  readonly log: Pick<ProgramContext["log"], "info" | "error">;
  readonly wallSeconds: () => number;
  readonly knownFiles?: Pick<StateFile<z.infer<typeof auditFilesSchema>>, "load" | "save" | "flushed">;
  readonly limits?: typeof retention;
}

/** Each server records the requests that it handles and pulls the entries of the others, so no leader is needed. */
export class AuditLog {
  readonly #options: AuditLogOptions;
  readonly #source = randomBytes(6).toString("hex");
  readonly #files: Readonly<Record<AuditCategory, AuditFile>>;
  readonly #startedAt: number;
  readonly #refusals = new RefusalLimit();
  readonly #agentRecords = new Map<string, number>();
  readonly #repairs = new Map(auditCategories.map((category) => [category, new AuditRepair()]));
  /** The remaining quiet ticks of each category that is being copied. */
  readonly #copying = new Map<AuditCategory, number>();
  #lostAt: Readonly<Record<string, number>>;
  #ticksWithPeers = 0;
  /** Since the last tick. */
  #appended = 0;
  /** The servers that the last pull was sent to. */
  peers: readonly string[] = [];

  constructor(options: AuditLogOptions) {
    const { directory, log, limits = retention } = options;
    const open = (category: AuditCategory): AuditFile =>
      new AuditFile(join(directory, `${category}.v1.jsonl`), limits[category], (text) => log.error(text));
    this.#options = options;
    this.#startedAt = Math.floor(options.wallSeconds());
    this.#files = {
      change: open("change"),
      node: open("node"),
      session: open("session"),
      refusal: open("refusal"),
    };
    this.#lostAt = options.knownFiles?.load()?.lostAt ?? {};
    for (const [category, { isLoaded, isEmpty }] of Object.entries(this.#files))
      if (isLoaded && isEmpty && category in this.#lostAt) this.#setLostAt(category, options.wallSeconds());
  }

  record(record: AuditRecord, host: string = this.#options.nodeId): void {
    if (this.#refusals.admits(record)) this.#append(record, host);
  }

  table(category: AuditCategory): AuditTable {
    return this.#files[category].table;
  }

  /** Also true for a session so old that its sign-out could have been deleted, or be in an unreadable file. */
  isSignedOut({ id, issuedAt }: SessionClaim): boolean {
    const { table, isLoaded } = this.#files.session;
    if (!isLoaded && issuedAt < this.#startedAt) return true;
    return table.hasEnded(id) || issuedAt <= (table.completeSince ?? 0);
  }

  onMeshEvent(event: MeshEvent): void {
    if (event.type === "connected" && event.role === "server") {
      for (const repair of this.#repairs.values()) repair.restart();
      this.tick();
    }
    if (event.type !== "audit") return;
    const { message, nodeId, role } = event;
    if (role === "server") this.#replicate(message, nodeId);
    else if (message.kind === "record") this.#recordFromAgent(message.record, nodeId);
  }

  /** Call it every second. */
  tick(): void {
    this.#appended = 0;
    for (const category of auditCategories) {
      this.peers = this.#pull(category);
      this.#copying.set(category, Math.max(0, (this.#copying.get(category) ?? 0) - 1));
      for (const peer of this.peers) {
        const positions = this.#repairs.get(category)?.positions(this.table(category), peer);
        if (positions) this.#options.mesh.sendAudit({ kind: "pull", category, positions }, peer);
      }
    }
    if (this.peers.length > 0) this.#ticksWithPeers += 1;
  }

  /** Why entries of a category from this time on may be missing. Null if none are known to be. */
  incomplete(category: AuditCategory, since: number): string | null {
    const { table, unreadableLines } = this.#files[category];
    const prefix = `The ${category} category is incomplete`;
    const lostAt = this.#lostAt[category] ?? 0;
    const missing = table.missing();
    if (this.#copying.get(category)) return `${prefix}: it is being copied from the other servers.`;
    if (lostAt > since)
      return `${prefix} before ${new Date(lostAt * 1000).toISOString()}: its file was lost.`;
    if (missing > 0) return `${prefix}. Lost entries that have not been restored: ${missing}.`;
    return unreadableLines > 0 && this.#ticksWithPeers <= quietTicks
      ? `The ${category} category may be incomplete. Unreadable lines in its file: ${unreadableLines}.`
      : null;
  }

  /** Records the suppressed refusals and resets the rate limits. Call it every minute. */
  endRateWindow(): void {
    this.#agentRecords.clear();
    for (const [category, repair] of this.#repairs) if (this.table(category).missing() > 0) repair.restart();
    for (const record of this.#refusals.flush()) this.#append(record, this.#options.nodeId);
  }

  problem(): string | null {
    const problems = Object.values(this.#files).map((file) => file.problem());
    return problems.find((problem) => problem !== null) ?? null;
  }

  async flush(): Promise<void> {
    await Promise.all(Object.values(this.#files).map((file) => file.verify()));
    for (const [category, { isEmpty }] of Object.entries(this.#files))
      if (!isEmpty && this.#lostAt[category] === undefined) this.#setLostAt(category, 0);
    await this.#options.knownFiles?.flushed();
  }

  #setLostAt(category: string, time: number): void {
    this.#lostAt = { ...this.#lostAt, [category]: time };
    this.#options.knownFiles?.save({ lostAt: this.#lostAt });
  }

  /** An agent must not be able to displace changes, end sessions or flood the log. */
  #recordFromAgent(record: AuditRecord, nodeId: string): void {
    const count = (this.#agentRecords.get(nodeId) ?? 0) + 1;
    this.#agentRecords.set(nodeId, count);
    if (count > recordsPerAgent) return;
    const note =
      count === recordsPerAgent ? " (its further records in this minute are only in its own log)" : "";
    const summary = `Reported by ${nodeId}${note}: ${singleLine(record.summary)}`.slice(
      0,
      maxAuditSummaryLength,
    );
    const category = record.category === "refusal" ? "refusal" : "node";
    this.record({ ...record, category, summary, endedSession: undefined }, nodeId);
  }

  #append(record: AuditRecord, host: string): void {
    const { log, mesh, wallSeconds } = this.#options;
    const { category } = record;
    const seq = this.table(category).position(this.#source) + 1;
    const entry = { ...record, at: wallSeconds(), host, source: this.#source, seq };
    log.info({ audit: entry }, "audit");
    this.#files[category].add([entry]);
    // A burst waits for the next pull instead of exhausting the link's frame budget.
    if (this.#appended < announcementsPerTick)
      mesh.sendAudit({ kind: "entries", category, entries: [], hasMore: true });
    this.#appended += 1;
  }

  #pull(category: AuditCategory, from?: string): readonly string[] {
    return this.#options.mesh.sendAudit(
      { kind: "pull", category, positions: this.table(category).positions() },
      from,
    );
  }

  #replicate(message: AuditMessage, peer: string): void {
    if (message.kind === "record") return;
    const { category } = message;
    if (message.kind === "pull") {
      const page = this.table(category).after(message.positions);
      if (page.entries.length > 0) this.#options.mesh.sendAudit({ kind: "entries", category, ...page }, peer);
      return;
    }
    this.#repairs.get(category)?.onPage(this.table(category), peer, message.entries);
    // A page of known entries means that another pull is already ahead.
    const isUseful = message.entries.length === 0 || this.#files[category].add(message.entries) > 0;
    if (message.entries.length > 0 && isUseful) this.#copying.set(category, message.hasMore ? quietTicks : 0);
    if (message.entries.some(({ at }) => at < (this.#lostAt[category] ?? 0))) this.#setLostAt(category, 0);
    if (message.hasMore && isUseful) this.#pull(category, peer);
  }
}
