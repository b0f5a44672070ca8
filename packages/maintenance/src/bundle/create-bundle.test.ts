import { execFileSync } from "node:child_process";
import { existsSync, linkSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { filesOf, hostWith } from "./bundle.test.kit.ts";
import type { BundleOptions, BundleRequest } from "./bundle-options.ts";
import { createBundle } from "./create-bundle.ts";
import { maxFileBytes, readTail } from "./host-files.ts";

const agent = "data/node-agent/gpu-7";
const report = "nvidia-bug-report.log.gz";
const script = "usr/bin/nvidia-bug-report.sh";
const smi = (processes: string = ""): string => `echo '<?xml version="1.0" ?>
<nvidia_smi_log><driver_version>580.1</driver_version><gpu id="00000000:1B:00.0"><product_name>H100</product_name>
<serial>1650001</serial><uuid>GPU-a</uuid><processes>${processes}</processes></gpu></nvidia_smi_log>'`;
const lost = {
  id: "GPU-b",
  place: "0000:3b:00.0",
  name: "1",
  serial: "1650002",
  model: "H100",
  size: 1,
  accepted: false,
};
const baseline = { [`${agent}/parts.json`]: JSON.stringify({ version: 1, parts: { gpu: [lost] } }) };

async function collect(
  host: BundleOptions,
  request?: BundleRequest,
): Promise<Record<"files" | "statuses", Readonly<Record<string, string>>>> {
  const { archive, manifest } = await createBundle(host, new Date(), request);
  return {
    files: await filesOf(archive),
    statuses: Object.fromEntries(manifest.files.map(({ file, status }) => [file, status])),
  };
}

/** Interrupts the collection once a tool has created the file `hangs`. */
function onceHanging({ hostRoot }: BundleOptions): AbortSignal {
  const interrupt = new AbortController();
  void vi
    .waitUntil(() => existsSync(join(hostRoot, "hangs")), { timeout: 20_000 })
    .then(() => setImmediate(() => interrupt.abort()));
  return interrupt.signal;
}

describe("a support bundle", () => {
  it("summarizes present and lost GPUs, kernel lines and validations", async () => {
    const gpus = [
      { index: 1, uuid: "GPU-b", serial: "1650002", outcome: "failed", summary: "Memory \x1b[2Jerror" },
    ];
    const running = {
      id: "v2",
      by: "",
      alert: null,
      scheduler: null,
      bootId: null,
      startedAt: 60,
      finishedAt: null,
      result: null,
    };
    const data = {
      ...running,
      id: "v1",
      nodeId: "gpu-7",
      startedAt: 0,
      result: { outcome: "failed", summary: "dcgm failed", tests: [], gpus },
    };
    const event = {
      seq: 1,
      emitter: "gpu-7",
      start: 1,
      number: 1,
      name: "VALIDATION_FINISHED",
      time: 1e300,
      epoch: null,
      data,
    };
    const { files, statuses } = await collect(
      hostWith({
        ...baseline,
        "usr/bin/nvidia-smi": smi(),
        "usr/bin/ipmitool": 'echo "$*"',
        "sys/class/dmi/id/product_serial": "CHASSIS9\n",
        "dev/kmsg": "NVRM: Xid (PCI:0000:3b:00): 79\n",
        [`${agent}/events.jsonl`]: `${JSON.stringify(event)}\n{"seq":`,
        [`${agent}/maintenance.json`]: JSON.stringify({ validation: running }),
      }),
    );
    for (const text of [
      "System serial:  CHASSIS9",
      "NVIDIA driver:  580.1",
      "Serial number 1650001, UUID GPU-a",
      "GPU 1: LOST, not listed by nvidia-smi\n  Serial number 1650002, UUID GPU-b",
      "Xid (PCI:0000:3b:00): 79",
      "Failed: dcgm failed\n  GPU 1 (serial number 1650002): Memory error\n1970-01-01T00:01:00Z  Starting",
    ])
      expect(files["summary.txt"]).toContain(text);
    expect(files["bmc-events.txt"]).toBe("sel list\n");
    expect(statuses).toMatchObject({ [report]: "missing", "services.log": "missing" });
  });

  it("reports what it could not read as unknown", async () => {
    const { files } = await collect(
      hostWith({ ...baseline, "usr/bin/nvidia-smi": "echo Unknown Error; exit 15" }),
    );
    expect(files["nvidia-smi/query.xml"]).toBe("Unknown Error\n");
    expect(files["summary.txt"]).toContain("GPU 1: state unknown\n  Serial number 1650002");
    expect(files["summary.txt"]).not.toContain("None found");
  });

  it("contains no secret that tools or logs repeat, even in NVIDIA's compressed report", async () => {
    const secrets = ["api", "viewer", "proxy", "rules", "stored", "mesh".padEnd(60, "x")].map(
      (name) => `CANARY${name}`,
    );
    const leak = `NVRM ${secrets.join(" ")} https://hooks.example.org/CANARYurl\n`;
    const copy = 'env; cat "$root/dev/kmsg"';
    const host = hostWith({
      "etc/ringrift/ringrift.yaml": "viewerTokenFile: 'viewer' # comment\nrulesFile: rules\n{ invalid",
      "etc/ringrift/api.token": "CANARYapi\n",
      "etc/ringrift/viewer": "CANARYviewer\n",
      "etc/ringrift/rules": "receivers: { night: { type: pagerduty, target: CANARYrules } }",
      "etc/ringrift/mesh.keys": `k1:${secrets.at(-1)}\n`,
      proxy: "CANARYproxy",
      "data/health-server/a/cluster.json": JSON.stringify({
        value: JSON.stringify({ target: "CANARYstored" }),
      }),
      [`${agent}/condition.json`]: JSON.stringify({ checks: { gpu: leak }, ranks: ["CANARYjob"] }),
      [`${agent}/other.json`]: "CANARYother",
      [`${agent}/events.jsonl`]: leak,
      "dev/kmsg": leak,
      "usr/bin/journalctl": `${copy}; exit 1`,
      // Longer than one block.
      [script]: `(${copy}) | gzip > "$2.gz"; yes "$(cat "$root/dev/kmsg")" | head -n 8000 | gzip >> "$2.gz"`,
    });
    vi.stubEnv("RINGRIFT_PROXY_SECRET_FILE", join(host.hostRoot, "proxy"));
    vi.stubEnv("ANYTHING", "CANARYenvironment");
    const { files } = await collect(host);
    expect(files["agent/check-faults.json"]).toContain("NVRM");
    expect(files[report]?.match(/^NVRM/gm)).toHaveLength(8001);
    expect(new Set(JSON.stringify(files).match(/CANARY\w*/g))).toEqual(new Set());
  });

  it("keeps the partial output of a tool that hangs", async () => {
    const host = hostWith({
      "usr/bin/ipmitool": `printf 'first\\nsecond, cut'; touch "$root/hangs"; sleep 600`,
      [script]: "",
    });
    const { files, statuses } = await collect(host, { signal: onceHanging(host) });
    expect(files["bmc-events.txt"]).toBe("first\n");
    expect(statuses).toMatchObject({
      "bmc-events.txt": "interrupted",
      [report]: "interrupted",
      "system.txt": "collected",
    });
  });

  it("keeps the readable part of NVIDIA's report if the script hangs while writing", async () => {
    const host = hostWith({
      [script]: 'seq 50000 | gzip | head -c 80000 > "$2.gz"; touch "$root/hangs"; sleep 600',
    });
    const { files, statuses } = await collect(host, { signal: onceHanging(host) });
    expect(files[report]).toContain("\n30000\n");
    expect(statuses[report]).toBe("interrupted");
  });

  it("keeps everything else when NVIDIA's script times out", async () => {
    const { statuses } = await collect(hostWith({ ...baseline, [script]: "sleep 600" }), {
      bugReportTimeoutMs: 20,
    });
    expect(statuses).toMatchObject({ [report]: "timed_out", "agent/parts.json": "collected" });
  });

  it.each([
    ["idle", smi(), ""],
    [
      "busy",
      smi("<process_info><pid>7</pid><process_name>python</process_name></process_info>"),
      "--safe-mode",
    ],
    ["unknown", "exit 15", "--safe-mode"],
  ])("chooses the mode of NVIDIA's script for %s GPUs", async (_, query, mode) => {
    const { files } = await collect(
      hostWith({ "usr/bin/nvidia-smi": query, [script]: 'printf %s "$3" > "$2"' }),
    );
    expect(files[report]).toBe(`${mode}\n`);
  });

  it("runs no tool from outside the host's root", async () => {
    const other = hostWith({ "usr/bin/ipmitool": "", [script]: "" });
    vi.stubEnv("PATH", `${other.hostRoot}/usr/bin:${process.env.PATH}`);
    expect((await collect(hostWith({}))).statuses).toMatchObject({
      "bmc-events.txt": "missing",
      [report]: "missing",
    });
    vi.unstubAllEnvs();
  });

  it("follows no links and waits for no FIFO in the agent's directory", async () => {
    const host = hostWith({ "private/events.jsonl": "CANARY", shadow: "CANARY" });
    const path = (name: string): string => join(host.hostRoot, name);
    mkdirSync(path(agent), { recursive: true });
    symlinkSync(path("private/events.jsonl"), path(`${agent}/events.jsonl`));
    symlinkSync(path("private"), path("data/node-agent/gpu-8"));
    linkSync(path("shadow"), path(`${agent}/parts.json`));
    execFileSync("mkfifo", [path(`${agent}/maintenance.json`)]);
    for (const nodeId of ["gpu-7", "gpu-8"]) {
      const { files, statuses } = await collect({ ...host, nodeId });
      expect(JSON.stringify(files)).not.toContain("CANARY");
      expect(statuses["agent/events.jsonl"]).toBe("failed");
    }
  });

  it("keeps the last whole lines of a large file, and states the truncation", async () => {
    const { hostRoot } = hostWith({ log: `${"x".repeat(maxFileBytes)}\nlast\n` });
    expect(await readTail(join(hostRoot, "log"))).toMatchObject({
      status: "truncated",
      content: Buffer.from("last\n"),
    });
  });
});
