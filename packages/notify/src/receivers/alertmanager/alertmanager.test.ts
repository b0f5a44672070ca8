import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, it } from "vitest";
import { alert, began, context } from "../../notification.test.kit.ts";
import type { ListedAlert, Receiver } from "../../receiver.ts";
import { alertmanager } from "./alertmanager.ts";

interface Taken {
  readonly labels: { readonly alertname: string; readonly severity: string; readonly node?: string };
  readonly annotations: { readonly runbook_url?: string };
  readonly endsAt: string;
}

const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

/** The requests that it gets, and an answer for each. */
async function start(status: () => number = () => 200): Promise<{ receiver: Receiver; requests: Taken[][] }> {
  const requests: Taken[][] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      requests.push(JSON.parse(Buffer.concat(chunks).toString("utf8")) as Taken[]);
      response.writeHead(status()).end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closing.push(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { receiver: alertmanager.open(`http://127.0.0.1:${port}`), requests };
}

async function keep(receiver: Receiver, wallSeconds: number, alerts: readonly ListedAlert[]): Promise<void> {
  const { cluster } = context;
  await receiver.keep?.({ cluster, pageUrl: null, alerts, wallSeconds }, AbortSignal.timeout(30_000));
}

it("an alert that has become critical no longer fires as a warning", async () => {
  const { receiver, requests } = await start();
  await keep(receiver, began + 60, [alert("gpu-03", { severity: "warning" })]);
  await keep(receiver, began + 120, [alert("gpu-03")]);
  await keep(receiver, began + 180, [alert("gpu-03")]);
  const ends = requests.map((alerts) =>
    alerts
      .filter(({ labels }) => labels.node === "gpu-03")
      .map(({ labels, endsAt }) => `${labels.severity} ${Date.parse(endsAt) / 1000 - began}`),
  );
  expect(ends).toEqual([["warning 300"], ["critical 360", "warning 120"], ["critical 420"]]);
});

it("a refused request holds up no further alerts", async () => {
  const { receiver, requests } = await start(() => (requests.length === 1 ? 400 : 200));
  const alerts = Array.from({ length: 1500 }, (_, index) => alert(`gpu-${index}`));
  await expect(keep(receiver, began, alerts)).rejects.toThrow("400");
  expect(requests.map(({ length }) => length)).toEqual([1000, 501]);
});

it("the alert of a user's own check or rule has a runbook", async () => {
  const { receiver, requests } = await start();
  const alerts = [alert("gpu-03", { kind: "custom:scratch" })];
  await receiver.keep?.({ ...context, alerts, wallSeconds: began }, AbortSignal.timeout(30_000));
  const sent = requests[0]?.find(({ labels }) => labels.node === "gpu-03");
  expect(sent?.annotations.runbook_url).toBe("https://health.example.org/runbooks/custom%3Ascratch");
});

it("a resolved alert says why it resolved", async () => {
  const { receiver, requests } = await start();
  await keep(receiver, began, [alert("gpu-03", { state: "resolved", resolution: "removed" })]);
  expect(requests[0]?.at(-1)?.annotations).toMatchObject({ resolution: "removed" });
});

it("names a job's user without changing the alert's identity", async () => {
  const { receiver, requests } = await start();
  for (const fields of [{}, { user: "alice" }])
    await keep(receiver, began, [alert(null, { kind: "job_stuck", ...fields })]);
  expect(requests[1]?.map(({ labels }) => labels)).toEqual(requests[0]?.map(({ labels }) => labels));
  expect(requests[1]?.[1]?.annotations).toMatchObject({ user: "alice" });
});
