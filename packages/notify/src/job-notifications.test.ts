import type { Alert } from "@ringrift/protocol";
import { expect, it } from "vitest";
import type { Message } from "./message.ts";
import { toneOf } from "./message-look.ts";
import { alert } from "./notification.test.kit.ts";
import { Leader } from "./plan/leader.test.kit.ts";

const ofJob = (job: number, fields: Partial<Alert> = {}): Alert =>
  alert(null, {
    id: `job000000${job}`,
    kind: "job_stuck",
    subject: `job:slurm:${job}`,
    summary: `job ${job} is stuck`,
    user: "alice",
    ...fields,
  });

it.each([
  [["recovered"], /^RESOLVED .*, resumed after/, "good"],
  [["failed"], /^FAILED .*, failed after/, "plain"],
  [["restarted"], /^RESTARTED .*, restarted after/, "plain"],
  [["removed"], /^CLOSED /, "plain"],
  [[undefined], /^CLOSED /, "plain"],
  [["recovered", "failed"], /^CLOSED .*, 1 failed after/, "plain"],
] as const)("closes hangs that are %j with the matching title and color", (resolutions, title, tone) => {
  const leader = new Leader();
  leader.sharesCause = true;
  leader.fire(...resolutions.map((resolution, job) => ofJob(job, { resolution })));
  leader.run(10);
  leader.resolve();
  leader.run(125);
  const closing = leader.sent[1] as Message;
  expect([closing.title, toneOf(closing)]).toEqual([expect.stringMatching(title), tone]);
  for (const { source, alerts, lines } of leader.sent)
    expect([source.user, alerts?.[0]?.user, lines.at(-1)]).toEqual(["alice", "alice", "User: alice."]);
});

it.each([
  [false, "warning", 1],
  [true, "warning", 0],
  [true, "critical", 1],
] as const)("notifies one user's crash loops together (pager: %s, %s)", (pages, severity, count) => {
  const leader = new Leader();
  leader.rules = { ...leader.rules, pages };
  leader.fire(...[1, 2, 3].map((job) => ofJob(job, { kind: "job_crash_loop", severity })));
  leader.run(10);
  expect(leader.sent).toHaveLength(count);
});
