import { expect, it } from "vitest";
import { mistakeInEmailTarget, readEmailTarget } from "./email-target.ts";

it.each([
  ["to=ops+gpu@example.org", "ops+gpu@example.org"],
  ["to=ops%2Bgpu@example.org", "ops+gpu@example.org"],
  ["to=ops+gpu@example.org,night@example.org", "ops+gpu@example.org,night@example.org"],
  ["to=ops@example.org,", "ops@example.org,"],
  ["to=ops@example.org&to=night@example.org", "ops@example.org, night@example.org"],
  ["to=GPU%20team%20<ops+gpu@example.org>", "GPU team <ops+gpu@example.org>"],
  ["to=GPU%20team%20ops@example.org", "GPU team ops@example.org"],
  ['to="Doe,%20Ann"%20<ann@example.org>;%20ops@example.org', '"Doe, Ann" <ann@example.org>; ops@example.org'],
])("%s goes to %s", (query, to) => {
  const target = `smtp://mail.example.org?from=ringrift+lab@example.org&${query}`;
  expect(readEmailTarget(target)).toMatchObject({ to, from: "ringrift+lab@example.org" });
  expect(mistakeInEmailTarget(target)).toBeNull();
});

it("the sender is the one who logs in, unless it is given", () => {
  expect(readEmailTarget("smtp://ops+gpu%40example.org:secret@mail.example.org?to=a@example.org").from).toBe(
    "ops+gpu@example.org",
  );
});

it("options of the mail server stay with it", () => {
  const { server } = readEmailTarget(
    "smtp://mail.example.org?to=a@example.org&name=gpu+lab&from=b@example.org",
  );
  expect(server.href).toBe("smtp://mail.example.org?name=gpu%2Blab");
});

it.each([
  ["from=a@example.org", "has no recipient"],
  ["to=ops@example.org", "has no sender"],
])("%s is refused: the target %s", (query, why) => {
  expect(mistakeInEmailTarget(`smtp://mail.example.org?${query}`)).toContain(why);
});

it.each([
  ["to=ops%20gpu@example.org&from=a@example.org", '"ops gpu@example.org"'],
  ["to=ops@example.org&from=ring%20rift@example.org", '"ring rift@example.org"'],
  ["to=ops@example.org%20night@example.org&from=a@example.org", '"ops@example.org night@example.org"'],
  ["to=Ops%20<ops%20gpu@example.org>&from=a@example.org", '"ops gpu@example.org"'],
  ["to=ops@example.org,night&from=a@example.org", '"night"'],
])("%s is refused, since %s is no address", (query, wrong) => {
  expect(mistakeInEmailTarget(`smtp://mail.example.org?${query}`)).toContain(
    `Invalid email address ${wrong}.`,
  );
});
