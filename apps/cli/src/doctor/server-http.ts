import { type HttpClient, readBody } from "@ringrift/http-client";
import type { ServerAddress } from "@ringrift/mesh";
import type { RefusalReason } from "@ringrift/mesh/internal";
import type { CheckReport, SchedulerAccess, ServerClock } from "@ringrift/protocol";
import {
  drainListSchema,
  type ElectionStatus,
  leaderAnswerSchema,
  nodeDetailSchema,
  readServerAddress,
} from "@ringrift/protocol/internal";

/** Outlasts the server's own timeout, so that its error names the scheduler. */
const schedulerTimeoutMs = 15_000;
const maxAnswerBytes = 4 * 1024 * 1024;
/** An answer has its time in whole seconds. So many questions within one second give it to a sixth of a second. */
const clockAsks = 7;
const clockAskEveryMs = 160;

/** A member, as a server sees it. */
export interface KnownMember {
  readonly link: string;
  readonly state: string;
}

/** A server's HTTP endpoints, which need no place in the mesh. */
export class ServerPages {
  readonly #http: HttpClient;
  readonly #timeoutMs: number;
  readonly #base: string;
  readonly #headers: Readonly<Record<string, string>>;

  /** @param token Sent only over TLS. */
  constructor(server: ServerAddress, http: HttpClient, timeoutMs: number, token: string | null = null) {
    this.#http = http;
    this.#timeoutMs = timeoutMs;
    this.#base = readServerAddress(server.url)?.base ?? server.url;
    this.#headers =
      token !== null && this.#base.startsWith("https:") ? { authorization: `Bearer ${token}` } : {};
  }

  /** Whether it returns cluster data without a token; null if unknown. */
  async isReadable(): Promise<boolean | null> {
    try {
      const answer = await this.#ask("/v1/leader", {});
      await readBody(answer, maxAnswerBytes);
      return [200, 401].includes(answer.status) ? answer.status === 200 : null;
    } catch {
      return null;
    }
  }

  /** Why the server refused `nodeId` just now, from its own status; null where that does not say it. */
  async refusalOf(nodeId: string): Promise<RefusalReason | null> {
    const parsed = leaderAnswerSchema.safeParse(await this.#json("/v1/leader"));
    const newest = parsed.data?.mesh.refusedPeers.find(
      (peer) => peer.nodeId === nodeId && peer.ageSeconds < this.#timeoutMs / 1000 + 5,
    );
    return (newest?.reason as RefusalReason | undefined) ?? null;
  }

  /** Null if the server cannot be queried. */
  async election(): Promise<ElectionStatus | null> {
    const { data } = leaderAnswerSchema.safeParse(await this.#json("/v1/leader"));
    return data?.election ?? null;
  }

  /** The member of that name; null where the server knows none, or cannot be asked. */
  async memberOf(nodeId: string): Promise<KnownMember | null> {
    const parsed = nodeDetailSchema.safeParse(await this.#json(`/v1/nodes/${encodeURIComponent(nodeId)}`));
    return parsed.data?.node ?? null;
  }

  /** Null if the server cannot be queried or reports no disk budget. */
  async diskBudget(serverId: string): Promise<Pick<CheckReport, "state" | "reason"> | null> {
    const { data } = nodeDetailSchema.safeParse(
      await this.#json(`/v1/nodes/${encodeURIComponent(serverId)}`),
    );
    return data?.node.checks.find(({ check }) => check === "disk-budget") ?? null;
  }

  /** The job schedulers that the server has found on its host; null if it cannot be queried. */
  async schedulers(): Promise<readonly SchedulerAccess[] | null> {
    const parsed = drainListSchema.safeParse(
      await this.#json("/v1/drains", Math.max(this.#timeoutMs, schedulerTimeoutMs)),
    );
    return parsed.data?.schedulers ?? null;
  }

  /** How far this host's clock is from the server's; null where that is unknown. */
  async clock(name: string): Promise<ServerClock | null> {
    let [earliest, latest] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (let asked = 0; asked < clockAsks; asked += 1) {
      if (asked > 0) await new Promise((resolve) => setTimeout(resolve, clockAskEveryMs));
      const before = Date.now() / 1000;
      const shown = await this.#date();
      if (shown === null) return null;
      // The server's clock showed between `shown` and a second more when it answered.
      earliest = Math.max(earliest, before - shown - 1);
      latest = Math.min(latest, Date.now() / 1000 - shown);
    }
    // Set while it was asked.
    if (earliest > latest) return null;
    const [offsetSeconds, uncertaintySeconds] = [(earliest + latest) / 2, (latest - earliest) / 2];
    return { server: name, offsetSeconds, uncertaintySeconds, ageSeconds: 0 };
  }

  async #date(): Promise<number | null> {
    try {
      const answer = await this.#ask("/livez");
      await readBody(answer, maxAnswerBytes);
      const at = Date.parse(answer.headers.date ?? "") / 1000;
      return Number.isNaN(at) ? null : at;
    } catch {
      return null;
    }
  }

  async #json(path: string, timeoutMs?: number): Promise<unknown> {
    try {
      return JSON.parse(await readBody(await this.#ask(path, this.#headers, timeoutMs), maxAnswerBytes));
    } catch {
      return null;
    }
  }

  #ask(path: string, headers = this.#headers, timeoutMs = this.#timeoutMs): ReturnType<HttpClient["ask"]> {
    const signal = AbortSignal.timeout(timeoutMs);
    return this.#http.ask(new URL(this.#base + path), { method: "GET", headers, signal });
  }
}
