import { lostGpu, member } from "@ringrift/cluster-state/test-kit";
import type { CheckReport, NodeHealth } from "@ringrift/protocol";
import { firstRunSchema, node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { createHost } from "../host.test.kit.ts";
import { composeFirstRun, type FirstRunFacts } from "./first-run.ts";

const observedAt = 1_800_000_000;
const gib = 2 ** 30;

function check(name: string, fields: Partial<CheckReport> = {}): CheckReport {
  return {
    check: name,
    state: "healthy",
    reason: "fine",
    details: {},
    readings: [],
    observedAt,
    durationSeconds: 0,
    ...fields,
  };
}
const reading = (name: string, value: number | null, labels: Readonly<Record<string, string>> = {}) => ({
  name,
  value,
  labels,
  source: "test",
  observedAt,
});

function laptop(fields: Partial<NodeHealth> = {}): NodeHealth {
  return node({
    id: "laptop",
    gpus: [],
    resources: { cpuCores: 8, cpuUtilizationRatio: 0.123, memoryUsedRatio: 0.3, gpuUtilizationRatio: null },
    checks: [
      check("swap", { state: "not_applicable", reason: "this host has no swap" }),
      check("memory", {
        readings: [reading("memory_total_bytes", 16 * gib), reading("memory_available_bytes", 12 * gib)],
      }),
      check("disks", {
        readings: [
          reading("filesystem_size_bytes", 500 * gib, { mount: "/" }),
          reading("filesystem_available_bytes", 125 * gib, { mount: "/" }),
        ],
      }),
      check("kernel-log", { state: "unknown", reason: "it failed to read" }),
    ],
    ...fields,
  });
}

const facts = (fields: Partial<FirstRunFacts> = {}): FirstRunFacts => ({
  headline: { severity: "ok", title: "The node is usable" },
  nodes: [node({ id: "server", role: "server" }), laptop()],
  ownHost: { address: "10.0.0.5", joinOptions: null },
  hasReceivers: false,
  ...fields,
});

it("reports the health, resources and passed checks of a host without GPUs", () => {
  const run = composeFirstRun(facts());
  expect(firstRunSchema.parse(run)).toEqual(run);
  expect(run).toMatchObject({
    title: "This host is healthy",
    text: "2 of 3 checks passed. No GPUs detected on laptop.",
  });
  expect(run?.host?.amounts.map(({ name, amount, of }) => `${name}: ${amount} ${of}`)).toEqual([
    "CPU: 12% of 8 cores busy",
    "Memory: 12 GiB of 16 GiB free",
    "Disk /: 125 GiB of 500 GiB free",
  ]);
  expect(run?.host?.checks.map(({ name, state }) => `${name} ${state}`)).toEqual([
    "Kernel log unknown",
    "Disk space healthy",
    "Memory healthy",
  ]);
});

it("lists next steps, with this host's address if it has one", () => {
  const commands = (fields: Partial<FirstRunFacts>) =>
    composeFirstRun(facts(fields))?.steps.map((step) => step.commands[0]?.command);
  expect(commands({})).toEqual([
    "ringrift start --host 10.0.0.5",
    "ringrift notify add slack URL",
    "ringrift demo",
  ]);
  expect(commands({ ownHost: { address: null, joinOptions: null }, hasReceivers: true })).toEqual([
    "ringrift start --host ADDRESS",
    "ringrift demo",
  ]);
});

it("does not report a host as healthy before all checks have run, and invents no values", () => {
  const nodes = [laptop({ checks: [], resources: null, pendingChecks: ["disk-io"] })];
  const run = composeFirstRun(facts({ nodes }));
  expect(run?.title).toBe("The node is usable");
  expect(run?.text).toMatch(/^0 of 1 checks passed/);
  expect(run?.host?.checks).toEqual([{ name: "Disk I/O", state: "unknown", text: "has not run yet" }]);
  expect(run?.host?.amounts.map(({ amount, usedRatio }) => [amount, usedRatio])).toEqual([
    ["unknown", null],
    ["unknown", null],
  ]);
});

it("reports a host with an informational fault as healthy, but not one in a worse state", () => {
  const remark = { ...lostGpu, severity: "info" } as const;
  expect(composeFirstRun(facts({ nodes: [laptop({ faults: [remark] })] }))?.title).toBe(
    "This host is healthy",
  );
  expect(composeFirstRun(facts({ nodes: [laptop({ state: "degraded" })] }))?.title).toBe(
    "The node is usable",
  );
});

it("shows resource usage, with separate free space for the 2 largest disks", () => {
  const disk = (mount: string, size: number, free: number) => [
    reading("filesystem_size_bytes", size * gib, { mount }),
    reading("filesystem_available_bytes", free * gib, { mount }),
  ];
  const readings = [...disk("/boot", 1, 1), ...disk("/", 100, 25), ...disk("/data", 4096, 3072)];
  const run = composeFirstRun(facts({ nodes: [laptop({ checks: [check("disks", { readings })] })] }));
  expect(run?.host?.amounts.map(({ name, amount, usedRatio }) => [name, amount, usedRatio])).toEqual([
    ["CPU", "12%", 0.123],
    ["Memory", "unknown", null],
    ["Disk /data", "3 TiB", 0.25],
    ["Disk /", "25 GiB", 0.75],
  ]);
});

it("lists at most 30 checks, by ID if they have no display name", () => {
  const names = ["constructor", "my-check", ...Array.from({ length: 40 }, (_, index) => `z${index}`)];
  const checks = composeFirstRun(facts({ nodes: [laptop({ checks: names.map((name) => check(name)) })] }))
    ?.host?.checks;
  expect(checks).toHaveLength(30);
  expect(checks?.slice(0, 2).map(({ name }) => name)).toEqual(["Constructor", "My check"]);
});

it.each([
  ["with a fault", "warning", []],
  ["with a fault that is acknowledged", "ok", [lostGpu]],
] as const)("keeps the headline of a host %s", (_, severity, faults) => {
  const headline = { severity, title: "The node is usable, and so on" };
  const nodes = [laptop({ faults })];
  expect(composeFirstRun(facts({ headline, nodes }))?.title).toBe(headline.title);
});

it("names the host if the server is reachable remotely, and shows the join command", () => {
  const ownHost = { address: "10.0.0.5", joinOptions: "--servers ws://10.0.0.5:8790/mesh" };
  const run = composeFirstRun(facts({ ownHost }));
  expect(run?.title).toBe("laptop is healthy");
  expect(run?.steps[0]?.commands[0]?.command).toBe("ringrift agent --servers ws://10.0.0.5:8790/mesh");
});

it.each([
  ["of several nodes", [laptop(), laptop({ id: "desktop" })]],
  ["of a node that is not responding", [laptop({ link: "down" })]],
])("shows next steps but no host %s", (_, nodes) => {
  const run = composeFirstRun(facts({ nodes }));
  expect(run).toMatchObject({ title: "The node is usable", host: null });
  expect(run?.steps).toHaveLength(3);
});

it.each([
  ["no node has reported", []],
  ["a node has not reported whether it has GPUs", [laptop({ gpus: null })]],
  ["a node should have GPUs", [laptop({ expectedGpus: 8 })]],
  [
    "the agent of a node with GPUs is stopped",
    [laptop(), laptop({ id: "gpu-1", link: "left", expectedGpus: 8 })],
  ],
])("is absent while %s", (_, nodes) => {
  expect(composeFirstRun(facts({ nodes }))).toBeUndefined();
});

it("is the same on the dashboard and in the status until a GPU node joins", () => {
  const host = createHost({
    members: [member("laptop"), member("gpu-1")],
    ownHost: () => ({ address: "10.0.0.5", joinOptions: null }),
  });
  const { overview } = host;
  for (const id of ["laptop", "gpu-1"]) host.report(id, { gpus: [] });
  host.at(11);
  expect(overview.status().firstRun?.steps[0]?.commands[0]?.command).toBe("ringrift start --host 10.0.0.5");
  expect(overview.live(null).firstRun).toEqual(overview.status().firstRun);
  host.report("gpu-1", { gpus: null, expectedGpus: 8, faults: [lostGpu] });
  host.at(12);
  expect([overview.status(), overview.live(null)].map(({ firstRun }) => firstRun)).toEqual([
    undefined,
    undefined,
  ]);
});
