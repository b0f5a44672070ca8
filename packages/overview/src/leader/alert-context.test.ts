import type { Alert } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { withContext } from "./alert-context.ts";

const alert = { id: "a", state: "firing", ageSeconds: 100, goneSeconds: null } as Alert;
const handled: Alert = { ...alert, automation: { isHandling: true, text: "Repairing." }, firedAtAge: 10 };

it.each([
  [false, true],
  [true, false],
])("with isSettled %s, a node that seems unreachable leaves isHandling %s", (isSettled, isHandling) => {
  const automationOf = (): Alert["automation"] => ({ isHandling: false, text: "Unreachable." });
  const [next] = withContext([alert], [handled], { isSettled, automationOf, recurrenceOf: () => undefined });
  expect(next).toMatchObject({ automation: { isHandling }, firedAtAge: 10 });
});
