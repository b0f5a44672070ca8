import { ServiceStates } from "@ringrift/alerts/internal";
import type { Alert } from "@ringrift/protocol";
import type { NodeStep } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { withContext } from "./alert-context.ts";

const alert = { id: "a", node: "n", kind: "gpu_lost", state: "firing", goneSeconds: null } as Alert;
const refused: Alert = { ...alert, automation: { isHandling: false, text: "Paused." }, firedAtAge: 10 };
const step = (resolves: string[]): NodeStep[] => [
  { node: "n", action: "drain", reason: "Drains.", resolves },
];

it.each<[string, Alert[], NodeStep[], boolean, string]>([
  ["that a step resolves", [refused], step(["a"]), true, "Drains."],
  ["that no step resolves", [alert], step([]), false, "Drains."],
  ["beside the one that a step resolves", [alert], step(["b"]), false, "No automatic repair follows"],
  ["that no decision has seen", [], step([]), true, "has not decided"],
  ["without a step", [refused], [], false, "Paused."],
])("an alert %s", (_, before, steps, isHandling, text) => {
  const [next] = withContext([alert], before, {
    isSettled: true,
    service: new ServiceStates({ drains: [], steps }),
    restarts: {},
    policyOf: () => "repair",
    recurrenceOf: () => undefined,
  });
  expect(next?.automation).toMatchObject({ isHandling, text: expect.stringContaining(text) });
});
