import { expect, it, onTestFinished } from "vitest";
import { interceptHttp } from "../../sim/index.ts";
import { RecoveryServer } from "../recovery/server-recovery.test.kit.ts";

/** A critical alert is open, and a webhook at host `old` has responded to its notification with this status. */
async function setUp(status: number = 200) {
  const sent: string[] = [];
  const server = await RecoveryServer.create();
  onTestFinished(
    interceptHttp(async ({ hostname }, body) => {
      const response = hostname === "old" ? status : 200;
      if (response === 200) sent.push(`${hostname} ${(body as { data: { reason: string } }).data.reason}`);
      return response;
    }),
  );
  const add = async (target: string, options: object = {}): Promise<object> => {
    const response = await server.request("POST", "receivers", {
      type: "webhook",
      target,
      replace: true,
      ...options,
    });
    await server.tick(2, 5);
    return response;
  };
  expect(await add("http://old/SECRET")).not.toHaveProperty("replaced");
  server.node.loseGpu();
  await server.tick(10, 9);
  const recover = async (): Promise<void> => {
    server.node.recover();
    await server.tick(10, 15);
  };
  return { server, sent, add, recover };
}

it("a new target gets the open alerts once, and their resolutions", async () => {
  const { server, sent, add, recover } = await setUp();
  expect(await add("http://new/SECRET")).toMatchObject({ replaced: { hasNewTarget: true } });
  expect(JSON.stringify(server.overview.toSave())).not.toContain("SECRET");
  await recover();
  expect(sent).toEqual(["old new", "new new", "new over"]);
});

it("a new target gets no resolution of an alert that only the old one had", async () => {
  const { server, sent, add, recover } = await setUp();
  server.node.recover();
  await server.tick(2, 2);
  await add("http://new/SECRET");
  await recover();
  expect(sent).toEqual(["old new"]);
});

it("a new target gets the notifications that the old one never accepted", async () => {
  const { server, sent, add, recover } = await setUp(503);
  await recover();
  await add("http://new/SECRET");
  await server.tick(2, 5);
  expect(sent).toEqual(["new new", "new over"]);
});

it("changed options repeat nothing", async () => {
  const { sent, add, recover } = await setUp();
  const response = await add("http://old/SECRET", { severity: "critical" });
  expect(response).toMatchObject({ replaced: { hasNewTarget: false } });
  await recover();
  expect(sent).toEqual(["old new", "old over"]);
});

it("an older leader's deliveries are not repeated until the target changes", async () => {
  const { server, sent, add } = await setUp();
  for (const { id } of server.overview.notifications())
    server.overview.changeNotification(id, (each) => ({
      ...each,
      deliveries: each.deliveries.map(({ targetTag, ...delivery }) => delivery),
    }));
  await server.tick(10, 9);
  expect(sent).toEqual(["old new"]);
  await add("http://new/SECRET");
  expect(sent).toEqual(["old new", "new new"]);
});

it("a test that succeeds after its target was replaced does not vouch for the new one", async () => {
  const server = await RecoveryServer.create();
  const add = (target: string) =>
    server.request("POST", "receivers", { type: "webhook", target, replace: true });
  onTestFinished(
    interceptHttp(async () => {
      await add("http://new/");
      return 200;
    }),
  );
  await add("http://old/");
  expect(await server.request("POST", "receivers/webhook/test")).toMatchObject({ ok: true });
  expect(await server.request("GET", "receivers")).toMatchObject({ receivers: [{ state: "unknown" }] });
});
