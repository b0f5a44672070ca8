import { join } from "node:path";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";
import { idleHost } from "../harness/hosts/idle-host.ts";

it.each([
  [true, 2],
  [false, 0],
])(
  "validates a node with a failed daemon (critical: %s) with exit code %i, also locally",
  async (critical, exitCode) => {
    const node = idleHost();
    node.write(
      "daemons.yaml",
      JSON.stringify({
        daemons: [{ name: "cache", command: ["false"], critical, restart: { mode: "never" } }],
      }),
    );
    const cluster = await startCluster({
      servers: 1,
      agents: 1,
      hostOf: () => node.host,
      // Hides the Slurm commands that other tests need.
      serverEnv: { PATH: node.hostRoot },
      agentEnv: { RINGRIFT_DAEMONS_FILE: join(node.hostRoot, "daemons.yaml") },
    });
    onTestFinished(() => cluster.stop());
    const [server, agent] = [...cluster.servers, ...cluster.agents] as [Member, Member];
    await expect
      .poll(
        async () =>
          ((await (await fetch(`${server.url}/v1/nodes/${agent.id}`)).json()) as NodeDetail).node.faults,
      )
      .toContainEqual(expect.objectContaining({ kind: "daemon_failed" }));

    const remote = startProgram("cli", ["validate", agent.id, "--server", server.url], {});
    expect(await remote.exited, remote.output()).toBe(exitCode);
    await server.program.kill("SIGTERM");
    const local = startProgram("cli", ["validate", "--local"], {
      ...node.host.environment(),
      RINGRIFT_NODE_ID: agent.id,
      RINGRIFT_AGENT_PORT: new URL(agent.url).port,
    });
    expect(await local.exited, local.output()).toBe(exitCode);
    for (const cli of [remote, local]) expect(cli.output().includes("Daemon cache")).toBe(critical);
  },
);
