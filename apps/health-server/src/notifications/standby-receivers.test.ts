import { createFault } from "@ringrift/protocol";
import { receiverListSchema } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { interceptHttp } from "../../sim/index.ts";
import { RecoveryServer } from "../recovery/server-recovery.test.kit.ts";

const receivers = "receivers:\n  pager: { type: webhook, target: http://pager/ }\n";
const alertmanager = (name: string, options: string = ""): string =>
  `  ${name}: { type: alertmanager, target: "http://${name}/", ${options} }\n`;

/** A leader with a pager. A host in `failures` responds with that status, or is unreachable if it is 0. */
async function setUp(rules: string, failures: Map<string, number> = new Map()) {
  const pages: string[] = [];
  const server = await RecoveryServer.create();
  onTestFinished(
    interceptHttp(async ({ hostname }, body) => {
      const status = failures.get(hostname) ?? 200;
      if (status === 0) throw new Error("connect ECONNREFUSED");
      const { data } = body as { data?: { reason: string; alerts: { kind: string }[] } };
      if (status === 200 && data?.alerts[0]?.kind === "gpu_lost") pages.push(data.reason);
      return status;
    }),
  );
  server.server.loadRules(receivers + rules);
  await server.tick(2, 2);
  const loseGpu = async (): Promise<void> => {
    server.node.loseGpu();
    await server.tick(5, 24);
  };
  const recover = async (): Promise<void> => {
    server.node.recover();
    await server.tick(10, 18);
  };
  const reelect = async (): Promise<void> => {
    server.elect("server-2");
    await server.tick(1, 1);
    server.elect();
    await server.tick(1, 5);
  };
  const pagerState = async (): Promise<string | undefined> =>
    receiverListSchema.parse(await server.request("GET", "receivers")).receivers[0]?.state;
  return { server, failures, pages, loseGpu, recover, reelect, pagerState };
}

it.each([0, 400, 404, 503])("delivers while Alertmanager has only ever responded with %d", async (status) => {
  const { pages, loseGpu, pagerState } = await setUp(alertmanager("am"), new Map([["am", status]]));
  await loseGpu();
  expect([pages, await pagerState()]).toEqual([["new"], "works"]);
});

it("delivers once the last Alertmanager fails, and resolves after one is back", async () => {
  const { server, failures, pages, loseGpu, recover, pagerState } = await setUp(
    alertmanager("am1") + alertmanager("am2"),
  );
  failures.set("am1", 0);
  await loseGpu();
  expect([pages, await pagerState()]).toEqual([[], "off"]);
  failures.set("am2", 503);
  await server.tick(5, 20);
  expect(pages).toEqual(["new"]);
  failures.delete("am1");
  await server.tick(5, 8);
  expect(await pagerState()).toBe("off");
  await recover();
  expect(pages).toEqual(["new", "over"]);
});

it("sends nothing for a brief failure or a leader change", async () => {
  const { server, failures, pages, loseGpu, reelect } = await setUp(alertmanager("am"));
  await loseGpu();
  failures.set("am", 0);
  server.peer.loseGpu();
  await server.tick(5, 4);
  failures.clear();
  await server.tick(5, 20);
  await reelect();
  expect(pages).toEqual([]);
});

it("a new leader delivers after its first request to Alertmanager fails", async () => {
  const { failures, pages, loseGpu, reelect } = await setUp(alertmanager("am"));
  await loseGpu();
  failures.set("am", 0);
  await reelect();
  expect(pages).toEqual(["new"]);
});

it("a reelected leader does not act on a failure from its earlier term", async () => {
  const { server, failures, pages } = await setUp(alertmanager("am"), new Map([["am", 0]]));
  await server.tick(5, 20);
  server.node.loseGpu();
  server.elect("server-2");
  await server.tick(1, 1);
  failures.clear();
  server.elect();
  await server.tick(1, 90);
  expect(pages).toEqual([]);
});

it("an alert from before Alertmanager was added is resolved, even after a retry and a leader change", async () => {
  const { server, failures, pages, loseGpu, recover, reelect } = await setUp("");
  await loseGpu();
  server.server.loadRules(receivers + alertmanager("am"));
  failures.set("pager", 503);
  await recover();
  await reelect();
  failures.clear();
  await server.tick(10, 4);
  expect(pages).toEqual(["new", "over"]);
});

it("delivers what Alertmanager leaves to automation, and the correction if that is abandoned", async () => {
  const policy = "faults:\n  gpu_lost: { recovery: repair }\n";
  const { server, pages, loseGpu } = await setUp(alertmanager("am", "waitForAutomation: true") + policy);
  await loseGpu();
  expect(pages).toEqual(["new"]);
  await server.request("POST", "automation/pause");
  await server.tick(10, 15);
  expect(pages).toEqual(["new", "grown"]);
});

it("an Alertmanager gets warnings whatever its severity, so a standby need not", async () => {
  const sent: string[] = [];
  const { server } = await setUp(alertmanager("am", "severity: critical"));
  onTestFinished(
    interceptHttp(async ({ hostname }, body) => {
      if (JSON.stringify(body).includes("Xid 63")) sent.push(hostname);
      return 200;
    }),
  );
  server.node.report({ faults: [{ ...createFault("gpu_error", "gpu:1", "Xid 63"), ageSeconds: 600 }] });
  await server.tick(10, 9);
  expect(new Set(sent)).toEqual(new Set(["am"]));
});
