import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList, NodeDetail } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

async function firingAlerts({ url }: Member): Promise<AlertRow[]> {
  const { alerts } = (await (await fetch(`${url}/v1/alerts`)).json()) as AlertList;
  return alerts.filter(({ state }) => state === "firing").sort((a, b) => a.id.localeCompare(b.id));
}

it("an upgrade from the last release repeats no notification, and each open alert resolves once", async () => {
  const release = unpackRelease();
  const receiver = await startSink();
  const hosts: TrainingHost[] = [];
  const { servers, agents, stop } = await startCluster({
    servers: 3,
    agents: 4,
    named: true,
    programs: () => release.programs,
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "3" },
    hostOf: (name, directory) => {
      hosts.push(new TrainingHost(directory, { name }));
      return hosts.at(-1) as TrainingHost;
    },
  });
  onTestFinished(async () => {
    await stop();
    receiver.close();
    release.remove();
  });
  const [server] = servers as [Member];
  const withDaemon = agents.at(-1) as Member;
  await vi.waitFor(async () => {
    expect((await server.status()).nodes.filter(({ state }) => state === "healthy")).toHaveLength(7);
    const args = ["notify", "add", "webhook", receiver.url, "--server", server.url];
    expect(await startProgram("cli", args, {}, release.programs).exited).toBe(0);
  });
  const setup = receiver.calls.length;
  /** The reason and alert ID of everything that the receiver got. */
  const notified = (): string[] =>
    receiver.calls
      .slice(setup)
      .flatMap(({ text }) => {
        const { data } = JSON.parse(text) as { data: { reason: string; alerts: AlertRow[] } };
        return data.alerts.map(({ id }) => `${data.reason} ${id}`);
      })
      .sort();
  const restart = async (member: Member, env: Record<string, string> = {}): Promise<void> => {
    expect(await member.program.kill("SIGTERM")).toBe(0);
    member.start(env);
    await agreedLeader([...servers, ...agents], servers);
  };

  const daemonsFile = join(release.directory, "daemons.yaml");
  const executable = join(release.directory, "sync");
  writeFileSync(
    daemonsFile,
    JSON.stringify({ daemons: [{ name: "sync", command: [executable], critical: true }] }),
  );
  await restart(withDaemon, { RINGRIFT_DAEMONS_FILE: daemonsFile });
  hosts[0]?.begin("lost", [2, 5]);
  hosts[1]?.log(
    "NVRM: Xid (PCI:0000:15:00): 48, An uncorrectable double bit error (DBE) has been detected on GPU.",
  );
  hosts[2]?.log(
    "NVRM: Xid (PCI:0000:11:00): 119, Timeout after 6s of waiting for RPC response from GPU1 GSP!",
  );
  // Without the driver's request, these Xids would clear after a minute.
  hosts[1]?.changeGpu(5, { values: { gpu_recovery_action: "Reset" } });
  hosts[2]?.changeGpu(1, { values: { gpu_recovery_action: "Reset" } });
  const before = await vi.waitFor(async () => {
    const alerts = await firingAlerts(server);
    expect(alerts.map(({ node }) => node).sort()).toEqual(agents.map(({ id }) => id));
    expect(notified()).toEqual(alerts.map(({ id }) => `new ${id}`).sort());
    return alerts;
  });
  const opened = notified();
  // An update of a notification is held back for 60 s.
  const updatesAreDue = sleep(65_000);

  for (const member of [...servers, ...agents]) {
    member.programs = todaysPrograms;
    await restart(member);
  }
  await vi.waitFor(async () => {
    const xids = agents.map(async ({ id }) => {
      const { node } = (await (await fetch(`${server.url}/v1/nodes/${id}`)).json()) as NodeDetail;
      return node.faults.find(({ severity }) => severity === "critical")?.xid;
    });
    expect(await Promise.all(xids)).toEqual([79, 48, 119, undefined]);
  });
  // Long enough for a new critical alert to fire and be sent.
  await Promise.all([updatesAreDue, sleep(20_000)]);
  const after = await firingAlerts(server);
  expect(after).toMatchObject(before.map(({ id, node, kind }) => ({ id, node, kind })));
  expect(notified()).toEqual(opened);

  for (const host of hosts) {
    for (const index of [1, 5]) host.changeGpu(index, { values: {} });
    host.repair();
  }
  writeFileSync(executable, "#!/bin/sh\nexec sleep 600\n", { mode: 0o755 });
  await restart(withDaemon);
  await vi.waitFor(() => expect(notified().length).toBeGreaterThanOrEqual(2 * opened.length), 300_000);
  expect(notified()).toEqual([...opened, ...before.map(({ id }) => `over ${id}`)].sort());
}, 600_000);
