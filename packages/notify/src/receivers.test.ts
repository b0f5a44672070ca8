import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { isOwnerReceiver } from "@ringrift/presentation/internal";
import { afterEach, describe, expect, it } from "vitest";
import { composeMessage, type Message, testMessage } from "./message.ts";
import { alert, began, context, notification } from "./notification.test.kit.ts";
import { startMailServer } from "./receivers/email/mail-server.test.kit.ts";
import { receiverType, receiverTypes } from "./receivers/index.ts";

const operatorTypes = receiverTypes.filter((type) => !isOwnerReceiver(type));

const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

interface Taken {
  readonly path: string;
  readonly type: string;
  readonly body: string;
}

/** A service that takes everything. */
async function listen(): Promise<{ readonly port: number; readonly taken: Taken[] }> {
  const taken: Taken[] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      const { url = "", method, headers } = request;
      taken.push({
        path: `${method} ${url}`,
        type: headers["content-type"] ?? "",
        body: Buffer.concat(chunks).toString("utf8"),
      });
      response.end("ok");
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closing.push(() => server.close());
  return { port: (server.address() as AddressInfo).port, taken };
}

const rack = notification({
  node: "gpu-0001",
  kind: "port_down",
  subject: "port:mlx5_3",
  summary: "InfiniBand port mlx5_3 is down",
  action: "Check cable, transceiver and switch port.",
  evidence: undefined,
  nodes: 2000,
  names: ["gpu-0001", "gpu-0002", "gpu-0003", "gpu-0004", "gpu-0005"],
});
const messages: readonly Message[] = [
  composeMessage(notification(), "new", context),
  composeMessage(rack, "new", { ...context, effects: [], command: null }),
  composeMessage(notification(), "reminder", { ...context, isRepeat: true }),
  composeMessage(notification(), "over", context),
  testMessage(context, "coord-1"),
];

function targetOf(type: string, port: number): string {
  return type === "pagerduty"
    ? `http://0123456789abcdef@127.0.0.1:${port}`
    : `http://127.0.0.1:${port}/secret`;
}

const overHttp = operatorTypes.map(({ type }) => type).filter((type) => type !== "email");

describe("a message, as each receiver gets it", () => {
  it.each(overHttp)("%s", async (type) => {
    const { port, taken } = await listen();
    const receiver = receiverType(type)?.open(targetOf(type, port));
    const signal = AbortSignal.timeout(30_000);
    if (receiver?.keep === undefined) for (const message of messages) await receiver?.tell(message, signal);
    else {
      const open = { ...alert("gpu-03"), id: "k3f9a8b7c6" };
      const ended = alert("gpu-04", {
        state: "resolved",
        goneSeconds: 60,
        severity: "warning",
        evidence: undefined,
      });
      const alerts = [open, ended, alert(null, { kind: "no_leader", subject: "cluster" })];
      const { cluster, pageUrl } = context;
      await receiver.keep({ cluster, pageUrl, alerts, wallSeconds: began + 600 }, signal);
      await receiver.tell(testMessage(context, "coord-1"), signal);
    }
    const text = taken.map(({ path, type: contentType, body }) =>
      [
        `${path}  ${contentType}`.trim(),
        ...(body === "" ? [] : [JSON.stringify(JSON.parse(body), null, 2)]),
      ].join("\n"),
    );
    await expect(`${text.join("\n\n")}\n`).toMatchFileSnapshot(`../testdata/${type}.txt`);
  });

  it("email", async () => {
    const { port, mails, close } = await startMailServer();
    closing.push(close);
    for (const message of messages) {
      const target = `smtp://127.0.0.1:${port}?from=ringrift@example.org&to=ops@example.org,night@example.org`;
      const answer = await receiverType("email")?.open(target).tell(message, AbortSignal.timeout(30_000));
      expect(answer).toBe("250 taken");
    }
    // The date is that of the test.
    const texts = mails.map((mail) => `${mail.replace(/\r/g, "").replace(/^Date: .*\n/m, "")}\n.\n`);
    await expect(texts.join("\n")).toMatchFileSnapshot("../testdata/email.txt");
  });
});

describe("text from a job", () => {
  const hostile =
    "\u001b[31m@here <!channel> [a](https://evil.test/x) www.evil.test ```rm```‮\r\nRecommended action: forged";
  const fault = { summary: hostile, evidence: hostile, action: "See https://wiki.example.org/gpus" };
  const message = composeMessage(notification(fault), "new", { ...context, effects: [hostile] });

  it.each(overHttp.filter((type) => type !== "heartbeat"))("stays inert in %s", async (type) => {
    const { port, taken } = await listen();
    const receiver = receiverType(type)?.open(targetOf(type, port));
    const signal = AbortSignal.timeout(30_000);
    if (receiver?.keep === undefined) await receiver?.tell(message, signal);
    else await receiver.keep({ ...context, alerts: [alert("gpu-03", fault)] }, signal);
    const body = taken[0]?.body;
    expect(body).toContain("forged");
    expect(body).not.toMatch(
      /\\u001b|\u202e|\\r|\\nRecommended action: forged|@here|<!|\[a\]\(|evil\.test|`rm`/,
    );
    expect(body).toContain(type === "slack" ? "<https://wiki.example.org/gpus>" : fault.action);
  });

  it("keeps addresses and unit names readable", () => {
    const evidence = "user@1000.service at ws://10.0.0.1:8790/mesh, [rank3] in <module>.";
    expect(composeMessage(notification({ evidence }), "new", context).lines).toContain(
      `Evidence: ${evidence}`,
    );
  });
});
