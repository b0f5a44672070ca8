import { HealthThresholds } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { createGate, type Gate, type GateInput, gateText } from "./gate.ts";

const start = 1_800_000_000;
const good = { rawScore: 90, triggers: [] };
const bad = { rawScore: 90, triggers: ["nodes_offline:50%"] };

/** A gate that is paused by this since some time before `start`. */
function pausedGate(input: GateInput = bad): Gate {
  const gate = createGate();
  gate.evaluate(input, start - 30);
  gate.evaluate(input, start);
  return gate;
}

describe("the pipeline's gate", () => {
  it("runs at first, and pauses once a trigger has held for 30 s, whatever its value", () => {
    const gate = createGate();
    const running = { state: "running", reasons: [], quietSeconds: null };
    expect(gate.evaluate(good, start)).toEqual(running);
    expect(gate.evaluate(bad, start + 1)).toEqual(running);
    const more = { rawScore: 70, triggers: ["nodes_offline:75%", "error_burst_detected"] };
    expect(gate.evaluate(more, start + 30)).toEqual(running);
    const paused = { state: "paused", reasons: ["nodes_offline:75%"], quietSeconds: null };
    expect(gate.evaluate(more, start + 31)).toEqual(paused);
    expect(gate.decision()).toEqual(paused);
  });

  it("does not pause for triggers that come and go, or take turns", () => {
    const gate = createGate();
    for (let second = 0; second < 300; second += 1)
      gate.evaluate(second % 29 === 0 ? good : bad, start + second);
    for (let second = 300; second < 600; second += 1) {
      const stage = Math.floor(second / 20) % 2 === 0 ? "training" : "promotion";
      gate.evaluate({ rawScore: 90, triggers: [`critical_circuit_open:${stage}`] }, start + second);
    }
    expect(gate.decision().state).toBe("running");
  });

  it("resumes once no trigger has held for 120 s, and not a second before", () => {
    const gate = pausedGate();
    gate.evaluate(good, start + 10);
    expect(gate.evaluate(good, start + 129)).toEqual({
      state: "paused",
      reasons: ["nodes_offline:50%"],
      quietSeconds: 119,
    });
    expect(gate.evaluate(good, start + 130).state).toBe("running");
  });

  it("starts the wait over when a trigger comes back", () => {
    const gate = pausedGate();
    gate.evaluate(good, start + 10);
    gate.evaluate(bad, start + 100);
    expect(gate.evaluate(good, start + 131).state).toBe("paused");
    expect(gate.evaluate(good, start + 251).state).toBe("running");
  });

  it("stays paused while the raw score is below 60 or unknown, however long it is quiet", () => {
    const gate = pausedGate({ rawScore: 10, triggers: ["health_score_critical:10"] });
    gate.evaluate({ rawScore: 59, triggers: [] }, start + 1);
    expect(gate.evaluate({ rawScore: 59, triggers: [] }, start + 1000).state).toBe("paused");
    expect(gate.evaluate({ rawScore: null, triggers: [] }, start + 1001).state).toBe("paused");
    expect(gate.evaluate({ rawScore: 60, triggers: [] }, start + 1002).state).toBe("running");
  });

  it("does not lengthen the pause when the clock is set back", () => {
    const gate = pausedGate();
    gate.evaluate(good, start + 1);
    gate.evaluate(good, start - 9000);
    expect(gate.evaluate(good, start - 8880).state).toBe("running");
  });

  it("goes on from the decision of the leader before", () => {
    const before = pausedGate();
    before.evaluate(good, start + 10);
    const gate = createGate();
    gate.restore(before.evaluate(good, start + 60), start + 60);
    expect(gate.decision()).toMatchObject({ state: "paused", quietSeconds: 50 });
    expect(gate.evaluate(good, start + 129).state).toBe("paused");
    expect(gate.evaluate(good, start + 130).state).toBe("running");
  });
});

describe("the gate in words", () => {
  const paused = (reason: string, quietSeconds: number | null = null) =>
    gateText({ state: "paused", reasons: [reason], quietSeconds });

  it("is empty while training runs", () => {
    expect(gateText({ state: "running", reasons: [], quietSeconds: null })).toBe("");
  });

  it.each([
    ["nodes_offline:67%", "67% of nodes are unhealthy or offline (threshold 50%)"],
    ["health_score_critical:35", "the health score is 35 (threshold 40)"],
    ["critical_circuit_open:training", "training failed 5 times in a row"],
    ["error_burst_detected", "10 or more nodes reported critical faults within 5 min"],
    ["of_a_newer_version:7", "of_a_newer_version:7"],
  ])("says %s as: %s", (reason, text) => {
    expect(paused(reason)).toBe(`Training is paused: ${text}.`);
  });

  it("names the limits as they are set", () => {
    const thresholds = { ...HealthThresholds, ERROR_BURST: 3, ERROR_WINDOW_SECONDS: 60 };
    const decision = { state: "paused", reasons: ["error_burst_detected"], quietSeconds: null } as const;
    expect(gateText(decision, thresholds)).toContain("3 or more nodes reported critical faults within 60 s");
  });

  it("says when it can resume", () => {
    const cause = "Cause (cleared): training failed 5 times in a row.";
    expect(paused("critical_circuit_open:training", 28)).toBe(
      `Training is paused. Jobs can resume in 92 s. ${cause}`,
    );
    expect(paused("critical_circuit_open:training", 119.5)).toContain("resume in 1 s.");
    expect(paused("critical_circuit_open:training", 120)).toBe(
      `Training is paused. Jobs can resume when the score reaches 60. ${cause}`,
    );
  });
});
