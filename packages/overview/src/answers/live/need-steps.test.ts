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
  expect(steps(action, { node: { ...node, id: "-a;b", jobs: [] } })[1]).toBe("Reboot -a;b.");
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
