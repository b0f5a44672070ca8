import { isOwnerReceiver } from "@ringrift/presentation/internal";
import type { NewReceiver, ReceiverKind, ReceiverSettings } from "@ringrift/protocol";
import { nearestName, receiverSettingsSchema } from "@ringrift/protocol/internal";
import { exampleLines } from "./example-message.ts";
import { mistake } from "./notify-error.ts";
import { readQuietHours } from "./quiet-hours.ts";
import type { FormValues } from "./receiver.ts";
import { receiverType, receiverTypes } from "./receivers/index.ts";

const deadline = { min: 60, default: 3600, max: 7 * 86_400 } as const;
const longestTarget = receiverSettingsSchema.shape.target.maxLength ?? Number.POSITIVE_INFINITY;

/** The settings of a new receiver with what was left out. @throws RingRiftError `BAD_RECEIVER` */
export function completeReceiver(given: NewReceiver): ReceiverSettings {
  const { type: name, target, quiet = null, timeZone = null } = given;
  const type = receiverType(name);
  if (type === undefined) {
    const names = receiverTypes.map((each) => each.type);
    const near = nearestName(name, names);
    throw mistake(
      `Unknown receiver type ${name}.`,
      near === null ? `Choose one of ${names.join(", ")}.` : `Did you mean ${near}?`,
    );
  }
  const wrong =
    target.length > longestTarget
      ? `The target exceeds ${longestTarget} characters.`
      : type.mistakeIn(target);
  if (wrong !== null)
    throw mistake(wrong, `Receiver type ${name} requires the ${type.target}, such as ${type.example}`);
  if (isOwnerReceiver(type) && (quiet !== null || given.severity === "critical" || given.remindSeconds))
    throw mistake(
      "An owner receiver has no severity filter, quiet hours or reminders.",
      "Remove these options.",
    );
  if (quiet !== null && readQuietHours(quiet) === null)
    throw mistake(`Invalid quiet hours: ${quiet}.`, "Use the format 22:00-07:00.");
  if (timeZone !== null && !isTimeZone(timeZone))
    throw mistake(`Unknown time zone ${timeZone}.`, "Use a name such as Europe/Berlin or UTC.");
  return {
    name: given.name ?? name,
    type: name,
    target,
    severity: given.severity ?? "warning",
    remindSeconds: given.remindSeconds === undefined ? type.remindSeconds : given.remindSeconds,
    quiet,
    timeZone,
    besideAlertmanager: given.besideAlertmanager ?? false,
    ...automationSettings(given),
  };
}

function automationSettings({
  type,
  waitForAutomation = false,
  deadlineSeconds,
}: NewReceiver): Pick<ReceiverSettings, "waitForAutomation" | "deadlineSeconds"> {
  if (!waitForAutomation) {
    if (deadlineSeconds === undefined) return {};
    throw mistake(
      "A deadline applies only to a receiver that waits for automation.",
      "Add --wait-for-automation, or `waitForAutomation: true` in the rules file.",
    );
  }
  if (type === "heartbeat" || isOwnerReceiver({ type }))
    throw mistake(
      `Receiver type ${type} gets no alerts, so it cannot wait for automation.`,
      "Remove this option.",
    );
  const seconds = deadlineSeconds ?? deadline.default;
  if (!(seconds >= deadline.min && seconds <= deadline.max))
    throw mistake("The deadline is out of range.", "Use a duration from 1m to 7d.");
  return { waitForAutomation, deadlineSeconds: seconds };
}

/** The forms of the page: what people enter for each type, and the way between that and a target. */
export const receiverForms = {
  list: (): readonly ReceiverKind[] =>
    receiverTypes.flatMap(({ type, remindSeconds, form }) => {
      if (form === undefined) return [];
      const { split, join, ...words } = form;
      return { type, remindSeconds, ...words };
    }),
  example: exampleLines,
  /** Without secrets. */
  valuesOf: ({ type, target }: ReceiverSettings): FormValues => receiverType(type)?.form?.split(target) ?? {},
  /** @param before The receiver that is changed: secrets that are left empty stay. */
  targetOf: (type: string, values: FormValues, before?: ReceiverSettings): string => {
    // A blank at the end of a pasted address is a mistake. In a password it may be none.
    const trimmed = Object.entries(values).map(([name, text]) => [
      name,
      name === "password" ? text : text.trim(),
    ]);
    return (
      receiverType(type)?.form?.join(
        Object.fromEntries(trimmed),
        before?.type === type ? before.target : "",
      ) ?? ""
    );
  },
} as const;

export function titleOf({ name, type }: ReceiverSettings): string {
  return (name === type ? receiverType(type)?.form?.title : undefined) ?? name;
}

/** The target without what would let others send in its place. */
export function hiddenTarget(target: string): string {
  const url = URL.parse(target);
  if (url === null) return `${target.slice(0, 4)}…`;
  const isBare = url.username === "" && url.password === "" && url.pathname.length < 2 && url.search === "";
  return `${url.protocol}//${url.host}${isBare ? "" : "/…"}`;
}

function isTimeZone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: name }) !== null;
  } catch {
    return false;
  }
}
