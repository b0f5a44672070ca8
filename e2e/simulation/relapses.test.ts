import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";

const fail = (after: number): Step => ({
  after,
  action: "fault",
  fault: "portDown",
  node: 0,
  count: 1,
  component: 0,
});
const recover: Step = { after: 120, action: "recover", index: 0 };
const acknowledge: Step = { after: 60, action: "acknowledge", index: 0 };
const crashLeader: Step = { after: 60, action: "crashLeader", how: "killed", seconds: 20 };

test.each<[string, Step[], number]>([
  ["after 6 minutes", [fail(300)], 1],
  ["after 6 minutes and a leader crash", [crashLeader, fail(240)], 1],
  ["after 2 minutes", [fail(60)], 0],
])(
  "an acknowledged, recovering fault that returns %s pages only if it seemed fixed",
  async (_, steps, count) => {
    const { violation, timeline } = await runScenario({
      setup: {
        nodes: 4,
        servers: 3,
        names: "exact",
        replicationLagSeconds: 0.01,
        hasRebootCommand: false,
        recovery: {},
      },
      steps: [fail(0), recover, fail(60), recover, acknowledge, ...steps],
      tailSeconds: 300,
    });
    const text = timeline.join("\n");
    expect(violation, text).toBeNull();
    const later = text.slice(text.indexOf("> acknowledge"));
    expect(later.match(/webhook \((?:new|again|grown)\)/g) ?? [], text).toHaveLength(count);
  },
);
