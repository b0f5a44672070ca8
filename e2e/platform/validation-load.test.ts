import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { createValidationCheck, inspectHost } from "@ringrift/maintenance/internal";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterEach, expect, it, vi } from "vitest";
import { freePort, startCluster } from "../harness/cluster/cluster.ts";
import {
  killLeftovers,
  mainOf,
  type Program,
  startCommand,
  startProgram,
} from "../harness/cluster/program.ts";
import { type IdleHost, idleHost } from "../harness/hosts/idle-host.ts";

const patient = { timeout: 90_000 };
const validate = ({ host }: IdleHost): Program =>
  startProgram("cli", ["validate", "--local", "--json"], host.environment());

afterEach(killLeftovers);

it("lists no job and raises no fault for test load, but still reports a lost GPU", patient, async () => {
  const node = idleHost();
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: () => node.host,
    agentEnv: { RINGRIFT_HEALTH_CHECK_INTERVAL: "1" },
  });
  const detail = async (): Promise<NodeDetail["node"]> =>
    ((await (await fetch(`${cluster.servers[0]?.url}/v1/nodes/agent-1`)).json()) as NodeDetail).node;
  const gpuFaults = async (): Promise<readonly string[]> =>
    (await detail()).faults.map(({ kind }) => kind).filter((kind) => kind.startsWith("gpu"));
  try {
    node.host.setTests({ hangs: true });
    const cli = validate(node);
    await expect.poll(async () => (await detail()).gpus?.[0]?.temperatureCelsius, patient).toBe(87);
    expect([(await detail()).jobs, await gpuFaults()]).toEqual([[], []]);
    node.host.begin("lost", [1]);
    await expect.poll(gpuFaults, patient).toContain("gpu_lost");
    node.host.setTests({});
    expect(await cli.exited).toBe(2);
    expect((await cluster.servers[0]?.events())?.filter(({ name }) => name.startsWith("JOB"))).toEqual([]);

    // The same load without a validation is a job.
    node.host.setTests({ hangs: true });
    startCommand(join(node.hostRoot, "usr/bin/dcgmi"), [], {});
    await expect.poll(gpuFaults, patient).toContain("gpu_overheating");
    expect((await detail()).jobs).toHaveLength(1);
  } finally {
    await cluster.stop();
  }
});

it.each([
  ["SIGINT", 130],
  ["SIGKILL", "SIGKILL"],
] as const)("leaves no test and no lock behind after %s", patient, async (signal, exit) => {
  const node = idleHost();
  node.host.setTests({ hangs: true });
  const cli = validate(node);
  await node.started();
  cli.process.kill(signal);
  expect(await cli.exited).toBe(exit);
  expect(createValidationCheck(node)()).toBe(false);
  // The simulated dcgmi stops its diagnostic only on SIGTERM.
  await expect.poll(async () => (await inspectHost(node)).occupied, patient).toBeNull();
  await vi.waitUntil(() => !existsSync(join(node.hostRoot, "usr/share/gpu-tests/running")), patient);
  node.host.setTests({});
  expect(await validate(node).exited).toBe(0);
});

it("finds the host empty despite a hung nvidia-smi and the driver's daemons", {
  timeout: 180_000,
}, async () => {
  const node = idleHost();
  node.host.hang(true);
  const pid = node.host.startProcess("nvidia-persiste");
  mkdirSync(join(node.hostRoot, `proc/${pid}/fd`));
  symlinkSync("/dev/nvidia0", join(node.hostRoot, `proc/${pid}/fd/3`));
  node.write(`proc/${pid}/status`, "\nUid:\t116");
  expect((await inspectHost(node)).occupied).toBeNull();
  node.write(`proc/${pid}/status`, "\nUid:\t1000");
  expect((await inspectHost(node)).occupied).toContain(`Process ${pid}`);
});

it("runs the host's programs inside its root, and does not mistake them for jobs", patient, async () => {
  const node = idleHost();
  for (const name of ["bin", "lib", "lib64"]) symlinkSync(`usr/${name}`, join(node.hostRoot, name));
  node.write(
    "smi",
    `#!/bin/sh\ncd "\${0%/*}"\n[ -s pid ] || exec cat query\nsed "s|<processes>|&<process_info><pid>$(cat pid)</pid></process_info>|" query\necho >> seen`,
  );
  node.write(
    "opt/burn",
    "#!/bin/sh\nexec 3> /dev/nvidia0\necho $$ > /pid\nuntil [ -e /seen ] && [ $(wc -l < /seen) -ge 2 ]; do sleep 0.1; done\necho $0",
  );
  node.configure({
    dcgm: { enabled: false },
    nccl: { enabled: false },
    tests: [{ name: "burn", command: ["/opt/burn"] }],
  });
  const script =
    'cd "$RINGRIFT_HOST_ROOT" && cp usr/share/nvidia-smi/query . && mount -o bind,ro /usr usr && mount --bind /proc proc && "$@"';
  const cli = startCommand(
    "unshare",
    [
      "--mount",
      "--pid",
      "--kill-child",
      "--mount-proc",
      "sh",
      "-c",
      script,
      "sh",
      process.execPath,
      mainOf("cli"),
      "validate",
      "--local",
    ],
    { ...node.host.environment(), RINGRIFT_NVIDIA_SMI: join(node.hostRoot, "smi") },
  );
  expect(await cli.exited, cli.output()).toBe(0);
  expect(cli.output()).toContain(" /opt/burn");
});

it("reports an invalid file as a configuration error, also in doctor", patient, async () => {
  const node = idleHost();
  node.configure({ dcgm: { level: 9 } });
  expect(await validate(node).exited).toBe(78);
  const [server, agent] = [await freePort(), await freePort()];
  const doctor = startProgram("cli", ["doctor"], {
    ...node.host.environment(),
    RINGRIFT_DATA_DIR: node.hostRoot,
    RINGRIFT_SERVERS: `127.0.0.1:${server}`,
    RINGRIFT_AGENT_PORT: String(agent),
  });
  await doctor.exited;
  expect(doctor.output()).toMatch(/maintenance file.*dcgm.level/s);
});
