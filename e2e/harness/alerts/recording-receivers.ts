import { interceptHttp, sleep } from "@ringrift/health-server/test-kit";
import type { Message } from "@ringrift/notify";

/** A notification as the webhook received it. */
export interface Notification {
  readonly title: string;
  readonly text: string;
  readonly isResolved: boolean;
  readonly isMarkedDuplicate: boolean;
}

export const receiverRules = `receivers:
  webhook: { target: "http://webhook.invalid/", remind: never }
  pagerduty: { target: "http://key@pagerduty.invalid/", remind: never }
`;

/** A webhook that records every notification, and a PagerDuty that keeps one incident per key. Both run in virtual time. */
export class RecordingReceivers {
  readonly notifications: Notification[] = [];
  /** The keys of all incidents that were opened. A reopened one counts again. */
  readonly incidents: string[] = [];
  readonly openIncidents: Set<string> = new Set();
  requestsInFlight = 0;
  /** Stops intercepting HTTP requests. */
  readonly close: () => void;
  readonly #node: string | undefined;

  /**
   * @param latencySeconds The time that a request takes to arrive, and its response to return.
   * @param node Records only this node's notifications.
   */
  constructor(latencySeconds: () => number = () => 0, node?: string) {
    this.#node = node;
    this.close = interceptHttp(async ({ hostname }, body) => {
      this.requestsInFlight += 1;
      await sleep(latencySeconds());
      if (hostname === "webhook.invalid") this.#receiveWebhook(body as WebhookBody);
      else this.#receiveEvent(body as PagerDutyEvent);
      await sleep(latencySeconds());
      this.requestsInFlight -= 1;
      return 200;
    });
  }

  #receiveWebhook({ data: { reason, title, lines, node } }: WebhookBody): void {
    if (this.#node !== undefined && node !== this.#node) return;
    this.notifications.push({
      title,
      text: lines.join(" "),
      isResolved: reason === "over",
      isMarkedDuplicate: lines.some((line) => line.startsWith("This may be a duplicate")),
    });
  }

  #receiveEvent({ dedup_key: key, payload }: PagerDutyEvent): void {
    if (payload === undefined) this.openIncidents.delete(key);
    else if (payload.summary.includes(this.#node ?? "") && !this.openIncidents.has(key)) {
      this.incidents.push(key);
      this.openIncidents.add(key);
    }
  }
}

interface WebhookBody {
  readonly data: Message & Message["source"];
}

interface PagerDutyEvent {
  readonly dedup_key: string;
  /** Absent when the event resolves its incident. */
  readonly payload?: { readonly summary: string };
}
