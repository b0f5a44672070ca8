import { needsAttention, withoutExplained, withoutMembers } from "@ringrift/presentation/internal";
import { type AlertList, ruleTestSchema } from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { fetchAlerts } from "../ask/alert-list.ts";
import { getAnswer } from "../ask/client.ts";
import { filteredNodes } from "../ask/node-names.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { readTime } from "../option-value.ts";
import { alertsScreen } from "../screens/alerts-screen.ts";
import { momentText } from "../screens/moment.ts";
import {
  addRowFilter,
  filterRows,
  moreText,
  mostShown,
  noneLeft,
  type RowFilter,
} from "../screens/row-filter.ts";
import { ruleTestScreen } from "../screens/rule-test-screen.ts";

interface Options extends RowFilter {
  readonly since?: number;
  readonly all?: boolean;
}

export function addAlerts(program: Command, line: CommandLine): void {
  const alerts = program.command("alerts");
  addRuleTest(program, alerts, line);
  addRowFilter(alerts, "Show only alerts that need attention")
    .description(`List the ${mostShown} most severe open alerts`)
    .option("--all", "Show all alerts, including dependent and pending ones")
    .addOption(
      new Option("--since <time>", `Include alerts resolved since this time: ${momentText}`).argParser(
        readTime("since"),
      ),
    )
    .addHelpText(
      "after",
      examples("ringrift alerts", "ringrift alerts --node gpu-7 --all", "ringrift alerts --since 24h"),
    )
    .action(async ({ all = false, since, limit, ...filter }: Options) => {
      const ofCluster = await fetchAlerts(line, since === undefined ? "" : `?since=${since}`);
      const selected = await filteredNodes(
        line,
        filter,
        ofCluster.alerts.flatMap(({ node }) => node ?? []),
      );
      const value =
        ofCluster.truncated && selected
          ? await fetchPerNode(line, ofCluster, `?since=${since}`, selected)
          : ofCluster;
      const wanted = filterRows(value.alerts, { ...filter, selected }, (alert) => ({
        isBad: needsAttention(alert),
        nodes: alert.node === null ? [] : [alert.node],
      })).rows;
      const listed = all || line.asJson ? wanted : withoutMembers(withoutExplained(wanted));
      const shown = listed.slice(0, limit ?? (all || !line.isShort ? undefined : mostShown));
      const open = value.alerts.filter(({ resolvedAt }) => resolvedAt === null);
      const screen =
        noneLeft(value.alerts, wanted, "alerts") ??
        alertsScreen(
          { ...value, alerts: shown },
          { open, folded: all ? [] : wanted, more: moreText(listed.length - shown.length, { limit }) },
        );
      line.print({ json: { ...value, alerts: shown }, screen });
      if (value.incomplete !== undefined) notice(`warning: ${value.incomplete}`);
      else if (value.truncated) notice("Older resolved alerts are omitted. Use a later --since, or --node.");
    });
}

/** A server filters by one node only, and the cluster's list may have been cut before the alerts of these. */
async function fetchPerNode(
  line: CommandLine,
  ofCluster: AlertList,
  query: string,
  nodes: ReadonlySet<string>,
): Promise<AlertList> {
  const lists: AlertList[] = [];
  for (const node of nodes) lists.push(await fetchAlerts(line, `${query}&node=${encodeURIComponent(node)}`));
  const resolved = lists
    .flatMap(({ alerts }) => alerts.filter(({ resolvedAt }) => resolvedAt !== null))
    .sort((a, b) => (b.resolvedAt ?? 0) - (a.resolvedAt ?? 0));
  const open = ofCluster.alerts.filter(({ resolvedAt }) => resolvedAt === null);
  return {
    ...ofCluster,
    alerts: [...open, ...resolved],
    truncated: lists.some(({ truncated }) => truncated),
  };
}

/** A server reads a week of many nodes for up to 15 s. */
const longestTestMs = 30_000;

function addRuleTest(program: Command, alerts: Command, line: CommandLine): void {
  alerts
    .command("test <rule>")
    // Those of `alerts` mean nothing here.
    .configureHelp({ showGlobalOptions: true, visibleGlobalOptions: () => [...program.options] })
    .description("Test an alert rule against historical data")
    .addOption(
      new Option("--since <time>", `Start time: ${momentText} (default: 7d)`).argParser(readTime("since")),
    )
    .addHelpText(
      "after",
      `
RULE is a rule name from the server's rules file, a fault kind, or a condition.
${examples(
  'ringrift alerts test "gpu_temperature_celsius > 85 for 10m" --since 7d',
  'ringrift alerts test "GPU_ERROR 5 times within 1h" --since 30d',
  "ringrift alerts test hot_gpu",
)}`,
    )
    .action(async (rule: string, _options: unknown, command: Command) => {
      // `alerts` has the same option, and takes it wherever it stands.
      const { since, node } = command.optsWithGlobals<Options>();
      if (node !== undefined)
        command.error("error: alerts test does not support --node; set `nodes` in the rule instead");
      const query = new URLSearchParams({
        rule,
        ...(since === undefined ? {} : { since: since.toFixed(3) }),
      });
      const timeoutMs = Math.max(line.timeoutMs, longestTestMs);
      const { value } = await line.ask((server) =>
        getAnswer(`/v1/alerts/test?${query}`, ruleTestSchema, { ...server, timeoutMs }),
      );
      line.print({ json: value, screen: ruleTestScreen(value) });
    });
}
