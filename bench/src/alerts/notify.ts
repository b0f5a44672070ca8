import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Cluster, freePort, startCluster } from "@ringrift/e2e/cluster";
import { flappingNotifications } from "@ringrift/e2e/flapping-check";
import { type KilledMessages, killDuringMessages } from "@ringrift/e2e/message-kills";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import { type Sink, startSink } from "@ringrift/e2e/sink";
import { TrainingHost } from "@ringrift/local/training-host";
import { type Figure, median } from "../figure.ts";
import { packageVersion } from "../peers/debian-folder.ts";
import { isInstalled } from "../peers/programs.ts";
import { sleep } from "../timed.ts";

const kills = 200;
const flappingRuns = 120;
/** Both programs wait for so long before a lost GPU is an alert, which is not their speed. */
const delaySeconds = 10;
/** Prometheus may take a minute each to scrape, to find the alert and to fire it, and Alertmanager half a minute. */
const patienceMs = 270_000;

/** How soon people are told, and whether once. */
export async function run(): Promise<Figure[]> {
  return [await latency(), ...(await leaderKilled()), await flapping()];
}

async function latency(): Promise<Figure> {
  const hasPeer = isInstalled("Prometheus") && isInstalled("Alertmanager");
  const hosts: TrainingHost[] = [];
  const sink = await startSink();
  const cluster = await startCluster({
    servers: 3,
    agents: 3,
    hostOf: (id, folder) => {
      const host = new TrainingHost(folder, { name: id });
      hosts.push(host);
      return host;
    },
  });
  try {
    // Both are mostly idle. Stopping the cluster kills every child process, including Prometheus.
    const [seconds, peer] = await Promise.all([
      lostGpuTold(cluster, hosts, sink),
      hasPeer ? prometheusTells() : null,
    ]);
    const beside = peer === null ? { note: "Prometheus with Alertmanager is not installed" } : { peer };
    return { name: "lost_gpu_message_seconds", unit: "s", value: median(seconds), runs: seconds, ...beside };
  } finally {
    await cluster.stop();
    sink.close();
  }
}

/** A GPU falls off the bus until the message about it arrives at a webhook, without the delay. */
async function lostGpuTold(
  cluster: Cluster,
  hosts: readonly TrainingHost[],
  sink: Sink,
): Promise<readonly number[]> {
  const [server] = cluster.servers;
  const added = await waitFor("a leader that holds its lease", async () => {
    const response = await fetch(`${server?.url}/v1/receivers`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ type: "webhook", target: sink.url }),
    });
    return response.status === 503 ? null : response;
  });
  if (!added.ok) throw new Error(`failed to add the receiver: ${await added.text()}`);
  const seconds: number[] = [];
  for (const [index, agent] of cluster.agents.entries()) {
    // Further nodes with the same fault would join the first message.
    if (index > 0) await sleep(61_000);
    const from = performance.now();
    hosts[index]?.begin("lost", [index]);
    const at = await heardOf(sink, agent.id);
    seconds.push((at - from) / 1000 - delaySeconds);
  }
  return seconds;
}

/** The same fault as a metric, through Prometheus and Alertmanager with their defaults. */
async function prometheusTells(): Promise<NonNullable<Figure["peer"]>> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const sink = await startSink();
  let isLost = 0;
  const exporter = createServer((_request, response) =>
    response.end(`gpu_lost{node="peer-node"} ${isLost}\n`),
  );
  await new Promise<void>((resolve) => exporter.listen(0, "127.0.0.1", resolve));
  const [web, alerts] = [await freePort(), await freePort()];
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const rules = write(
    "rules.yml",
    `groups: [{ name: a, rules: [{ alert: GpuLost, expr: gpu_lost == 1, for: ${delaySeconds}s }] }]\n`,
  );
  const { port } = exporter.address() as AddressInfo;
  const prometheusFile = write(
    "prometheus.yml",
    `rule_files: [${rules}]
scrape_configs: [{ job_name: gpus, static_configs: [{ targets: ["127.0.0.1:${port}"] }] }]
alerting: { alertmanagers: [{ static_configs: [{ targets: ["127.0.0.1:${alerts}"] }] }] }
`,
  );
  const alertmanagerFile = write(
    "alertmanager.yml",
    `route: { receiver: hook }\nreceivers: [{ name: hook, webhook_configs: [{ url: "${sink.url}" }] }]\n`,
  );
  const programs = [
    startCommand(
      "prometheus",
      [
        `--config.file=${prometheusFile}`,
        `--web.listen-address=127.0.0.1:${web}`,
        `--storage.tsdb.path=${directory}/data`,
      ],
      {},
    ),
    startCommand(
      "prometheus-alertmanager",
      [
        `--config.file=${alertmanagerFile}`,
        `--web.listen-address=127.0.0.1:${alerts}`,
        `--storage.path=${directory}/alerts`,
        "--cluster.listen-address=",
      ],
      {},
    ),
  ];
  try {
    for (const ready of [web, alerts])
      await waitFor("Prometheus", async () =>
        (await fetch(`http://127.0.0.1:${ready}/-/ready`).catch(() => null))?.ok === true ? true : null,
      );
    // It finds its targets within 5 s. Its moments in the minute follow from their port and the file's name, so they differ in each run.
    await sleep(6_000);
    isLost = 1;
    const from = performance.now();
    const at = await heardOf(sink, "peer-node");
    return {
      name: "Prometheus with Alertmanager",
      value: (at - from) / 1000 - delaySeconds,
      version: packageVersion("prometheus"),
    };
  } finally {
    for (const program of programs) await program.kill("SIGKILL");
    exporter.close();
    sink.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** When a service first heard a name. */
function heardOf(sink: Sink, name: string): Promise<number> {
  const find = async (): Promise<number | null> =>
    sink.calls.find(({ text }) => text.includes(name))?.at ?? null;
  return waitFor(`a notification for ${name}`, find, undefined, patienceMs);
}

/** A leader that is killed at any moment between a fault and its end, in virtual time. */
async function leaderKilled(): Promise<Figure[]> {
  const runs: KilledMessages[] = [];
  for (let run = 0; run < kills; run += 1) runs.push(await killDuringMessages(Math.random));
  const count = (of: (run: KilledMessages) => number): number => runs.reduce((sum, run) => sum + of(run), 0);
  const shown = ({ notifications }: KilledMessages, isResolved: boolean): number =>
    notifications.filter((each) => each.isResolved === isResolved).length;
  const lost = count(
    (run) => Number(shown(run, false) === 0) + Number(shown(run, true) === 0 || !run.isClosed),
  );
  const sending = runs.filter(({ wasSending }) => wasSending).length;
  const most = Math.max(...runs.map((run) => Math.max(shown(run, false), shown(run, true)) - 1));
  const note = `${kills} kills, ${sending} with a notification in flight`;
  return [
    { name: "leader_killed_messages_lost", unit: "messages", value: lost, note },
    {
      name: "leader_killed_double_incidents",
      unit: "incidents",
      value: count(({ incidents }) => incidents - 1),
      note,
    },
    { name: "leader_killed_most_repeats", unit: "duplicate notifications", value: most, note },
  ];
}

async function flapping(): Promise<Figure> {
  const { length } = await flappingNotifications(flappingRuns);
  const note = `${flappingRuns} runs, alternating 3 failures and 3 passes; threshold rules send 40`;
  return { name: "flapping_messages", unit: "messages", value: length, note };
}
