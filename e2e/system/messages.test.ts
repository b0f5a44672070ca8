import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { type Cluster, freePort, startCluster } from "../harness/cluster/cluster.ts";
import { type Program, startCommand, startProgram, waitFor } from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-messages-"));
const broken = join(folder, "broken");
let cluster: Cluster;
let hook: Sink;
let pager: Sink;
let alertmanager: Program;
let alertmanagerUrl: string;

beforeAll(async () => {
  [hook, pager] = [await startSink(), await startSink()];
  const port = await freePort();
  alertmanagerUrl = `http://127.0.0.1:${port}`;
  const config = join(folder, "alertmanager.yml");
  writeFileSync(
    config,
    `route: { receiver: hook, group_by: [alertname], group_wait: 1s, group_interval: 2s, repeat_interval: 1h }
receivers: [{ name: hook, webhook_configs: [{ url: "${hook.url}alertmanager", send_resolved: true }] }]
`,
  );
  alertmanager = startCommand(
    "prometheus-alertmanager",
    [
      `--config.file=${config}`,
      `--web.listen-address=127.0.0.1:${port}`,
      `--storage.path=${folder}/alertmanager`,
      "--cluster.listen-address=",
    ],
    {},
  );
  const checks = join(folder, "checks.yaml");
  writeFileSync(
    checks,
    `checks:\n  - {name: fabric, command: [sh, -c, "test ! -e ${broken} || exit 2"], intervalSeconds: 1, confirmRuns: 1, severity: critical}\n`,
  );
  cluster = await startCluster({ servers: 3, agents: 1, agentEnv: { RINGRIFT_CHECKS_FILE: checks } });
  await leader();
});
afterAll(async () => {
  await cluster?.stop();
  await alertmanager?.kill("SIGKILL");
  for (const sink of [hook, pager]) sink?.close();
  rmSync(folder, { recursive: true, force: true });
});

async function leader(): Promise<Cluster["servers"][number]> {
  return await waitFor("a leader", async () => {
    for (const server of cluster.servers) {
      const status = await server.status().catch(() => null);
      const found = cluster.servers.find(({ id }) => id === status?.cluster.leaderId);
      if (
        found !== undefined &&
        found.program.process.exitCode === null &&
        found.program.process.signalCode === null
      )
        return found;
    }
    return null;
  });
}

async function notify(...words: string[]): Promise<string> {
  const [server] = cluster.servers;
  // A leader that was elected a moment ago takes no decisions yet.
  return await waitFor(`ringrift notify ${words.join(" ")}`, async () => {
    const program = startProgram("cli", ["notify", ...words, "--server", server?.url ?? ""], {});
    return (await program.exited) === 0 ? program.output() : null;
  });
}

/** What the Alertmanager told its webhook of this alert. */
function told(name: string): readonly string[] {
  return hook.calls
    .filter(({ path }) => path === "/alertmanager")
    .map(({ text }) => JSON.parse(text) as { status: string; groupLabels: { alertname: string } })
    .filter(({ groupLabels }) => groupLabels.alertname === name)
    .map(({ status }) => status);
}

interface PagerEvent {
  readonly event_action: string;
  readonly dedup_key: string;
  readonly payload?: { readonly class: string };
}

function pagerEvents(): readonly PagerEvent[] {
  return pager.calls.map(({ text }) => JSON.parse(text) as PagerEvent);
}

describe("messages about alerts", () => {
  it("arrive at a real Alertmanager and at a pager, once, while one leader after the other is killed", async () => {
    await notify("add", "alertmanager", alertmanagerUrl);
    await notify(
      "add",
      "pagerduty",
      pager.url.replace("//", "//0123456789abcdef0123@"),
      "--beside-alertmanager",
    );
    expect(await notify("test")).toMatch(/delivered to alertmanager.*\n.*delivered to pagerduty/);
    const testCalls = pager.calls.length;

    writeFileSync(broken, "");
    await waitFor("Alertmanager to tell of the fault", async () =>
      told("CustomFabric").length > 0 ? true : null,
    );
    const listed = (await (await fetch(`${alertmanagerUrl}/api/v2/alerts`)).json()) as readonly {
      readonly labels: Readonly<Record<string, string>>;
    }[];
    expect(listed.map(({ labels }) => labels)).toContainEqual(
      expect.objectContaining({
        alertname: "CustomFabric",
        severity: "critical",
        cluster: "ringrift",
        node: "agent-1",
      }),
    );

    for (let kill = 0; kill < 3; kill += 1) {
      const killed = await leader();
      await killed.program.kill("SIGKILL");
      const next = await leader();
      expect(next.id).not.toBe(killed.id);
      killed.start();
      await waitFor(`${killed.id} to be back`, async () =>
        (await killed.status()).cluster.leaderId === null ? null : true,
      );
    }
    rmSync(broken);
    await waitFor("Alertmanager to say that it is over", async () =>
      told("CustomFabric").includes("resolved") ? true : null,
    );
    expect(told("CustomFabric")).toEqual(["firing", "resolved"]);

    const events = pagerEvents().slice(testCalls);
    const key = events.find(({ payload }) => payload?.class === "custom:fabric")?.dedup_key;
    expect(key).toMatch(/^[0-9a-f]{64}$/);
    // People hear of the end two minutes later, in case the fault comes and goes.
    if (process.env.SYSTEM_TEST_LONG !== "1") return;
    const actions = (): readonly string[] =>
      pagerEvents().flatMap((event) => (event.dedup_key === key ? [event.event_action] : []));
    await waitFor("the pager to hear of the end", async () => (actions().includes("resolve") ? true : null));
    expect(actions().filter((action) => action === "resolve")).toHaveLength(1);
    expect(actions()[0]).toBe("trigger");
  });
});
