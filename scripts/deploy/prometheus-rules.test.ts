import { readingCatalog } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { faultExpressions } from "./fault-expressions.ts";
import { faultRules } from "./prometheus-rules.ts";

it("A rule asks only for metrics that agents or servers have", () => {
  const readings = Object.values(readingCatalog).flatMap((list) =>
    list.map(({ name }) => `ringrift_${name}`),
  );
  const known = new Set([
    ...readings,
    "ringrift_daemon_state",
    "ringrift_node_up",
    "ringrift_node_report_age_seconds",
    "ringrift_job_loss",
    "ringrift_job_slow",
    "ringrift_job_stuck",
    "ringrift_job_unallocated",
  ]);
  const asked = faultExpressions.flatMap(({ expr }) => expr.match(/ringrift_\w+/g) ?? []);
  expect(asked.filter((name) => !known.has(name))).toEqual([]);
});

it("A rule names its part, says what to do and links to the runbook", () => {
  expect(faultRules().text).toContain(`
      - alert: DiskFilling
        expr: "max without (job, instance) (ringrift_filesystem_full_in_seconds) < 4 * 3600"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Disk filling up: {{ $labels.mount }} on {{ $labels.node }}"
          description: "A file system is projected to fill up within 4 hours, based on its growth over the last hour. Recommended action: Identify the writing process (du, lsof +D) and free up space."
          runbook_url: http://ringrift:8790/runbooks/disk_filling
`);
});
