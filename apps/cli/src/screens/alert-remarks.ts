import { deliveryText, recurrenceText } from "@ringrift/presentation/internal";
import type { AlertRow } from "@ringrift/protocol";
import { durationText, isSharedFault } from "@ringrift/protocol/internal";
import { dateTime } from "./table.ts";

/**
 * What an operator should know before doing something about an alert, each in a sentence.
 *
 * @param followers How many open alerts follow from it.
 */
export function remarksOf(alert: AlertRow, followers: number, now: number): string[] {
  const { node, evidence = "", action, acknowledged, silenced } = alert;
  const { state, explainedBy, returns, quietSince, firesAt } = alert;
  const soon = firesAt === undefined ? "" : ` in ${durationText(Math.max(1, firesAt - now))}`;
  // An incident's steps depend on the state of its nodes, which this list does not have.
  const advice = isSharedFault(alert) ? "For the next steps, run: ringrift status" : action;
  const told = deliveryText(alert, now);
  return [
    ...(alert.user === undefined ? [] : [`User: ${alert.user}`]),
    // Those of a node are on its own screen.
    ...(node === null ? [evidence, advice].filter((text) => text !== "") : []),
    ...(acknowledged === null
      ? []
      : [
          `Acknowledged${byText(acknowledged.by)} ${durationText(Math.max(0, now - acknowledged.at))} ago${reasonText(acknowledged.reason)}`,
        ]),
    ...(silenced === null
      ? []
      : [`Silenced${byText(silenced.by)} until ${dateTime(silenced.until)}${reasonText(silenced.reason)}`]),
    ...(followers === 0 ? [] : [`${followers} dependent ${followers === 1 ? "alert" : "alerts"}.`]),
    ...(explainedBy === null ? [] : [`Caused by alert ${explainedBy}.`]),
    ...(alert.condition === undefined ? [] : [alert.condition.text]),
    ...(alert.automation === undefined ? [] : [alert.automation.text]),
    ...(alert.recurrence === undefined ? [] : [recurrenceText(alert)]),
    ...(returns === 0 || alert.recurrence
      ? []
      : [`The fault has recurred ${returns === 1 ? "once" : `${returns} times`}.`]),
    ...(quietSince === undefined
      ? []
      : [
          `The fault cleared ${durationText(Math.max(0, now - quietSince))} ago. The alert resolves after 10 minutes without recurrence.`,
        ]),
    ...(told === "" ? [] : [told]),
    ...(state === "pending" ? [`Pending: fires${soon} if the fault persists.`] : []),
  ];
}

function byText(by: string): string {
  return by === "" ? "" : ` by ${by}`;
}

function reasonText(reason: string): string {
  return reason === "" ? "." : `: ${reason}`;
}
