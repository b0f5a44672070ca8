import { now, sleep } from "@ringrift/health-server/test-kit";
import type { Environment, NotifiedAlert, OwnerPayload, WebhookPayload } from "./environment.ts";
import { ServiceOutage } from "./outage.ts";

export const receiverNames = ["webhook", "pagerduty", "alertmanager"] as const;
export type ReceiverName = (typeof receiverNames)[number] | "owners" | "pager" | "standby";

export const receiverRules = (deadlineSeconds: number): string => `receivers:
  pager: { type: webhook, target: "http://pager/", severity: critical, remind: never, besideAlertmanager: true, waitForAutomation: true, deadline: ${deadlineSeconds}s }
  webhook: { target: "http://webhook/", besideAlertmanager: true }
  pagerduty: { target: "http://key@pagerduty/", severity: critical, besideAlertmanager: true }
  standby: { type: pagerduty, target: "http://key@standby/", severity: critical }
  alertmanager: http://alertmanager/
  owner-webhook: http://owners/
`;

const responseSeconds = 0.1;
const timeoutSeconds = 15;

/** An alert or incident that an operator sees as open in a receiver. */
export interface OpenItem {
  readonly text: string;
  readonly isCritical: boolean;
  readonly expiresAt?: number;
}

interface PagerDutyEvent {
  readonly dedup_key: string;
  readonly payload?: {
    readonly severity: string;
    readonly summary: string;
    readonly class: string;
    readonly custom_details: { readonly text: string };
  };
}

interface AlertmanagerAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly endsAt: string;
}

/** A service that keeps what it receives open until it is resolved, by that service's own rules. */
export class SimulatedReceiver {
  readonly name: ReceiverName;
  readonly outage: ServiceOutage = new ServiceOutage();
  readonly #open = new Map<string, OpenItem>();
  readonly #environment: Environment;

  constructor(name: ReceiverName, environment: Environment) {
    this.name = name;
    this.#environment = environment;
  }

  get open(): OpenItem[] {
    return [...this.#open.values()].filter(({ expiresAt }) => expiresAt === undefined || expiresAt > now());
  }

  /** @returns the HTTP status */
  async receive(body: unknown): Promise<number> {
    const { mode } = this.outage;
    if (mode === "refuses") return 503;
    if (this.name === "webhook" || this.name === "pager") this.#receiveWebhook(body as WebhookPayload);
    else if (this.name === "pagerduty" || this.name === "standby") this.#receiveEvent(body as PagerDutyEvent);
    else if (this.name === "owners")
      this.#environment.record({ type: "ownerNotification", payload: body as OwnerPayload });
    else this.#receiveAlerts(body as AlertmanagerAlert[]);
    await sleep(mode === null ? responseSeconds : timeoutSeconds);
    if (mode !== null) throw new DOMException("The operation timed out.", "TimeoutError");
    return 200;
  }

  #receiveWebhook(payload: WebhookPayload): void {
    this.#environment.record(
      this.name === "pager" ? { type: "page", payload } : { type: "notification", payload },
    );
    for (const alert of payload.data.alerts) {
      // A new leader that has lost an alert's ID gives it another one.
      const key = `${alert.node} ${alert.kind} ${alert.id}`;
      if (alert.state === "resolved") this.#open.delete(key);
      else this.#open.set(key, { text: alertText(alert), isCritical: alert.severity === "critical" });
    }
  }

  /** An incident's log keeps the text of each event. */
  #receiveEvent({ dedup_key: key, payload }: PagerDutyEvent): void {
    this.#environment.trace(`${this.name} ${key.slice(0, 6)}: ${payload?.summary ?? "resolved"}`);
    if (payload === undefined) this.#open.delete(key);
    else {
      const text = `${this.#open.get(key)?.text ?? ""} ${payload.class} ${payload.summary} ${payload.custom_details.text}`;
      this.#open.set(key, { text, isCritical: payload.severity === "critical" });
    }
  }

  #receiveAlerts(alerts: readonly AlertmanagerAlert[]): void {
    for (const { labels, annotations, endsAt } of alerts.filter(({ labels }) => labels.severity !== "none")) {
      const kind = labels.alertname?.replaceAll(/\B[A-Z]/g, "_$&").toLowerCase();
      this.#open.set(JSON.stringify(labels), {
        text: `${kind} ${annotations.summary} ${annotations.description}`,
        isCritical: labels.severity === "critical",
        expiresAt: Date.parse(endsAt) / 1000,
      });
    }
  }
}

export function alertText({
  kind,
  node,
  summary,
  evidence = "",
}: Pick<NotifiedAlert, "kind" | "node" | "summary"> & { readonly evidence?: string | undefined }): string {
  return `${kind} ${node ?? "cluster"}: ${summary} ${evidence}`.trim();
}
