import { expect, test } from "vitest";
import { runScenario } from "./run-scenario.ts";
import type { Step } from "./scenario.ts";

const target = { node: 0, count: 1, component: 0, reason: "new fans" };
const step = (after: Step["after"], action: string): Step => ({ after, action, ...target });
const stages = ["drain", "order", "approval", "reboot", "boot", "validation", "undrain"] as const;
/** `slowUpdates` changes nothing the second time, so it only waits for an effect. */
const waitFor = (stage: Step["after"]): Step[] => (stage === "undrain" ? [step("boot", "slowUpdates")] : []);

const cases = stages.flatMap((stage, index) =>
  ["drain", "cancelRepair", "scontrol"].map(
    (command, offset) => [command, stage, (index + offset) % 2 === 0 ? 3 : 1] as const,
  ),
);

test.each(cases)("%s at the %s of a repair wins, with %d servers", async (command, stage, servers) => {
  const { violation, timeline, exercised } = await runScenario({
    setup: {
      nodes: 4,
      servers,
      names: "exact",
      replicationLagSeconds: 0.1,
      hasRebootCommand: servers === 1,
      recovery: { gpu_lost: "repair" },
    },
    steps: [step(0, "slowUpdates"), step(0, "loseGpu"), ...waitFor(stage), step(stage, command)],
    tailSeconds: 350,
  });
  expect(violation, timeline.join("\n")).toBeNull();
  // While the leader's update is on its way, there is no repair to cancel, and Slurm would let it overwrite `scontrol`.
  const mayBeLost = command !== "drain" && (stage === "drain" || stage === "undrain");
  const wasHeld = [...exercised.keys()].some((situation) => situation.includes("operator's"));
  expect(wasHeld || mayBeLost, timeline.join("\n")).toBe(true);
});
