import * as fc from "fast-check";
import { expect, it } from "vitest";
import { createClusterMonitor } from "./cluster-monitor.ts";

const run = fc.record({
  check: fc.constantFrom("cpu", "gpu", "disks"),
  state: fc.constantFrom("healthy", "degraded", "unknown"),
});
const reports = fc.array(fc.record({ full: fc.boolean(), runs: fc.array(run, { maxLength: 3 }) }));

it("a node's checks and their states follow every report", async () => {
  const property = fc.property(reports, (sent) => {
    const monitor = createClusterMonitor();
    const expected = new Map<string, { readonly state: string }>();
    for (const [seq, { full, runs }] of sent.entries()) {
      const checks = runs.map((each) => ({
        ...each,
        reason: "",
        details: {},
        readings: [],
        observedAt: seq,
        durationSeconds: 0,
      }));
      monitor.applyReport("a", { full, seq, sentAt: seq, version: "1", startedAt: 0, checks }, seq);
      if (full) expected.clear();
      for (const each of checks) expected.set(each.check, each);
      expect(monitor.node("a", seq)).toMatchObject({
        checks: [...expected.values()],
        otherStates: [...expected.values()].flatMap(({ state }) => (state === "healthy" ? [] : state)),
      });
    }
  });
  await fc.assert(property, { seed: 106 });
});
