import { setTimeout as sleep } from "node:timers/promises";
import type { OwnerEvent } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { startMailServer } from "../receivers/email/mail-server.test.kit.ts";
import { ownerEmail } from "../receivers/email/owner-email.ts";
import { completeReceiver } from "../settings.ts";
import { OwnerSender } from "./owner-sender.ts";
import { stepOwners } from "./step-owners.ts";

const event: OwnerEvent = {
  type: "hang",
  job: "5",
  name: "",
  at: 0,
  summary: "job 5 is stuck",
  cause: "",
  details: [],
  advice: [],
};
const target = (to: string, port = 25): string =>
  `smtp://127.0.0.1:${port}?from=ringrift@example.org&to=${to}`;

it("delivers to each valid user, and discards the others' notifications after an hour", async () => {
  const smtp = await startMailServer((command) =>
    command.includes("<gone@") ? "550 no such user" : undefined,
  );
  onTestFinished(smtp.close);
  const invalid = [
    "1001",
    "a@evil.example,b",
    "a@evil.example",
    "a%evil.example",
    "a\r\nBcc: b",
    "$&",
    "gone",
  ];
  const problems = [...invalid, "alice", "bob@EXAMPLE.org"].map((user) => ({
    user,
    subject: "job:slurm:5",
    event,
  }));
  const facts = { problems, failures: [], resolutionOf: () => null };
  let state = stepOwners(stepOwners(undefined, facts, 0), facts, 20);
  let now = 20;
  const warnings: string[] = [];
  const sender = new OwnerSender(
    ownerEmail,
    ownerEmail.open(target("{user}@example.org", smtp.port)),
    () => now * 1000,
  );
  const setState = (next: typeof state): void => {
    state = next;
  };
  async function sendAll(): Promise<string[]> {
    for (const _ of problems) {
      now += 2;
      const context = { cluster: "prod", pageUrl: null, wallSeconds: now };
      sender.run(
        {
          state: () => state,
          setState,
          warn: (text) => warnings.push(text),
          isShared: async () => true,
          context,
        },
        null,
      );
      while (sender.schedule.isSending) await sleep(2);
    }
    return state.queues.flatMap(({ user, outgoing }) => (outgoing ? user : []));
  }

  expect(await sendAll()).toEqual(invalid);
  expect(smtp.commands.filter((command) => command.startsWith("RCPT"))).toEqual(
    ["gone", "alice", "bob"].map((user) => `RCPT TO:<${user}@example.org>`),
  );
  expect([sender.schedule.state.works, warnings]).toEqual([false, []]);
  now += 3600;
  expect(await sendAll()).toEqual([]);
  expect([smtp.mails.length, warnings.length]).toEqual([2, invalid.length]);
});

it.each(["ops@example.org", "a@{user}.org", "{user}@example.org,ops@example.org", "{name}@example.org"])(
  "rejects the template %s",
  (to) => {
    expect(() => completeReceiver({ type: "owner-email", target: target(to) })).toThrow(
      "{user} before the @",
    );
  },
);
