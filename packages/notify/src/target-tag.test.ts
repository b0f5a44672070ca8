import { expect, it } from "vitest";
import { completeReceiver, receiverForms } from "./settings.ts";
import { targetTag } from "./target-tag.ts";

const mail = "smtp://user:old@mail.example.org:587?to=a+gpu@example.org&to=b@example.org&from=r@example.org";

it.each([
  [true, mail, mail.replace(":old", ":new")],
  [true, "https://user:old@example.org/a", "https://user:new@example.org/a"],
  [false, mail, mail.replace("b@", "c@")],
  [false, "https://example.org/a", "https://example.org/b"],
  [false, "https://a@events.eu.pagerduty.com", "https://b@events.eu.pagerduty.com"],
  [false, "a".repeat(32), "b".repeat(32)],
])("the tags are equal (%s) for %s and %s", (isEqual, a, b) => {
  expect(targetTag({ type: "any", target: a }) === targetTag({ type: "any", target: b })).toBe(isEqual);
});

it("saving an unchanged email form keeps the tag", () => {
  const before = completeReceiver({ type: "email", target: mail });
  const target = receiverForms.targetOf("email", receiverForms.valuesOf(before), before);
  expect(targetTag({ ...before, target })).toBe(targetTag(before));
});
