import { durationText, type SilenceList, shellWord, silenceText } from "@ringrift/protocol";
import { dateTime, table, tint } from "./table.ts";

/** The screen of `ringrift silences`. */
export function silencesScreen({ silences, timestamp }: SilenceList): string {
  if (silences.length === 0) return "No silences.";
  return table(
    ["SILENCE", "DURATION", "BY", "ALERTS", "MATCHERS"],
    silences.map(({ id, by, at, until, reason, alerts, ...what }) => [
      id,
      at > timestamp
        ? `from ${dateTime(at)}, ${durationText(until - at)}`
        : durationText(Math.max(0, until - timestamp)),
      by,
      alerts === 0 ? "none" : String(alerts),
      [silenceText(what), ...(reason === "" ? [] : [tint(reason, "dim")])].join("\n"),
    ]),
  );
}

/** What a new silence does, until when, and how to end it. */
export function newSilenceText({ silences, timestamp }: SilenceList): string {
  return silences
    .map(({ id, at, until, alerts, ...what }) =>
      [
        `Silenced ${at > timestamp ? `from ${dateTime(at)}` : `for ${durationText(until - timestamp)}`}, until ${dateTime(until)}: ${silenceText(what)}.`,
        alerts === 0
          ? "No open alerts match. The silence applies to new alerts."
          : `Matches ${alerts} open ${alerts === 1 ? "alert" : "alerts"}.`,
        `To expire it early: ringrift unsilence ${shellWord(id)}`,
      ].join("\n"),
    )
    .join("\n");
}
