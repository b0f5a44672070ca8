import { setTimeout as sleep } from "node:timers/promises";
import type { ReceiverTest } from "@ringrift/protocol";
import type { ReceiverList } from "@ringrift/protocol/internal";
import { afterEach, expect, it } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";

const list: ReceiverList = {
  timestamp: 1_800_000_000,
  schema: "ringrift.receivers/1",
  headline: { tone: "ok", title: "", text: "" },
  receivers: [
    {
      name: "email",
      title: "Email",
      type: "email",
      target: "smtp://mail.example.org/…",
      severity: "warning",
      remindSeconds: null,
      quiet: null,
      timeZone: null,
      besideAlertmanager: false,
      state: "unknown",
      answer: "",
      waiting: 0,
    },
  ],
};

const servers: SmallServer[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.kill();
});

it("A test of a slow receiver sends one message, though other servers could be asked meanwhile", async () => {
  let sent = 0;
  const server = (): SmallServer =>
    new SmallServer(async (request, response) => {
      if (request.method === "GET") return response.end(JSON.stringify(list));
      sent += 1;
      await sleep(2500);
      const test: ReceiverTest = {
        schema: "ringrift.receiver-test/1",
        receiver: "email",
        ok: true,
        answer: "250 taken",
        sender: "a",
        milliseconds: 2500,
      };
      response.end(JSON.stringify(test));
    });
  servers.push(server(), server(), server());
  const urls = await Promise.all(servers.map((each) => each.start()));
  const { code, stdout } = await ringrift(urls, "notify", "test");
  expect(stdout).toContain("Test notification delivered to email in 2500 ms: 250 taken. Sent by a.");
  expect([code, sent]).toEqual([0, 1]);
});
