import { readFileSync, rmSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { validateHost } from "@ringrift/maintenance";
import { createValidationCheck, inspectHost } from "@ringrift/maintenance/internal";
import { createHostParts, createProbes, runProbe } from "@ringrift/probes";
import { createFault } from "@ringrift/protocol";
import { type ValidationResult, validationResultSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type IdleHost, idleHost } from "../harness/hosts/idle-host.ts";

const job = { id: 7, name: "training" };
const untested = (text: string): object => ({
  outcome: "could_not_test",
  summary: expect.stringContaining(text),
  nextStep: expect.any(String),
});

async function validate(node: IdleHost, assumeDrained = false): Promise<ValidationResult> {
  return validationResultSchema.parse(await validateHost({ ...node, assumeDrained }));
}

function setFailedRecoveries({ host, write }: IdleHost, count: number): void {
  write(
    "usr/share/nvidia-smi/link-errors",
    `GPU 1: H100 (UUID: ${host.gpus[1]?.uuid})\nLink 0: Link recovery failed events: ${count}`,
  );
}

it("runs the configured tests, and reports each test and GPU", async () => {
  const node = idleHost();
  node.host.setTests({ failingGpus: [1] });
  node.configure({
    dcgm: { level: 3, host: "engine:5555", args: ["-p", "a=b"] },
    nccl: { args: ["-n", "5"] },
    tests: [
      { name: "echo", command: ["echo", "$HOME;"] },
      { name: "missing", command: ["/no/such/test"] },
      { name: "plain-file", command: ["/etc/passwd"] },
      { name: "slow", command: ["sleep", "60"], timeoutSeconds: 0.1 },
    ],
  });
  expect(await validate(node)).toMatchObject({
    outcome: "failed",
    tests: [
      { outcome: "failed" },
      { outcome: "passed" },
      { outcome: "passed", summary: "$HOME;" },
      untested("not found"),
      untested("EACCES"),
      untested("Timed out"),
    ],
    gpus: [
      { outcome: "passed" },
      { outcome: "failed", uuid: node.host.gpus[1]?.uuid, serial: expect.any(String) },
    ],
    bandwidth: {
      busBytesPerSecond: 470e9,
      setup: expect.stringMatching(/^2 x NVIDIA H100.*parameters \w{8}$/),
    },
  });
  expect(node.host.testCalls()).toEqual([
    "dcgmi diag -r 3 -j --host engine:5555 -p a=b --timeout 3630",
    "all_reduce_perf -b 1G -e 1G -f 2 -g 2 -c 1 -n 5",
  ]);
});

it.each<[string, (node: IdleHost) => unknown]>([
  ["are using GPUs", ({ host }) => host.submit(job)],
  ["Slurm job 7 is running", ({ host }) => host.startProcess("slurmstepd", "slurmstepd: [7.batch]")],
])("aborts, and then refuses, with: %s", async (reason, startJob) => {
  const node = idleHost();
  node.host.startProcess("slurmstepd", "/usr/sbin/slurmstepd\0infinity");
  node.host.setTests({ hangs: true });
  const running = validate(node);
  await node.started();
  startJob(node);
  expect(await running).toMatchObject(untested(reason));
  expect(await validate(node)).toMatchObject(untested(reason));
  expect(node.host.testCalls()).toHaveLength(1);
});

it("runs one validation at a time, and fails a GPU that is lost during or before it", async () => {
  const node = idleHost();
  node.host.setTests({ hangs: true });
  const running = validate(node);
  await node.started();
  expect(await validate(node)).toMatchObject(untested("Another validation"));
  expect((await inspectHost(node)).occupied).toBe("A validation is running.");
  node.host.begin("lost", [0]);
  node.host.setTests({});
  const lost = { outcome: "failed", gpus: [{ index: 0, outcome: "failed" }, { index: 1 }] };
  expect(await running).toMatchObject(lost);
  expect(createValidationCheck(node)()).toBe(false);
  expect(await validate({ ...node, expectedGpus: null })).toMatchObject(lost);
  node.host.reboot();
  expect((await validate(node)).outcome).toBe("passed");
});

it("decides by open devices whether a host with lost GPUs is empty", async () => {
  const node = idleHost();
  node.host.submit(job);
  node.host.begin("lost");
  expect((await inspectHost(node)).occupied).toContain("have GPUs open");
  node.host.endJobs();
  expect(await inspectHost(node)).toEqual({
    occupied: null,
    scheduler: null,
    hostsServer: false,
    hasRebootCommand: false,
  });
  expect(await validate(node)).toMatchObject({ outcome: "failed", tests: [] });
  rmSync(join(node.hostRoot, "proc/2"), { recursive: true });
  expect((await inspectHost(node)).occupied).toContain("unknown");
});

it("finds a server by its data, unit, pod or process", async () => {
  const node = idleHost();
  for (const path of [
    "var/lib/ringrift/health-server",
    "etc/systemd/system/multi-user.target.wants/ringrift-server.service",
    "var/log/pods/default_ringrift-server-0_1",
  ]) {
    node.write(path, "");
    expect((await inspectHost(node)).hostsServer, path).toBe(true);
    rmSync(join(node.hostRoot, path));
  }
  node.host.startProcess("node", "node\0/usr/local/bin/ringrift\0agent");
  expect((await inspectHost(node)).hostsServer).toBe(false);
  node.host.startProcess("node", "node\0/usr/local/bin/ringrift\0server");
  expect((await inspectHost(node)).hostsServer).toBe(true);
});

it("assumes a drain only where no scheduler can be asked", async () => {
  const node = idleHost();
  node.host.startProcess("slurmd");
  node.write("usr/bin/scontrol", `#!/bin/sh\necho 'NodeName=${node.nodeId} State=IDLE'`);
  expect(await validate(node, true)).toMatchObject(untested("not drained"));
  node.write("usr/bin/scontrol", "#!/bin/sh\nexit 1");
  expect(await validate(node)).toMatchObject(untested("Failed to verify"));
  node.host.startProcess("kubelet");
  expect(await validate(node)).toMatchObject(untested("kubelet"));
  expect(node.host.testCalls()).toEqual([]);
  expect((await validate(node, true)).outcome).toBe("passed");
});

it.each<[string, (node: IdleHost) => unknown]>([
  [
    "Xid 48",
    ({ host }) =>
      host.log(`NVRM: Xid (PCI:${host.gpus[1]?.busId.slice(0, -2)}): 48, An uncorrectable ECC error`),
  ],
  ["failed to recover", (node) => setFailedRecoveries(node, 4)],
  ["nvme0", ({ hostRoot }) => rmSync(join(hostRoot, "sys/class/nvme/nvme0"), { recursive: true })],
])("fails a node on which the health checks find a fault after the tests: %s", async (fault, inject) => {
  const node = idleHost();
  setFailedRecoveries(node, 3);
  node.host.setTests({ hangs: true });
  const running = validate(node);
  await node.started();
  inject(node);
  node.host.setTests({});
  expect(await running).toMatchObject({
    outcome: "failed",
    summary: expect.stringContaining(fault),
    nextStep: expect.not.stringMatching(/BUS_ID|NODE|Drain the node/),
  });
});

it("includes the faults that the agent has recorded in this boot", async () => {
  const node = idleHost();
  const file = "var/lib/ringrift/node-agent/gpu-1/condition.json";
  const faults = [
    createFault("nvlink_errors", `gpu:${node.host.gpus[1]?.busId}`, "NVLink 14 keeps recovering"),
  ];
  node.write(file, JSON.stringify({ checks: { gpu: { faults } } }));
  expect(await validate(node)).toMatchObject({
    outcome: "failed",
    gpus: [{ outcome: "passed" }, { outcome: "failed" }],
  });
  utimesSync(join(node.hostRoot, file), 0, 0);
  expect(await validate(node)).toMatchObject({
    outcome: "passed",
    summary: expect.stringContaining("not judged"),
  });
});

it("remembers what the agent knew: a drive and a logged error that are both gone", async () => {
  const node = idleHost();
  const directory = "var/lib/ringrift/node-agent/gpu-1";
  const [kernelLog, kernelLogMemory] = [
    join(node.hostRoot, "dev/kmsg"),
    join(node.hostRoot, directory, "kernel-log.json"),
  ];
  const save = (saved: object): void => node.write(`${directory}/parts.json`, JSON.stringify(saved));
  const parts = createHostParts({ load: () => null, save, flushed: async () => {} });
  node.host.log("BUG: kernel NULL pointer dereference, address: 0000000000000008");
  const probes = createProbes({ ...node, parts, kernelLog, kernelLogMemory });
  await Promise.all(probes.map((probe) => runProbe(probe)));
  for (const probe of probes) probe.close?.();
  const saved = readFileSync(kernelLogMemory, "utf8");
  node.write("dev/kmsg", "");
  rmSync(join(node.hostRoot, "sys/class/nvme/nvme0"), { recursive: true });
  expect(await validate(node)).toMatchObject({
    outcome: "failed",
    summary: expect.stringContaining("and 1 more"),
  });
  expect(readFileSync(kernelLogMemory, "utf8")).toBe(saved);
});

it("notices a job that only a slow nvidia-smi can show", async () => {
  const node = idleHost();
  node.host.setTests({ hangs: true });
  const running = validate(node);
  await node.started();
  const listed = `<process_info><pid>${node.host.startProcess("python3")}</pid></process_info>`;
  node.write(
    "usr/bin/nvidia-smi",
    `#!/bin/sh\nsleep 5\nsed 's|<processes>|&${listed}|' '${node.hostRoot}/usr/share/nvidia-smi/query'`,
  );
  expect(await running).toMatchObject(untested("(python3) is using a GPU"));
});
