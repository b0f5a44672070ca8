import { expect, it } from "vitest";
import { shortageOf, shortageSaid } from "./shortage.ts";

const failure = (code: string, syscall = "connect"): Error =>
  Object.assign(new Error(code), { code, syscall });

it.each([
  ["an error of its own", failure("EAGAIN", "spawn"), "EAGAIN"],
  ["the cause of another", new TypeError("fetch failed", { cause: failure("EMFILE") }), "EMFILE"],
  ["one of several addresses", new AggregateError([failure("ECONNREFUSED"), failure("ENFILE")]), "ENFILE"],
  ["a name that is not looked up", failure("EAI_AGAIN", "getaddrinfo"), "ENOTFOUND"],
  ["a refusal", failure("ECONNREFUSED"), null],
  ["no error", "EMFILE", null],
])("what was lacking is read from %s", (_, error, shortage) => {
  expect(shortageOf(error)).toBe(shortage);
});

it.each([
  ["sh: 1: Cannot fork", "EAGAIN"],
  ["bash: fork: retry: Resource temporarily unavailable", "EAGAIN"],
  ["bash: fork: Cannot allocate memory", "ENOMEM"],
  ["the fork is broken", null],
])("a shell that says %j could not start a program", (text, shortage) => {
  expect(shortageSaid(text)).toBe(shortage);
});
