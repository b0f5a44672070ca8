import { changeLeaders } from "@ringrift/e2e/alert-changes";
import { type Figure, median } from "../figure.ts";

const openAlerts = 500;
const acknowledgedAlerts = 300;
const leaderChanges = 20;

/** What becomes of open alerts while one leader follows the other. */
export async function run(): Promise<Figure[]> {
  const alerts = await changeLeaders({
    alerts: openAlerts,
    acknowledged: acknowledgedAlerts,
    changes: leaderChanges,
  });
  for (const text of [...alerts.changed, ...alerts.toldAgain].slice(0, 10)) console.error(`  ${text}`);
  const compared = `of ${openAlerts}, ${leaderChanges} leader changes, ${alerts.answers} responses`;
  return [
    { name: "alerts_changed", unit: "alerts", value: alerts.changed.length, note: compared },
    { name: "alerts_told_again", unit: "events", value: alerts.toldAgain.length, note: compared },
    { name: "alerts_answer_500_ms", unit: "ms", value: median(alerts.alertsMs), runs: alerts.alertsMs },
    {
      name: "status_answer_500_alerts_ms",
      unit: "ms",
      value: median(alerts.statusMs),
      runs: alerts.statusMs,
    },
  ];
}
