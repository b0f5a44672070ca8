import type { FabricStatus, FabricStep, ValidationResult } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { GpuHost, jobStep } from "../../host/gpu-host.test.kit.ts";
import type { FabricLink } from "../../host-actions.ts";
import * as health from "../host-health.ts";
import { runValidation } from "../run-validation.ts";
import * as processes from "../test-process.ts";
import { addAdapters, perftestCalls, simulatedPerftest } from "./rdma-host.test.kit.ts";

const site = { name: "site", command: ["ringrift-stand-in"] };
const never = new AbortController().signal;

interface Setup {
  readonly rdma?: object;
  readonly tests?: readonly object[];
  readonly devices?: object;
  readonly ports?: number;
  readonly hasPerftest?: boolean;
}

function hostFor({ rdma, tests = [site], devices = {}, ports = 2, hasPerftest = true }: Setup): GpuHost {
  const disabled = { enabled: false };
  const config = {
    dcgm: disabled,
    nccl: disabled,
    tests,
    rdma: { tcpPort: 18_720, interface: "lo", ...rdma },
  };
  const files = {
    "etc/ringrift/maintenance.yaml": JSON.stringify(config),
    "perftest.json": JSON.stringify(devices),
  };
  const host = new GpuHost({ files });
  if (hasPerftest) host.install(simulatedPerftest);
  addAdapters(
    host.options.hostRoot,
    Array.from({ length: ports }, (_, index) => ({ name: `mlx5_${index}` })),
  );
  return host;
}
const validate = (setup: Setup): Promise<ValidationResult> =>
  runValidation(hostFor(setup).options, () => {}, never);

beforeEach(() => {
  const healthy = { faults: [], agentFaults: [], timedOut: [], incomplete: [], isBooting: false };
  vi.spyOn(health, "createHealthReader").mockReturnValue(async () => healthy);
});

describe("the loopback test", () => {
  it("fails a port that is slow twice", async () => {
    const { options } = hostFor({
      devices: { mlx5_1: { loopback: 0.5 } },
      rdma: { args: ["--tclass", "106"] },
    });
    const { outcome, summary } = await runValidation(options, () => {}, never);
    expect([outcome, summary]).toEqual(["failed", expect.stringContaining("rdma: mlx5_1/1 has 195 Gb/s")]);
    const listeners = perftestCalls(options.hostRoot).filter(({ args }) => !args.endsWith("127.0.0.1"));
    expect(listeners.map(({ args }) => args)).toEqual(
      [0, 1, 1].map((port) => `-F --report_gbits -D 4 --tclass 106 -d mlx5_${port} -i 1 -p 1872${port}`),
    );
  });

  it.each<[string, Setup, string]>([
    ["perftest is missing", { hasPerftest: false }, "ib_write_bw was not found"],
    [
      "perftest cannot start",
      { ports: 1, devices: { mlx5_0: { error: "Couldn't allocate MR" } } },
      "allocate MR",
    ],
    ["a configured port is missing", { rdma: { ports: ["mlx5_9"] } }, "mlx5_9"],
  ])("is only a note if %s, unless it is enabled explicitly", async (_, setup, reason) => {
    const text = expect.stringContaining(reason);
    expect(await validate(setup)).toMatchObject({
      outcome: "passed",
      tests: [{ name: "site" }],
      notes: [text],
    });
    const required = await validate({ ...setup, rdma: { ...setup.rdma, enabled: true } });
    expect(required).toMatchObject({ outcome: "could_not_test", summary: text });
  });

  it.each<[string, Setup, string[]]>([
    ["the host has no ports", { ports: 0 }, ["site"]],
    ["it is disabled", { rdma: { enabled: false } }, ["site"]],
    ["a site test has its name", { tests: [{ ...site, name: "rdma" }] }, ["rdma"]],
    ["it would be the only test", { tests: [] }, []],
  ])("is left out if %s", async (_, setup, names) => {
    const { tests, notes } = await validate(setup);
    expect([tests.map(({ name }) => name), notes]).toEqual([names, undefined]);
  });
});

