import { durationText, type RuleTest } from "@ringrift/protocol/internal";
import { dateTime, table } from "./table.ts";

const mostShown = 20;

/** What a rule would have done: the number of alerts first, then the nodes that had most of them. */
export function ruleTestScreen(test: RuleTest): string {
  const { rule, from, to, alerts, seconds, nodeCount, nodes, prometheus, note } = test;
  const time = `In the last ${durationText(to - from)}`;
  if (alerts === null || prometheus !== null)
    return [
      rule,
      `${note} Use this Prometheus query to count the minutes each series would have been firing:`,
      `  ${prometheus ?? ""}`,
    ].join("\n\n");
  if (alerts === 0) return [rule, `${time}: no alerts.`, ...(note === "" ? [] : [note])].join("\n");
  const where = `${nodeCount} ${nodeCount === 1 ? "node" : "nodes"}`;
  const count = `${alerts} ${alerts === 1 ? "alert" : "alerts"}`;
  const more = (nodeCount ?? 0) - Math.min(nodes.length, mostShown);
  return [
    `${rule}\n${time}: ${count} on ${where}, ${durationText(seconds ?? 0)} in total.`,
    table(
      ["NODE", "ALERTS", "DURATION", "LAST"],
      nodes
        .slice(0, mostShown)
        .map((each) => [
          each.node ?? "cluster",
          String(each.alerts),
          durationText(each.seconds),
          dateTime(each.lastAt),
        ]),
    ),
    ...(more > 0 ? [`${more} more ${more === 1 ? "node" : "nodes"}: see --json`] : []),
    ...(note === "" ? [] : [note]),
  ].join("\n\n");
}
