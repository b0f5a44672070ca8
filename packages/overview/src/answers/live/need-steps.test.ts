import { faultCatalog, type NodeHealth } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type StepFacts, stepsOf } from "./need-steps.ts";

const node = { id: "gpu-1", jobs: [{ kind: "slurm", id: "7", name: "" }] } as unknown as NodeHealth;
const drain = "kubectl cordon gpu-1";

function steps(action: string, facts: Partial<StepFacts> = {}): readonly unknown[] {
  return stepsOf({ action }, { command: null, node, canDrain: true, ...facts }).map(({ text, command }) =>
    command === null ? text : [text, command],
  );
}

it("gives draining and rebooting a step and a command each, and says what a reboot ends", () => {
  expect(steps(faultCatalog.gpu_lost.action, { command: drain })).toEqual([
    ["Drain the node.", drain],
    [
      "Save a support bundle before any reset or reboot.",
      "ssh gpu-1 sudo ringrift bundle -o - > gpu-1.tar.gz",
    ],
    ["Reboot gpu-1. This also terminates job 7.", "ssh gpu-1 sudo systemctl reboot"],
    "If the GPU is still missing, have it inspected.",
    "If it was removed intentionally, run `ringrift accept gpu-1`.",
  ]);
});

it("leaves out draining where it has no meaning, and gives no reboot of several nodes or an odd name to copy", () => {
  const action = "Drain the node and reboot it; if it happens again, call.";
  expect(steps(action, { canDrain: false, node: undefined })).toEqual([
    "Reboot it.",
    "If it happens again, call.",
  ]);
  expect(steps(action, { node: { ...node, id: "-a;b", jobs: [] } })[2]).toBe("Reboot -a;b.");
});

it("shows a command once, and cuts none into two steps", () => {
  const command = "echo 'One. Two'";
  expect(steps(`Look there: \`${command}\``, { command })).toEqual([["Look there:", command]]);
});

it("loses no word of any action", () => {
  const words = (text: string): string[] =>
    text
      .toLowerCase()
      .match(/\w+/g)
      ?.filter((word) => !/^(then|and)$/.test(word)) ?? [];
  for (const { action } of Object.values(faultCatalog))
    expect(words(steps(action, { node: undefined }).join(" "))).toEqual(words(action));
});

const repair = { text: "Repair.", command: "ringrift repair gpu-1" };

it("replaces the drain and the reboot or reset with a repair", () => {
  expect(steps(faultCatalog.gpu_odd.action, { repair })).toEqual([
    ["Repair.", repair.command],
    "If the fault recurs, have the GPU inspected.",
  ]);
});

it("surrounds a fix that no repair performs with a bundle and a validation", () => {
  const command = "ringrift drain gpu-1 --reason x";
  expect(
    steps("Drain the node and power-cycle it.", { command, repair, canValidate: true, isKubernetes: true }),
  ).toEqual([
    ["Drain the node.", command],
    expect.stringContaining("ringrift manual bundle"),
    "Power-cycle it.",
    [expect.any(String), "ringrift validate gpu-1 && ringrift undrain gpu-1"],
  ]);
});
