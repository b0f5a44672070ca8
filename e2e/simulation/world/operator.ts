import { now } from "@ringrift/health-server/test-kit";
import type { AlertList } from "@ringrift/protocol/internal";
import type { Host } from "./host.ts";
import type { Servers } from "./servers.ts";

export interface SilenceMatchers {
  readonly node?: string;
  readonly kind?: string;
  readonly label?: string;
}

interface Silence extends SilenceMatchers {
  readonly id: string;
  readonly from: number;
  until: number;
}

/** Uses the HTTP API, and remembers the requests that succeeded. */
export class Operator {
  /** When alerts were acknowledged. A null node stands for the cluster. */
  readonly acknowledgements: { readonly node: string | null; readonly kind: string; readonly at: number }[] =
    [];
  /** From the response to a pause until the request to resume. */
  isPaused = false;
  resumedAt = 0;
  readonly #silences: Silence[] = [];
  readonly #servers: Servers;
  #requests = 0;

  constructor(servers: Servers) {
    this.#servers = servers;
  }

  /** Sends each request to the next server. Null if it fails. */
  async request<Body>(method: "GET" | "POST" | "DELETE", path: string, body?: object): Promise<Body | null> {
    const { running } = this.#servers;
    this.#requests += 1;
    const response = await running[this.#requests % running.length]?.request(method, path, body);
    return response?.ok ? ((await response.json()) as Body) : null;
  }

  /** @param node Chooses among its alerts only. */
  async acknowledge(index: number, node?: string): Promise<void> {
    const path = node === undefined ? "/v1/alerts" : `/v1/alerts?node=${node}`;
    const { alerts = [] } = (await this.request<AlertList>("GET", path)) ?? {};
    const alert = alerts[index % alerts.length];
    if (alert !== undefined && (await this.request("POST", `/v1/alerts/${alert.id}/ack`)))
      this.acknowledgements.push({ node: alert.node, kind: alert.kind, at: now() });
  }

  async silence(matchers: SilenceMatchers, durationSeconds: number): Promise<void> {
    const id = `mute${this.#silences.length}`;
    if (await this.request("POST", "/v1/silences", { ...matchers, id, durationSeconds }))
      this.#silences.push({ ...matchers, id, from: now(), until: now() + durationSeconds });
  }

  async pause(): Promise<void> {
    if (await this.request("POST", "/v1/automation/pause")) this.isPaused = true;
  }

  async resume(): Promise<void> {
    const { isPaused } = this;
    this.isPaused = false;
    if (isPaused) this.resumedAt = now();
    if (!(await this.request("POST", "/v1/automation/resume"))) this.isPaused = isPaused;
  }

  async unsilence(): Promise<void> {
    const silence = this.#silences.find(({ until }) => until > now());
    if (silence !== undefined && (await this.request("DELETE", `/v1/silences/${silence.id}`)))
      silence.until = now();
  }

  /** When the last silence ends that covers this fault kind, or the whole node if there is no kind. */
  silencedUntil({ id, rack }: Host, faultKind?: string): number {
    const matching = this.#silences.filter(
      ({ node = id, kind = faultKind, label = `rack=${rack}` }) =>
        node === id && kind === faultKind && label === `rack=${rack}`,
    );
    return Math.max(0, ...matching.map(({ until }) => until));
  }
}
