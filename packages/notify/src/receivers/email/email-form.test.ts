import { expect, it } from "vitest";
import { emailForm } from "./email-form.ts";
import { readEmailTarget } from "./email-target.ts";

const entered = {
  server: "mail.example.org:587",
  user: "gpu@example.org",
  from: "GPU Lab <gpu@example.org>",
  to: "ops+gpu@example.org, r&d@example.org",
};
const password = "p@ss: 100%/?#";
const before = emailForm.join({ ...entered, password }, "");
const passwordOf = (target: string): string => decodeURIComponent(readEmailTarget(target).server.password);

it("keeps every sign of what people enter, and gives it back without the password", () => {
  expect(passwordOf(before)).toBe(password);
  expect(emailForm.split(before)).toEqual(entered);
});

it.each([
  ["mail.example.org", "smtp:"],
  ["mail.example.org:465", "smtps:"],
  ["smtps://mail.example.org:2465", "smtps:"],
  ["smtp://mail.example.org:465", "smtp:"],
  ["[fd00::1]:25", "smtp:"],
])("takes the mail server %s, and shows it so again", (server, protocol) => {
  const target = emailForm.join({ ...entered, server }, "");
  expect([new URL(target).protocol, emailForm.split(target).server]).toEqual([protocol, server]);
});

it("keeps a password that is left empty, but only for the same mail server and user", () => {
  const kept = (changes: object): string => passwordOf(emailForm.join({ ...entered, ...changes }, before));
  expect(kept({ to: "night@example.org" })).toBe(password);
  expect(kept({ password: "new" })).toBe("new");
  expect([kept({ server: "other.example.org:587" }), kept({ user: "other" })]).toEqual(["", ""]);
});

it("keeps the options that a command has put into the target", () => {
  const target = emailForm.join(entered, `${before}&requireTLS=true`);
  expect(readEmailTarget(target).server.search).toBe("?requireTLS=true");
});

it.each([
  [{ server: "mail example" }, "Invalid SMTP server address."],
  [{ server: "https://mail.example.org" }, "Invalid SMTP server address."],
  [{ to: "ops" }, "From and To must be email addresses."],
])("says what is wrong with %j in the words of the form", (changes, said) => {
  expect(() => emailForm.join({ ...entered, ...changes }, "")).toThrow(said);
});
