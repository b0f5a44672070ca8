import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { testMessage } from "./message.ts";
import { Notifier } from "./notifier.ts";
import { startMailServer } from "./receivers/email/mail-server.test.kit.ts";
import { completeReceiver } from "./settings.ts";

/** It answers with the status that its path names. */
const service = createServer((request, response) => response.writeHead(Number(request.url?.slice(1))).end());
let host = "";
beforeAll(async () => {
  await new Promise<void>((resolve) => service.listen(0, "127.0.0.1", resolve));
  host = `127.0.0.1:${(service.address() as AddressInfo).port}`;
});
afterAll(() => service.close());

async function adviceOn(type: string, target: string): Promise<string | undefined> {
  const notifier = new Notifier(() => 0);
  notifier.setReceivers([completeReceiver({ type, target })]);
  return (await notifier.test(type, testMessage({ cluster: "c", pageUrl: null, wallSeconds: 1 }, "s"), "s"))
    ?.advice;
}

it.each([
  ["http://HOST/404", "URL or key is invalid"],
  ["http://HOST/403", "URL or key is invalid"],
  ["http://HOST/301", "has moved"],
  ["http://HOST/429", "busy or down"],
  ["http://HOST/503", "busy or down"],
  ["https://HOST/200", "uses TLS"],
  ["http://127.0.0.1:1/", "must be able to reach it"],
])("says what to do when the test of %s fails", async (target, advice) => {
  expect(await adviceOn("slack", target.replace("HOST", host))).toContain(advice);
});

it.each([
  ["smtp", "530 authentication required", "username and password"],
  ["smtp", "553 sender not allowed", "Check the addresses"],
  ["smtp", "451 try later", "is busy"],
  ["smtps", "", "uses TLS"],
])("says what to do when a mail server is asked by %s and says '%s'", async (scheme, said, advice) => {
  const mail = await startMailServer((command) => (command.startsWith("MAIL FROM") ? said : undefined));
  const found = await adviceOn(
    "email",
    `${scheme}://127.0.0.1:${mail.port}?from=a@example.org&to=b@example.org`,
  );
  mail.close();
  expect(found).toContain(advice);
});

it("has no advice for a test that is taken", async () => {
  expect(await adviceOn("slack", `http://${host}/200`)).toBeUndefined();
});

it("points to the host and port of an unreachable SMTP server", async () => {
  const target = "smtp://127.0.0.1:1?from=a@example.org&to=b@example.org";
  expect(await adviceOn("email", target)).toContain("Check the SMTP host and port");
});
