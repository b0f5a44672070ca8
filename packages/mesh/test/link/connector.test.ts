import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { StartNumber } from "@ringrift/consensus/internal";
import {
  Connector,
  type Link,
  listenFirstMs,
  refuseUpgrade,
  serverBackOff,
} from "@ringrift/mesh-link/internal";
import { frameVersion, oldestFrameVersion } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { eventually, LocalCluster } from "../local-cluster.ts";

type Options = ConstructorParameters<typeof Connector>[0];

function startConnector(cluster: LocalCluster, port: number, changes: Partial<Options>): Connector {
  const connector = new Connector({
    url: `ws://127.0.0.1:${port}/mesh`,
    voter: () => null,
    local: {
      clusterId: "test",
      role: "agent",
      nodeId: "gpu-7",
      instance: "00000000-0000-4000-8000-000000000000",
      voter: null,
      voters: [],
      start: new StartNumber(0),
      programVersion: "1",
      timing: { heartbeatMs: 200, election: null },
      versions: { oldest: oldestFrameVersion, newest: frameVersion },
      credentials: { keyring: cluster.keyring, tls: null },
    },
    // No connection lasts long enough to count as stable.
    clock: { now: () => 0, wallMs: () => Date.now() },
    // After 20 failures, the wait is over half an hour.
    backOff: { firstMs: 4, capMs: 1e9, ofEnded: { firstMs: 4, capMs: 4 } },
    random: () => 0.5,
    admit: () => null,
    onLink: () => undefined,
    onConnectionRefused: () => undefined,
    onPeerRefused: () => undefined,
    ...changes,
  });
  onTestFinished(() => connector.stop());
  connector.start();
  return connector;
}

it("a server retries a starting peer before that peer can lead alone", async () => {
  const cluster = new LocalCluster();
  onTestFinished(() => cluster.close());
  const starting = createServer().on("upgrade", (_, socket) =>
    refuseUpgrade(socket, "503 Service Unavailable"),
  );
  await once(starting.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void starting.close());
  const retries = new EventEmitter();
  const longestDelay = (): number => {
    retries.emit("scheduled");
    return 0.999;
  };
  startConnector(cluster, (starting.address() as AddressInfo).port, {
    backOff: serverBackOff,
    random: longestDelay,
  });
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => timers.mockRestore());
  for (let attempt = 0; attempt < 4; attempt += 1) {
    await once(retries, "scheduled");
    expect(timers.mock.lastCall?.[1]).toBeLessThan(listenFirstMs);
  }
});

it("calls to a process that had ended do not put off the call that finds the end of the next one", async () => {
  const cluster = new LocalCluster();
  onTestFinished(() => cluster.close());
  await cluster.reserve(1);
  const { mesh } = await cluster.server(1);
  const door = createServer().on("upgrade", (request, socket, head) =>
    mesh.handleUpgrade(request, socket, head),
  );
  await once(door.listen(0, "127.0.0.1"), "listening");
  const { port } = door.address() as AddressInfo;
  await once(door.close(), "close");
  let refusals = 0;
  const links: Link[] = [];
  const connector = startConnector(cluster, port, {
    onLink: (link) => links.push(link),
    onConnectionRefused: () => {
      refusals += 1;
    },
  });
  await eventually("20 calls are refused", () => refusals >= 20);
  door.listen(port, "127.0.0.1");
  await eventually("it is connected", () => links.length > 0);

  door.close();
  links[0]?.end("closed_here");
  refusals = 0;
  connector.linkEnded();
  await eventually("the next call is refused", () => refusals > 0);
  expect(links).toHaveLength(1);
});

it("an agent that loses a server ends its backoff for another that has returned", async () => {
  const cluster = new LocalCluster();
  onTestFinished(() => cluster.close());
  await cluster.reserve(2);
  const first = await cluster.server(1);
  // The agent keeps this source, which makes its first backoff longer than the test.
  const random = vi.fn(() => 1000);
  const { random: original } = Math;
  Math.random = random;
  const starting = cluster.agent(1);
  Math.random = original;
  random.mockClear();
  const { mesh } = await starting;
  await eventually(
    "one attempt fails",
    () => random.mock.calls.length > 0 && mesh.status().links.length === 1,
  );
  random.mockReturnValue(0.1);
  const second = await cluster.server(2);

  first.kill();

  await expect.poll(() => second.logged.join("\n")).toMatch(/connection opened.*agent-1/);
});

it.each([
  ["502 Bad Gateway", 1],
  ["503 Service Unavailable", 0],
])("after the response %s, %i attempts are brought forward", async (status, expected) => {
  const cluster = new LocalCluster();
  onTestFinished(() => cluster.close());
  const proxy = createServer().on("upgrade", (_, socket) => socket.end(`HTTP/1.1 ${status}\r\n\r\n`));
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const random = vi.fn(() => 0.5).mockReturnValueOnce(1e6);
  const connector = startConnector(cluster, (proxy.address() as AddressInfo).port, { random });
  await eventually("one attempt fails", () => random.mock.calls.length > 0);
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => timers.mockRestore());

  connector.retryIfUnreachable();
  connector.retryIfUnreachable();

  expect(timers).toHaveBeenCalledTimes(expected);
});
