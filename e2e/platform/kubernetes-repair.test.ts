import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { expect, it, onTestFinished } from "vitest";
import { settingsFor } from "../harness/backends/backend-cluster.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { startCluster } from "../harness/cluster/cluster.ts";
import { hastyServer, startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { output, until } from "../harness/recovery/repair-cluster.ts";
import { startEtcd } from "../harness/services/etcd.ts";
import { startKubernetes } from "../harness/services/kubernetes.ts";

it("with etcd, pauses a policy for a discovered label, and repairs a node under another tool's cordon", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-kubernetes-repair-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text, { mode: 0o700 });
    return join(directory, name);
  };
  const kubernetes = await startKubernetes(directory);
  onTestFinished(() => kubernetes.stop());
  const etcd = await startEtcd(1);
  onTestFinished(() => etcd.stop());
  const kubeconfig = join(directory, "kubeconfig");
  await kubernetes.writeKubeconfig(kubeconfig, "ringrift-recovery");
  for (const [name, zone] of Object.entries({ "agent-1": "a", "agent-2": "b" }))
    await kubernetes.ask("POST", "/api/v1/nodes", {
      metadata: { name, labels: { "topology.kubernetes.io/zone": zone } },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });
  const reboots = file("reboots", "");
  const reboot = file("reboot", `#!/bin/sh\necho reboot >> ${reboots}\n`);
  const hosts: TrainingHost[] = [];
  const { servers, agents, stop } = await startCluster({
    servers: 3,
    agents: 2,
    serverEnv: {
      ...settingsFor(etcd),
      KUBECONFIG: kubeconfig,
      // Hides an installed Slurm.
      PATH: directory,
      HASTY_UPTIME_SECONDS: "45",
      RINGRIFT_RULES_FILE: file("rules.yaml", "faults:\n  gpu_lost: { recovery: act, label: zone=b }\n"),
    },
    agentEnv: { RINGRIFT_MAINTENANCE_FILE: file("maintenance.yaml", `rebootCommand: [${reboot}]\n`) },
    programs: (id) => (id.startsWith("agent") ? todaysPrograms : hastyServer),
    hostOf: (name, root) => {
      const host = new TrainingHost(root, { name, gpus: 2 });
      host.endJobs();
      hosts.push(host);
      return host;
    },
  });
  onTestFinished(stop);
  const run = (command: string, code: number = 0): Promise<string> =>
    output(
      startProgram("cli", [...command.split(" "), "--server", servers.map(({ url }) => url).join()], {}),
      code,
    );
  const nodeText = async (name: string): Promise<string> =>
    JSON.stringify(await kubernetes.ask("GET", `/api/v1/nodes/${name}`));

  await until(() => run("automation"), /drain on zone=b \(1 node\)/);
  // The node that joins last gets its labels from a later query.
  await until(() => run("node agent-1"), /zone=a/);
  await until(() => run("status"), /4 of 4 GPUs usable/);
  await run("automation pause");
  await kubernetes.ask("PATCH", "/api/v1/nodes/agent-1", { spec: { unschedulable: true } });
  const cordoned = await nodeText("agent-1");
  const [override] = /--override-hold \w+/.exec(await run("repair --label zone=a --yes", 1)) ?? [];
  await run(`repair --label zone=a ${override}`);
  const leader = await agreedLeader(servers, servers);
  await servers.find(({ id }) => id === leader.id)?.program.kill("SIGKILL");
  hosts[1]?.begin("lost", [1]);

  await until(() => readFileSync(reboots, "utf8"), /reboot/);
  await agents[0]?.program.kill("SIGTERM");
  hosts[0]?.reboot();
  agents[0]?.start();
  await until(() => run("node agent-1"), /Manual repair completed/);
  expect([await nodeText("agent-1"), readFileSync(reboots, "utf8")]).toEqual([cordoned, "reboot\n"]);
  expect(await nodeText("agent-2")).not.toContain("unschedulable");
  await run("automation resume");
  await until(() => nodeText("agent-2"), /"unschedulable":true/);
});
