import { isDrainSilence, isScheduled, silenceText } from "@ringrift/presentation/internal";
import { durationText, type SilenceList, shellWord } from "@ringrift/protocol/internal";
import { dateTime, table, tint } from "./table.ts";

/** The screen of `ringrift silences`. */
export function silencesScreen({ silences, timestamp }: SilenceList): string {
  if (silences.length === 0) return "No silences.";
  return table(
    ["SILENCE", "DURATION", "BY", "ALERTS", "MATCHERS"],
    silences.map(({ id, by, at, until, reason, alerts, ...what }) => [
      id,
      isScheduled({ at }, timestamp)
        ? `scheduled from ${dateTime(at)}, ${durationText(until - at)}`
        : `${durationText(Math.max(0, until - timestamp))}${isDrainSilence({ id }) ? " or until undrained" : ""}`,
      by,
      alerts === 0 ? "none" : String(alerts),
      [silenceText(what), ...(reason === "" ? [] : [tint(reason, "dim")])].join("\n"),
    ]),
  );
}

/** What a new silence does, until when, and how to end it. */
export function newSilenceText({ silences, timestamp }: SilenceList): string {
  const [first] = silences;
  if (first === undefined) return "The silence is not active. List silences with: ringrift silences";
  // A long node list is stored as several silences that differ only in their nodes.
  const { at, until } = first;
  const what = { ...first, node: first.node && silences.map(({ node }) => node).join(",") };
  const alerts = silences.reduce((sum, each) => sum + each.alerts, 0);
  return [
    `${isScheduled(first, timestamp) ? `Silence scheduled from ${dateTime(at)}` : `Silenced for ${durationText(until - timestamp)}`}, until ${dateTime(until)}: ${silenceText(what)}.`,
    alerts === 0 && isScheduled(first, timestamp)
      ? "Notifications continue until it starts."
      : alerts === 0
        ? "No open alerts match. The silence applies to new alerts."
        : `Matches ${alerts} open ${alerts === 1 ? "alert" : "alerts"}.`,
    isDrainSilence(first)
      ? "Undraining a node ends its silence."
      : `To expire it early: ringrift unsilence ${silences.map(({ id }) => shellWord(id)).join(" ")}`,
  ].join("\n");
}
