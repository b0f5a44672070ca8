import { subscriptionText } from "@ringrift/presentation/internal";
import type { ReceiverRow, ReceiverTest } from "@ringrift/protocol";
import { type ReceiverList, shellWord } from "@ringrift/protocol/internal";
import { cleanText } from "./clean-text.ts";
import { glyphs, type Tone, table, tint } from "./table.ts";

const howToAdd = "ringrift notify add slack URL    (other types: ringrift notify add --help)";

/** The screen of `ringrift notify`. */
export function receiversScreen({ receivers }: ReceiverList): string {
  if (receivers.length === 0) return `No notification receivers configured. To add one:\n  ${howToAdd}`;
  const list = table(
    ["RECEIVER", "TYPE", "STATE", "ALERTS", "TARGET"],
    receivers.map((row) => [row.name, row.type, stateCell(row), subscriptionText(row), row.target]),
  );
  const failures = receivers
    .filter(({ state }) => state === "fails")
    .map(({ name, answer, advice }) => `${name}: ${cleanText(answer)}${below(advice)}`);
  return [list, ...failures].join("\n\n");
}

/** What a new receiver will do, and how to try it. */
export function newReceiverText({ receivers, replaced }: ReceiverList): string {
  const verb = replaced === undefined ? "saved" : replaced.hasNewTarget ? "replaced" : "updated";
  return receivers
    .map((row) =>
      [
        `Receiver ${row.name} ${verb}: ${subscriptionText(row)}.`,
        ...(replaced?.hasNewTarget
          ? ["Its previous target gets no further notifications, so close any open incidents there manually."]
          : []),
        ...(row.state === "off"
          ? [
              "This receiver is on standby while Alertmanager accepts alerts. To use both, add --beside-alertmanager --replace.",
            ]
          : []),
        `To test it: ringrift notify test ${shellWord(row.name)}`,
      ].join("\n"),
    )
    .join("\n");
}

export function receiverTestText({
  receiver,
  ok,
  answer,
  advice,
  sender,
  milliseconds,
}: ReceiverTest): string {
  const said = cleanText(answer);
  return ok
    ? `${sign("ok")} Test notification delivered to ${receiver} in ${milliseconds} ms: ${said}. Sent by ${sender}.`
    : `${sign("bad")} Test notification to ${receiver} failed: ${said}. Sent by ${sender}.${below(advice)}`;
}

const states = {
  works: ["ok", "working"],
  fails: ["bad", "failing"],
  off: ["dim", "standby: using Alertmanager"],
  unknown: ["dim", "no recent notifications"],
} as const;

function stateCell({ state, waiting }: ReceiverRow): string {
  const [tone, text] = states[state];
  const waits =
    waiting === 0 ? "" : `, ${waiting} ${waiting === 1 ? "notification queued" : "notifications queued"}`;
  return `${sign(tone)} ${text}${waits}`;
}

function below(advice = ""): string {
  return advice === "" ? "" : `\n${cleanText(advice)}`;
}

function sign(tone: Tone): string {
  return tint(glyphs[tone], tone);
}
