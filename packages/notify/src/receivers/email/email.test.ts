import { Socket } from "node:net";
import { afterEach, expect, it, vi } from "vitest";
import { testMessage } from "../../message.ts";
import { context } from "../../notification.test.kit.ts";
import { email } from "./email.ts";
import { type MailServer, startMailServer } from "./mail-server.test.kit.ts";
import { ownerEmail } from "./owner-email.ts";

const servers: MailServer[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function mailServer(...given: Parameters<typeof startMailServer>): Promise<MailServer> {
  const server = await startMailServer(...given);
  servers.push(server);
  return server;
}

function send({ port }: MailServer, query: string, signal = AbortSignal.timeout(30_000)): Promise<string> {
  return email.open(`smtp://127.0.0.1:${port}?${query}`).tell(testMessage(context, "coord-1"), signal);
}

it("a mail goes to the address as it was typed, with its plus", async () => {
  const server = await mailServer();
  await send(server, "from=ringrift+lab@example.org&to=ops+gpu@example.org,night@example.org");
  expect(server.commands.filter((command) => /^(?:MAIL|RCPT)/.test(command))).toEqual([
    "MAIL FROM:<ringrift+lab@example.org>",
    "RCPT TO:<ops+gpu@example.org>",
    "RCPT TO:<night@example.org>",
  ]);
});

it.each([
  "ops@example.org",
  '"ops@example.org"',
  "ops@example.org>",
  "ops@example.org(night",
  "ops@example.org(night)",
  "GPU team ops@example.org",
  "RingRift @ lab <ops@example.org>",
  "old@example.org <ops@example.org>",
  '"Doe, ann@lab" <ops@example.org>',
])("the address %s is usable as sender and recipient", async (address) => {
  const server = await mailServer();
  await send(server, `from=${address}&to=night@example.org, ${address}`);
  expect(server.commands.filter((command) => /^(?:MAIL|RCPT)/.test(command))).toEqual([
    "MAIL FROM:<ops@example.org>",
    "RCPT TO:<night@example.org>",
    "RCPT TO:<ops@example.org>",
  ]);
});

const query = "from=ringrift@example.org&to=ops@example.org";

it("a mail server has 10 minutes for each answer", async () => {
  const limits = vi.spyOn(Socket.prototype, "setTimeout");
  await send(await mailServer(), query);
  expect(limits.mock.calls.map(([milliseconds]) => milliseconds)).toContain(600_000);
  expect(email.answerMs).toBeGreaterThan(600_000);
});

it.each([
  ["MAIL_TEXT", null, "UNANSWERED"],
  ["MAIL_TEXT", "554 looks like spam", "MESSAGE_REFUSED"],
  ["MAIL_TEXT", "451 try again later", "REFUSED"],
  ["DATA", null, "NOT_REACHED"],
  ["DATA", "503 no", "REFUSED"],
  ["RCPT TO:<ops@example.org>", null, "NOT_REACHED"],
  ["RCPT TO:<ops@example.org>", "550 nobody here", "REFUSED"],
])("a mail server that answers %s with %s: %s", async (command, said, code) => {
  const server = await mailServer((given) => (given === command ? said : undefined));
  await expect(send(server, query)).rejects.toMatchObject({ code });
});

it("a mail that is given up after it was sent may arrive", async () => {
  const giveUp = new AbortController();
  const server = await mailServer((command) => {
    if (command !== "MAIL_TEXT") return undefined;
    giveUp.abort();
    return "";
  });
  await expect(send(server, query, giveUp.signal)).rejects.toMatchObject({ code: "UNANSWERED" });
});

const withoutTls: Readonly<Record<string, string>> = {
  EHLO: "250-mail\r\n250 AUTH PLAIN LOGIN",
  STARTTLS: "502 not implemented",
};

it.each([
  ["does not offer STARTTLS", email, {}, ""],
  ["does not offer STARTTLS to an owner receiver", ownerEmail, {}, ""],
  ["does not know EHLO", email, { EHLO: "500 unknown" }, ""],
  ["fails to start TLS", email, { STARTTLS: "454 unavailable" }, "&opportunisticTLS=true"],
  ["is configured without TLS", email, {}, "&ignoreTLS=true&requireTLS=false"],
])("sends no password to a server that %s", async (_, type, replies, options) => {
  const all: typeof withoutTls = { ...withoutTls, ...replies };
  const server = await mailServer((command) => all[command.split(" ")[0] ?? ""]);
  const receiver = type.open(`smtp://user:secret@127.0.0.1:${server.port}?${query}${options}`);
  await expect(
    receiver.tell(testMessage(context, "coord-1"), AbortSignal.timeout(30_000)),
  ).rejects.toMatchObject({
    nextStep: expect.stringContaining("never sent without TLS"),
  });
  expect(server.commands.filter((command) => !/^(?:EHLO|STARTTLS|QUIT)/.test(command))).toEqual([]);
});
