import { now } from "@ringrift/health-server/test-kit";
import type { WebhookPayload } from "../world/environment.ts";
import { componentNames, type Fault } from "../world/faults.ts";
import type { SimulatedReceiver } from "../world/receivers.ts";
import type { World } from "../world/world.ts";
import { bounds, Durations, mentions, problemsOf } from "./expectations.ts";
import type { Guarantee, Verdicts } from "./guarantee.ts";

/** The interval of the requests to Alertmanager, the grace period and a timeout. */
const takeoverSeconds = 60 + 30 + 15;

/** Each problem that needs attention is open in every receiver, under its own node and component. */
export const delivery: Guarantee = (world, verdicts) => {
  const { standby } = world;
  const alertmanager = world.receivers.find(({ name }) => name === "alertmanager")?.outage;
  /** Since when a receiver must get the alerts. */
  const dueSince = (receiver: SimulatedReceiver): number => {
    if (receiver !== standby) return receiver.outage.until;
    const failing = alertmanager?.periods.find(({ until }) => until > now());
    return (failing?.since ?? now()) + takeoverSeconds;
  };
  const receivers = [...world.receivers, standby].map((receiver) => ({
    receiver,
    undelivered: new Durations(),
  }));
  // A problem is confirmed only after the display bound.
  const limit = bounds.delivery - bounds.display;
  return {
    onSample: () => {
      const problems = problemsOf(world).filter(({ needsAttention }) => needsAttention);
      if (alertmanager?.until === 0 && standby.open.length > 0)
        verdicts.violated(
          `"${standby.open[0]?.text}" is open in the standby, but Alertmanager has never failed.`,
        );
      for (const { receiver, undelivered } of receivers) {
        const { name, open } = receiver;
        const missing = problems.filter(
          (problem) => !open.some(({ text, isCritical }) => isCritical && problem.isReportedBy(text)),
        );
        const overdue = undelivered.exceeding(limit, missing);
        if (now() - Math.max(dueSince(receiver), world.servers.leaderSince) < bounds.delivery) continue;
        for (const { identity } of problems) verdicts.exercised("critical alerts due", identity);
        for (const problem of overdue) verdicts.violated(`${problem.name} is not open in ${name}.`);
      }
    },
    onEffect: (effect) => {
      if (effect.type !== "notification") return;
      checkComponents(world, effect.payload, verdicts);
      checkLastFaults(world, effect.payload, verdicts);
    },
  };
};

function checkComponents({ hosts }: World, payload: WebhookPayload, verdicts: Verdicts): void {
  const { alerts, title, lines, command } = payload.data;
  if (new Set(alerts.map(({ node }) => node)).size > 1)
    verdicts.exercised("notifications about several nodes", payload);
  const statements = [
    title,
    ...lines.flatMap((line) => (line.includes("By reason: ") ? line.split(/By reason: |; /) : line)),
    ...(command?.split(/\n|;|&&/) ?? []),
    ...alerts.map(({ node, summary }) => `${node} ${summary}`),
  ];
  for (const statement of statements)
    for (const [component] of statement.matchAll(componentNames))
      for (const host of hosts.filter((each) => mentions(statement, each)))
        if (!host.faults.some((fault) => fault.component === component))
          verdicts.violated(`${host.id} has no fault on ${component}: "${statement}"`);
}

/** The first notification of one node's outage names a critical fault that the servers had received. */
function checkLastFaults({ hosts, servers }: World, { data }: WebhookPayload, verdicts: Verdicts): void {
  const [alert, other] = data.alerts;
  if (data.reason !== "new" || alert?.kind !== "node_down" || other !== undefined) return;
  const host = hosts.find(({ id, removedAt }) => id === alert.node && removedAt === 0);
  const since = host?.absence?.since ?? 0;
  const isKnown = ({ type, reportedAt, since: began }: Fault): boolean =>
    !type.escalates && reportedAt > servers.leaderSince && began < since - 1;
  if (!host?.activeFaults.some(isKnown)) return;
  verdicts.exercised("outages after a critical fault", alert.id);
  if (!data.lines.some((line) => line.includes("Last critical faults")))
    verdicts.violated(`"${data.title}" omits the node's last critical faults.`);
}
