import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { faultCatalog } from "@ringrift/protocol";
import { alertName } from "@ringrift/protocol/internal";
import { afterAll, describe, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { startCommand, waitFor } from "../harness/cluster/program.ts";
import { releaseName } from "../harness/releases/release.ts";

const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), "ringrift-deploy-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const file = (name: string): string =>
  fileURLToPath(new URL(`../../deploy/prometheus/${name}`, import.meta.url));

describe("the files for Prometheus", () => {
  it("are right for promtool, and their rules pass their tests", async () => {
    await run("promtool", ["check", "config", file("prometheus.yml")]);
    await run("promtool", ["check", "rules", file("ringrift.rules.yml"), file("ringrift-faults.rules.yml")]);
    await run("promtool", ["test", "rules", file("ringrift.test.yml"), file("ringrift-faults.test.yml")]);
  });
});

describe("the commands of docs/operators/prometheus.md", () => {
  it("need only the package, put in the addresses, and leave the user's own file alone", async () => {
    const page = readFileSync(new URL("../../docs/operators/prometheus.md", import.meta.url), "utf8");
    const blocks = [...page.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, block = ""]) => block);
    const script = `
      mount -t tmpfs none /etc/prometheus; echo mine > /etc/prometheus/prometheus.yml
      cp ${fileURLToPath(new URL("../..", import.meta.url))}${releaseName}.tgz .
      ${blocks.join("").replace(/^s1=.*/, "s1=10.0.0.2 s2=10.0.0.3 s3=c")}
      cat /etc/prometheus/*`;
    const { stdout } = await run("unshare", ["--mount", "sh", "-e", "-c", script], { cwd: folder });
    expect(stdout).toMatch(/^mine$/m);
    expect(stdout).toContain('["10.0.0.2:8790", "10.0.0.3:8790", "c:8790"]');
    expect(stdout).not.toMatch(/ringrift:8790|10\.0\.0\.1:/);
  });
});

describe("the example for Alertmanager", () => {
  const config = `--config.file=${file("alertmanager.yml")}`;

  it("sends what is critical to the pager, and the watchdog to whoever misses it", async () => {
    await run("amtool", ["check-config", file("alertmanager.yml")]);
    const receiver = async (...labels: string[]): Promise<string> =>
      (await run("amtool", ["config", "routes", "test", config, ...labels])).stdout.trim();
    expect(await receiver("alertname=GpuLost", "severity=critical")).toBe("pager");
    expect(await receiver("alertname=GpuSlowed", "severity=warning")).toBe("chat");
    expect(await receiver("alertname=RingriftWatchdog", "severity=info")).toBe("dead-mans-switch");
    expect(await receiver("alertname=RingriftWatchdog", "severity=none")).toBe("dead-mans-switch-of-servers");
  });

  it("is quiet about what follows from a node or a server that does not answer, and about nothing else", async () => {
    const port = await freePort();
    const alertmanager = startCommand(
      "prometheus-alertmanager",
      [
        config,
        `--storage.path=${folder}`,
        `--web.listen-address=127.0.0.1:${port}`,
        "--cluster.listen-address=",
      ],
      {},
    );
    const url = `http://127.0.0.1:${port}/api/v2/alerts`;
    await waitFor(
      "Alertmanager to answer",
      async () => ((await fetch(url)).ok ? true : null),
      () => alertmanager.output(),
    );
    const alert = (kind: string, labels: Readonly<Record<string, string>>) => ({
      labels: { alertname: alertName(kind), cluster: "main", severity: "critical", ...labels },
    });
    const standForNode = Object.entries(faultCatalog).filter(([, { explains }]) => explains === "node");
    const alerts = [
      ...standForNode.flatMap(([kind]) => [
        alert(kind, { node: kind }),
        alert("gpu_lost", { node: kind, subject: "gpu:0000:3b:00.0" }),
      ]),
      alert("gpu_lost", { node: "gpu-9" }),
      alert("no_leader", {}),
      // A server that was never seen has no node of its own.
      alert("server_down", {}),
      alert("ringrift_server_down", { instance: "10.0.0.1:8790" }),
      alert("ringrift_agent_down", { node: "node_down" }),
    ];
    const body = JSON.stringify(alerts);
    await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body });
    const expected = [
      ...standForNode.map(([kind]) => `GpuLost ${kind}`),
      "RingriftAgentDown node_down",
      "RingriftServerDown undefined",
    ].sort();
    let inhibited: readonly string[] = [];
    await waitFor(
      "the alerts to be judged",
      async () => {
        const listed = (await (await fetch(url)).json()) as readonly {
          readonly labels: Readonly<Record<string, string>>;
          readonly status: { readonly state: string };
        }[];
        inhibited = listed
          .filter(({ status }) => status.state === "suppressed")
          .map(({ labels }) => `${labels.alertname} ${labels.node}`)
          .sort();
        // It answers before it has compared the alerts with one another.
        return listed.length === alerts.length && inhibited.length >= expected.length ? true : null;
      },
      () => inhibited.join(", "),
    );
    expect(inhibited).toEqual(expected);
    await alertmanager.kill("SIGTERM");
  });
});