describe("a fabric test", () => {
  async function start(setup: Setup) {
    const host = hostFor({ ports: 1, ...setup });
    const abort = new AbortController();
    const statuses: FabricStatus[] = [];
    let listener = (_: FabricStep): void => {};
    const link: FabricLink = {
      onStep: (next) => {
        listener = next;
      },
      report: (status) => statuses.push(status),
    };
    const result = runValidation(host.options, () => {}, abort.signal, link);
    await vi.waitUntil(() => statuses.length > 0, 10_000);
    const calls = () => perftestCalls(host.options.hostRoot);
    return { host, abort, statuses, result, calls, send: (step: FabricStep) => listener(step) };
  }
  type Node = Awaited<ReturnType<typeof start>>;
  async function listen(node: Node): Promise<void> {
    node.send({ role: "listen", ports: [0] });
    await vi.waitUntil(() => node.calls().some(({ isRunning }) => isRunning), 10_000);
  }

  it("measures a hung transfer as 0, and stops both sides", async () => {
    const target = await start({ devices: { mlx5_0: { in: 0 } } });
    const writer = await start({ rdma: { tcpPort: 18_730, timeoutSeconds: 2, args: ["-D", "0"] } });
    expect(target.statuses[0]?.endpoint).toMatchObject({
      address: "127.0.0.1",
      setup: "1 x 400 Gb/s InfiniBand, perftest 6.06, default parameters, 30 s timeout",
    });
    await listen(target);
    writer.send({ role: "write", id: "t1", address: "127.0.0.1", targets: [{ port: 0, tcpPort: 18_720 }] });
    await vi.waitUntil(() => writer.statuses.length > 1, 20_000);
    expect(writer.statuses[1]?.written).toEqual({ id: "t1", measurements: [{ bytesPerSecond: 0 }] });
    const port = { rail: 0, port: "mlx5_0/1", summary: "Receives no data." };
    target.send({ role: "finish", ports: [{ ...port, outcome: "failed" }] });
    writer.send({ role: "finish", ports: [{ ...port, outcome: "passed" }] });
    expect(await target.result).toMatchObject({
      outcome: "failed",
      summary: "fabric: mlx5_0/1: Receives no data.",
    });
    expect(await writer.result).toMatchObject({ outcome: "passed", tests: [{ name: "fabric" }], gpus: [] });
    expect([...target.calls(), ...writer.calls()].filter(({ isRunning }) => isRunning)).toEqual([]);
  });

  it("does not take a hang without a connection for a dead link", async () => {
    const writer = await start({ rdma: { timeoutSeconds: 2, args: ["-D", "0"] } });
    writer.host.install({ "usr/bin/ib_write_bw": "exec sleep 30" });
    writer.send({ role: "write", id: "t1", address: "127.0.0.1", targets: [{ port: 0, tcpPort: 18_740 }] });
    await vi.waitUntil(() => writer.statuses.length > 1, 20_000);
    expect(writer.statuses[1]?.written?.measurements).toEqual([
      { problem: expect.stringContaining("firewall") },
    ]);
    writer.abort.abort("Done.");
    await writer.result;
  });

  it("lets a test run for its duration, however short the timeout is", async () => {
    const writer = await start({ rdma: { timeoutSeconds: 2, args: ["--duration=9"] } });
    const run = vi.spyOn(processes, "runTestProcess").mockRejectedValue(new Error("Not started."));
    writer.send({ role: "write", id: "t1", address: "127.0.0.1", targets: [{ port: 0, tcpPort: 18_740 }] });
    await vi.waitUntil(() => writer.statuses.length > 1);
    expect(run.mock.lastCall?.[0].timeoutSeconds).toBe(11);
    run.mockRestore();
    writer.abort.abort("Done.");
    await writer.result;
  });

  it.each<[string, (node: Node) => void]>([
    ["it is aborted", ({ abort }) => abort.abort("Stopped.")],
    ["a job starts", ({ host }) => host.change(jobStep)],
  ])("kills a stuck listener before it ends, if %s", async (_, interrupt) => {
    const node = await start({});
    node.host.install({
      "usr/bin/ib_write_bw": `trap '' TERM; echo "$$ stuck" >>"$root/perftest.log"; exec sleep 30`,
    });
    await listen(node);
    interrupt(node);
    expect(await node.result).toMatchObject({
      outcome: "could_not_test",
      summary: expect.stringContaining("Aborted"),
    });
    expect(node.calls()).toMatchObject([{ isRunning: false }]);
  });
});
