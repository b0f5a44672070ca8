import { type FaultKind, faultCatalog } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { composeMessage } from "./message.ts";
import { plainBody } from "./message-look.ts";
import { began, context, notification } from "./notification.test.kit.ts";
import { messageReasons } from "./plan/due-message.ts";

describe("the words of a message", () => {
  it("begin with severity, place, fault and time", () => {
    expect(composeMessage(notification(), "new", context).title).toBe(
      "CRITICAL gpu-03: GPU 5 fell off the bus (Xid 79), since 02:14 UTC",
    );
    expect(composeMessage(notification(), "over", context).title).toBe(
      "RESOLVED gpu-03: GPU 5 fell off the bus (Xid 79), lasted 48 min",
    );
  });

  it("have a first line that fits on a phone, whatever the names", () => {
    const name = `node-${"x".repeat(120)}.eu-west-1.compute.internal`;
    const long = notification({
      node: name,
      nodes: 12_000,
      summary: "GPU 5 ".repeat(13).trim(),
      since: began - 9e5,
    });
    for (const reason of messageReasons) {
      const { title } = composeMessage(long, reason, context);
      expect(title.length).toBeLessThanOrEqual(100);
      expect(title).toContain("GPU 5");
      expect(title).toContain("internal and 11,999 more");
    }
  });

  it("lead to a runbook also for a user's own check or rule", () => {
    const { links } = composeMessage(notification({ kind: "custom:scratch" }), "new", context);
    expect(links.at(-1)?.url).toBe("https://health.example.org/runbooks/custom%3Ascratch");
  });

  it("name the date of a fault that is older than a day", () => {
    const { title } = composeMessage(notification({ since: began - 2 * 86_400 }), "new", context);
    expect(title).toContain("since 16 Dec, 02:14");
  });

  it("are whole sentences for every fault: nothing undefined, no empty brackets, no JSON", () => {
    const kinds = Object.keys(faultCatalog) as FaultKind[];
    for (const kind of kinds)
      for (const reason of messageReasons)
        for (const node of ["gpu-03", null]) {
          const { action, meaning } = faultCatalog[kind];
          const told = notification({
            kind,
            action,
            summary: meaning.slice(0, 80),
            node,
            evidence: undefined,
          });
          const message = composeMessage(told, reason, {
            ...context,
            pageUrl: null,
            effects: [],
            command: null,
          });
          const text = `${message.title}\n${plainBody(message)}`;
          expect(text).not.toMatch(/undefined|null|(?<!loss is )NaN|\[object|\(\s*\)|\[\s*\]|\{|\.\./);
          for (const line of message.lines) expect(line).toMatch(/^[A-Z0-9].*[.!?]$/);
        }
    expect(kinds.length).toBeGreaterThan(70);
  });
});
