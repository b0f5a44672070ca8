import type { Alert, Fault, ReceiverKind } from "@ringrift/protocol";
import type { Message } from "./message.ts";

/** One way to reach people. It is one folder below `receivers`, and one line in `receivers/index.ts`. */
export interface ReceiverType {
  /** As in `ringrift notify add TYPE TARGET`. */
  readonly type: string;
  /** What the target is, such as "the URL of an incoming webhook of Slack". */
  readonly target: string;
  readonly example: string;
  /** How people set it up in the page. */
  readonly form?: ReceiverForm;
  /** Reminders, unless a receiver is set up otherwise; null where the service reminds people itself. */
  readonly remindSeconds: number | null;
  /** It shows one message for each cause, however often it is told. */
  readonly removesDoubles: boolean;
  /** The least time between two messages. */
  readonly gapMs: number;
  /** How long a message may take, with its answer; 15 s unless given. Other messages go out meanwhile. */
  readonly answerMs?: number;
  /** @returns what is wrong with the target; null where it can be used */
  mistakeIn(target: string): string | null;
  open(target: string): Receiver;
}

export type FormValues = Readonly<Record<string, string>>;

export interface ReceiverForm extends Omit<ReceiverKind, "type" | "remindSeconds"> {
  /** The values of the fields that are no secrets. */
  split(target: string): FormValues;
  /** @param before The target that is changed, whose secrets stay; empty for a new one. */
  join(values: FormValues, before: string): string;
}

/** @throws NotifyError when the message was not taken */
export interface Receiver {
  /** @returns what was answered, in a few words */
  tell(message: Message, signal: AbortSignal): Promise<string>;
  /** Of a program that decides itself when people are told, and must hear all alerts again and again. */
  keep?(state: AlertList, signal: AbortSignal): Promise<string>;
  /** The least time between two calls of `keep`; else it is called at once when an alert changes. */
  readonly keepGapMs?: number;
}

/** An alert, or that there is no leader. */
export type ListedAlert = Fault &
  Pick<Alert, "id" | "node" | "state" | "since" | "resolution" | "resolutionReason"> & {
    /** How long the fault has been gone; null while it is there. */
    readonly goneSeconds: number | null;
  };

/** All alerts of which people should know, for receivers that keep a list of their own. */
export interface AlertList {
  readonly cluster: string;
  readonly alerts: readonly ListedAlert[];
  /** @internal Gives the recommended actions for the current state. Call it only when the list is sent. */
  currentActions?(): ((alert: ListedAlert) => string) | undefined;
  /** @internal The IDs of the alerts for which a receiver is waiting for automation. */
  withheldFrom?(receiver: string): ReadonlySet<string>;
  readonly pageUrl: string | null;
  readonly wallSeconds: number;
}

/** The form of a receiver whose target is one secret, such as a URL. */
export function oneField(
  { label, example }: { readonly label: string; readonly example: string },
  words: Pick<ReceiverForm, "title" | "needs" | "hint" | "keepsList">,
): ReceiverForm {
  return {
    ...words,
    fields: [{ name: "target", label, example, isSecret: true }],
    split: () => ({}),
    join: ({ target = "" }, before) => target || before,
  };
}
