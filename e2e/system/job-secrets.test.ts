import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startCommand, todaysPrograms, waitFor } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const { programs: released, remove } = unpackRelease();
const root = mkdtempSync(join(tmpdir(), "ringrift-secrets-"));
// Stopping one cluster kills the processes of all, so none stops before the last test ends.
const clusters: Cluster[] = [];
afterAll(async () => {
  for (const cluster of clusters) await cluster.stop();
  rmSync(root, { recursive: true });
  remove();
});

const message = "cannot read https://ml:CANARY@data.example.org/shard?sig=CANARY";
const masked = "cannot read https://***@data.example.org/shard?***";
const script = `
import ringrift, time
for step in ringrift.watch(range(1000)):
    time.sleep(0.1)
    if step == 60:
        raise OSError("${message}")
`;

const read = async ({ url }: Member, path: string): Promise<string> => (await fetch(`${url}/${path}`)).text();

/** Everything that a member serves without a login, once it has both errors. */
function published(member: Member): Promise<string> {
  const paths = "status health metrics v1/events v1/past-jobs v1/jobs v1/alerts v1/nodes/agent-1 v1/pipeline";
  return waitFor(`both errors on ${member.id}`, async () => {
    const all = await Promise.all(paths.split(" ").map((path) => read(member, path).catch(() => "")));
    const text = all.join("\n");
    return /"how":"OSError/.test(text) && /"evidence":"SyncError/.test(text) ? text : null;
  });
}

/** Starts a released server and an agent, on which a Python job and a pipeline stage fail. */
async function failOn(
  programs: string,
  env: Record<string, string>,
): Promise<Record<"server" | "agent", Member>> {
  const directory = mkdtempSync(join(root, "job-"));
  const runs = { RINGRIFT_RUNS: join(directory, "runs") };
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: null,
    agentEnv: { ...runs, ...env },
    programs: (id) => (id === "agent-1" ? programs : released),
  });
  clusters.push(cluster);
  const [server, agent] = [...cluster.servers, ...cluster.agents] as [Member, Member];
  await waitFor("both processes", () => Promise.all([server.status(), agent.status()]));
  copyFileSync(join(released, "ringrift.py"), join(directory, "ringrift.py"));
  const body = JSON.stringify({ success: false, error: `SyncError: ${message}` });
  for (let failures = 0; failures < 6; failures += 1)
    await fetch(`${agent.url}/v1/pipeline/data_sync`, { method: "POST", body });
  const job = startCommand("python3", ["-c", script], { ...runs, PYTHONPATH: directory });
  await job.exited;
  expect(job.output()).toContain(`OSError: ${message}`);
  return { server, agent };
}

it.concurrent("an agent masks what the released ringrift.py reports, before it reaches a server", async () => {
  const { server, agent } = await failOn(todaysPrograms, {});
  for (const text of [await published(server), await published(agent)]) {
    expect(text).not.toContain("CANARY");
    expect(text).toContain(`OSError: ${masked}`);
    expect(text).toContain(`SyncError: ${masked}`);
  }
  expect(agent.program.output()).not.toContain("CANARY");
});

it.concurrent("an agent can publish only the exception class", async () => {
  const { server, agent } = await failOn(todaysPrograms, { RINGRIFT_JOB_ERRORS: "class" });
  expect((await published(server)) + (await published(agent))).not.toContain("shard");
});

it.concurrent("an upgraded server applies its setting to stored events and to a released agent's reports", async () => {
  const { server } = await failOn(released, {});
  expect(await published(server)).toContain(masked);
  server.programs = todaysPrograms;
  for (const detail of ["class", "masked"]) {
    await server.program.kill("SIGTERM");
    server.start({ RINGRIFT_JOB_ERRORS: detail });
    await waitFor(
      "the agent's report",
      async () => (await read(server, "v1/nodes/agent-1")).includes('"failure"') || null,
    );
    const text = await published(server);
    expect(text).not.toContain("CANARY");
    expect(text.includes(masked)).toBe(detail === "masked");
  }
});
