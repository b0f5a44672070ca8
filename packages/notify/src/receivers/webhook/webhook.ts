import type { Message } from "../../message.ts";
import { mistakeInUrl, post } from "../../post.ts";
import type { ReceiverForm, ReceiverType } from "../../receiver.ts";

/** A service that takes each message as one request. Only the form of its body differs. */
export interface WebhookForm extends Pick<ReceiverType, "type" | "target" | "example"> {
  readonly form: ReceiverForm;
  readonly contentType?: string;
  readonly gapMs?: number;
  readonly body: (message: Message, target: string) => unknown;
  /** Where to send, if that is not the target itself. */
  readonly address?: (target: string) => string;
  readonly mistakeIn?: (url: URL) => string | null;
}

const fourHours = 4 * 3600;

export function webhook(form: WebhookForm): ReceiverType {
  const { contentType, gapMs = 0, body, address = (url) => url, mistakeIn, ...description } = form;
  return {
    ...description,
    gapMs,
    remindSeconds: fourHours,
    removesDoubles: false,
    mistakeIn: (given) => mistakeInUrl(given) ?? mistakeIn?.(new URL(given)) ?? null,
    open: (url) => ({
      tell: (message, signal) => post(address(url), { body: body(message, url), contentType }, signal),
    }),
  };
}
