import {
  getsText,
  type ReceiverList,
  type ReceiverRow,
  type ReceiverTest,
  shellWord,
} from "@ringrift/protocol";
import { cleanText } from "./clean-text.ts";
import { glyphs, type Tone, table, tint } from "./table.ts";

const howToAdd = "ringrift notify add slack URL    (ringrift notify add --help names the others)";

/** The screen of `ringrift notify`. */
export function receiversScreen({ receivers }: ReceiverList): string {
  if (receivers.length === 0) return `No messages about alerts are sent yet. Add a receiver:\n  ${howToAdd}`;
  const list = table(
    ["RECEIVER", "TYPE", "STATE", "GETS", "WHERE"],
    receivers.map((row) => [row.name, row.type, stateCell(row), getsText(row), row.target]),
  );
  const failures = receivers
    .filter(({ state }) => state === "fails")
    .map(({ name, answer, advice }) => `${name}: ${cleanText(answer)}${below(advice)}`);
  return [list, ...failures].join("\n\n");
}

/** What a new receiver will do, and how to try it. */
export function newReceiverText({ receivers }: ReceiverList): string {
  return receivers
    .map((row) =>
      [
        `${row.name} gets ${getsText(row)}.`,
        ...(row.state === "off"
          ? [
              "It is off, because an Alertmanager sends messages already. To use both, add --beside-alertmanager.",
            ]
          : []),
        `Try it: ringrift notify test ${shellWord(row.name)}`,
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
    ? `${sign("ok")} ${receiver} took the test message after ${milliseconds} ms: ${said}. ${sender} sent it.`
    : `${sign("bad")} ${receiver} did not take the test message: ${said}. ${sender} sent it.${below(advice)}`;
}

const states = {
  works: ["ok", "works"],
  fails: ["bad", "fails"],
  off: ["dim", "off: Alertmanager sends messages"],
  unknown: ["dim", "no message about an alert lately"],
} as const;

function stateCell({ state, waiting }: ReceiverRow): string {
  const [tone, text] = states[state];
  const waits = waiting === 0 ? "" : `, ${waiting} ${waiting === 1 ? "message waits" : "messages wait"}`;
  return `${sign(tone)} ${text}${waits}`;
}

function below(advice = ""): string {
  return advice === "" ? "" : `\n${cleanText(advice)}`;
}

function sign(tone: Tone): string {
  return tint(glyphs[tone], tone);
}
