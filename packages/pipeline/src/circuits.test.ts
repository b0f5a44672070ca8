import { HealthThresholds } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { Circuits } from "./circuits.ts";
import { stageMemorySchema } from "./stage-memory.ts";
import { createStages } from "./stages.ts";

const start = 1_800_000_000;

describe("the circuit breakers of a node", () => {
  it("stay open over a restart, and go on counting, until a success", () => {
    const stages = createStages();
    const restarted = () =>
      new Circuits(HealthThresholds, "gpu-1", stageMemorySchema.shape.stages.parse(stages.memory()));
    for (let count = 0; count < 4; count += 1) stages.record("training", { success: false }, start);
    stages.record("training", { step: 5 }, start);
    expect(restarted().record("training", false, true, start)).toMatchObject([{ name: "CIRCUIT_OPENED" }]);
    stages.record("training", { success: false }, start + 10);
    expect(restarted().statuses(start + 69)).toMatchObject([{ state: "open" }]);
    expect(restarted().tick(start + 69)).toEqual([]);
    stages.record("training", { success: true }, start + 80);
    expect(restarted().statuses(start + 80)).toEqual([]);
  });

  it("open after five failures in a row, and close on a success after a minute, each with one event", () => {
    const circuits = new Circuits(HealthThresholds, "gpu-1");
    const fail = () => circuits.record("training", false, true, start).map(({ name }) => name);
    expect([fail(), fail(), fail(), fail(), fail(), fail()]).toEqual([
      [],
      [],
      [],
      [],
      ["CIRCUIT_OPENED"],
      [],
    ]);
    expect(circuits.statuses(start)).toEqual([{ name: "training", state: "open", critical: true }]);
    expect(circuits.tick(start + 60)).toEqual([]);
    expect(circuits.statuses(start + 60)).toMatchObject([{ state: "half_open" }]);
    expect(circuits.record("training", true, true, start + 61)).toMatchObject([
      { name: "CIRCUIT_CLOSED", data: { nodeId: "gpu-1", circuit: "training", critical: true } },
    ]);
  });

  it("say what opened or closed them, and whether training needs the stage now", () => {
    const circuits = new Circuits(HealthThresholds, "gpu-1");
    for (let call = 0; call < 4; call += 1) circuits.record("eval", false, false, start);
    expect(circuits.record("eval", false, true, start)).toMatchObject([
      { data: { reason: "consecutive failures", critical: true } },
    ]);
    expect(circuits.record("eval", true, true, start + 60)).toMatchObject([
      { data: { reason: "a success" } },
    ]);
  });

  it("are at most 100", () => {
    const circuits = new Circuits(HealthThresholds, "gpu-1");
    for (let index = 0; index < 101; index += 1) circuits.record(`stage-${index}`, true, false, start);
    expect(circuits.statuses(start)).toHaveLength(100);
  });
});
