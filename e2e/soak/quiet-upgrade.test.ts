import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertList, AlertRow } from "@ringrift/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

/** Longer than the alert delay of a warning plus the time in which notifications are grouped. */
const settleMs = 90_000;

async function firingAlerts({ url }: Member): Promise<AlertRow[]> {
  const { alerts } = (await (await fetch(`${url}/v1/alerts`)).json()) as AlertList;
  return alerts.filter(({ state }) => state === "firing").sort((a, b) => a.id.localeCompare(b.id));
}

it("a rolling upgrade that rewords open alerts sends no notification", async () => {
  const release = unpackRelease("0a990735");
  const receiver = await startSink();
  const hosts = new Map<string, TrainingHost>();
  const { servers, agents, stop } = await startCluster({
    servers: 3,
    agents: 3,
    named: true,
    programs: () => release.programs,
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "3" },
    hostOf: (name, directory) => {
      const host = new TrainingHost(directory, { name });
      hosts.set(name, host);
      return host;
    },
  });
  onTestFinished(async () => {
    await stop();
    receiver.close();
    release.remove();
  });
  const [server] = servers as [Member];
  const [lost, hot, frozen] = agents as [Member, Member, Member];
  await vi.waitFor(async () => {
    expect((await server.status()).nodes.filter(({ state }) => state === "healthy")).toHaveLength(6);
    const add = startProgram("cli", ["notify", "add", "webhook", receiver.url, "--server", server.url], {});
    expect(await add.exited).toBe(0);
  });

  hosts.get(lost.id)?.begin("lost", [5]);
  hosts.get(hot.id)?.begin("hot", [1, 2]);
  frozen.program.process.kill("SIGSTOP");
  await sleep(settleMs);
  await vi.waitFor(() => {
    for (const { id } of agents) expect(receiver.calls.map(({ text }) => text).join()).toContain(id);
  });
  const before = await firingAlerts(server);
  const sent = receiver.calls.length;

  const running = [lost, ...servers, hot];
  for (const member of running) {
    expect(await member.program.kill("SIGTERM")).toBe(0);
    member.programs = todaysPrograms;
    member.start();
    await agreedLeader(running, servers);
  }
  await sleep(settleMs);

  const after = await firingAlerts(server);
  expect(after.map(({ id }) => id)).toEqual(before.map(({ id }) => id));
  expect(after.map(({ summary }) => summary)).not.toEqual(before.map(({ summary }) => summary));
  expect(receiver.calls.slice(sent)).toEqual([]);
}, 600_000);
