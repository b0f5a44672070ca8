import { isOwnerReceiver } from "@ringrift/presentation/internal";
import { type NewReceiver, type ReceiverSettings, RingRiftError } from "@ringrift/protocol";
import { readBoolean, readSpan } from "@ringrift/protocol/internal";
import type { YamlEntry, YamlReader } from "./yaml-reader.ts";

/** Validates a receiver and applies defaults. @throws RingRiftError if it is invalid */
export type CompleteReceiver = (given: NewReceiver) => ReceiverSettings;

const keys = [
  "type",
  "target",
  "severity",
  "quiet",
  "timeZone",
  "remind",
  "besideAlertmanager",
  "waitForAutomation",
  "deadline",
] as const;

export function readReceivers(
  yaml: YamlReader,
  entries: readonly YamlEntry[],
  complete: CompleteReceiver,
): readonly ReceiverSettings[] {
  const receivers = entries.flatMap((entry) => readReceiver(yaml, entry, complete));
  const second = entries.find(({ key }) => key === receivers.filter(isOwnerReceiver)[1]?.name);
  if (second !== undefined) yaml.error(second, "is a second owner receiver; only one is allowed");
  return receivers;
}

/** `slack: URL`, or `night: { type: pagerduty, target: KEY, severity: critical }`. */
function readReceiver(
  yaml: YamlReader,
  entry: YamlEntry,
  complete: CompleteReceiver,
): readonly ReceiverSettings[] {
  const fields = new Map(
    entry.text === null ? yaml.entries(entry, keys).map(({ key, text }) => [key, text ?? ""]) : [],
  );
  const severity = fields.get("severity")?.toLowerCase();
  if (severity !== undefined && severity !== "warning" && severity !== "critical") {
    yaml.error(entry, `has invalid severity "${severity}"; expected warning or critical`);
    return [];
  }
  const remind = fields.get("remind");
  const remindSeconds =
    remind === undefined ? undefined : remind.toLowerCase() === "never" ? null : readSpan(remind);
  if (remind !== undefined && remind.toLowerCase() !== "never" && (remindSeconds ?? 0) < 300) {
    yaml.error(
      entry,
      `has invalid reminder interval "${remind}"; expected never, or a duration of at least 5m, such as 4h`,
    );
    return [];
  }
  const besideAlertmanager = readBoolean(fields.get("besideAlertmanager") || "false");
  if (besideAlertmanager === null)
    yaml.warn(
      entry,
      "has an invalid besideAlertmanager value, which counts as false; expected true or false",
    );
  const automation = readAutomation(fields);
  if (typeof automation === "string") {
    yaml.error(entry, automation);
    return [];
  }
  try {
    const given = complete({
      name: entry.key,
      type: fields.get("type")?.toLowerCase() ?? entry.key,
      target: entry.text ?? fields.get("target") ?? "",
      severity,
      remindSeconds,
      quiet: fields.get("quiet"),
      timeZone: fields.get("timeZone"),
      besideAlertmanager: besideAlertmanager === true,
      ...automation,
    });
    return [given];
  } catch (error) {
    if (!(error instanceof RingRiftError)) throw error;
    yaml.error(entry, `is invalid. ${error.message} ${error.nextStep ?? ""}`.trim());
    return [];
  }
}

/** Returns the error message if a value is invalid. */
function readAutomation(
  fields: ReadonlyMap<string, string>,
): Pick<NewReceiver, "waitForAutomation" | "deadlineSeconds"> | string {
  const waitForAutomation = readBoolean(fields.get("waitForAutomation") || "false");
  if (waitForAutomation === null) return "has an invalid waitForAutomation value; expected true or false";
  const deadline = fields.get("deadline");
  const deadlineSeconds = deadline === undefined ? undefined : readSpan(deadline);
  if (deadlineSeconds === null) return `has invalid deadline "${deadline}"; expected a duration, such as 60m`;
  return { waitForAutomation, deadlineSeconds };
}
