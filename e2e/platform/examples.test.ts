import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { killLeftovers, type Program, startCommand, waitFor } from "../harness/cluster/program.ts";

type Environment = Readonly<Record<string, string>>;

const root = join(import.meta.dirname, "../..");
const directory = mkdtempSync(join(tmpdir(), "ringrift-examples-"));
const read = (file: string): string => readFileSync(join(root, file), "utf8");
const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = ""]) => found);
const readme = read("examples/README.md");
const [setup = "", service = "", gpuCheck = "", monitor = ""] = matches(readme, /```sh\n(.*?)```/gs);
let project = "";

beforeAll(async () => {
  const shell = startCommand("/bin/sh", ["-ec", `cd "$0"\n${setup}pwd`, root], {
    ...process.env,
    TMPDIR: directory,
  });
  project = (await outputOf(shell)).trim().split("\n").at(-1) ?? "";
});
afterAll(async () => {
  await killLeftovers();
  rmSync(directory, { recursive: true, force: true });
});

/** Starts a shell command in the installed project. */
function start(command: string, env: Environment = {}): Program {
  return startCommand("/bin/sh", ["-ec", `cd "$0"; exec ${command}`, project], env);
}

async function outputOf(program: Program, exitCode = 0): Promise<string> {
  expect(await program.exited, program.output()).toBe(exitCode);
  return program.output();
}

it("the service reports a failure and its recovery on all four endpoints", async () => {
  const program = start(service, { RINGRIFT_HEALTH_SERVER_PORT: "0" });
  const [url] = await waitFor("the address", async () => /http:\S+/.exec(program.output()), program.output);
  const get = (path: string): Promise<Response> =>
    fetch(url + path, { headers: { accept: "application/openmetrics-text" } });
  const json = async (path: string): Promise<unknown> => await (await get(path)).json();

  await expect.poll(() => json("/health")).toMatchObject({ status: "unhealthy" });
  expect([(await get("/health")).status, (await get("/ready")).status]).toEqual([200, 503]);
  expect(await json("/status")).toMatchObject({ queueLength: null, health: { details: { errorRate: 1 } } });
  expect(await (await get("/metrics")).text()).toMatch(/^queue_healthy 0\n# EOF$/m);

  mkdirSync(join(project, "queue/job"), { recursive: true });
  await expect.poll(async () => (await get("/ready")).status).toBe(200);
  expect(await json("/status")).toMatchObject({ queueLength: 1, health: { status: "healthy" } });
  expect(await (await get("/metrics")).text()).toMatch(/^queue_healthy 1$.*^queue_length 1$/ms);
  expect(await program.kill("SIGTERM")).toBe(0);
});

const secondGpu = (field: string, value: string): Environment => ({
  NVIDIA_SMI_REPLAY_CHANGES: JSON.stringify([[1, field, value]]),
});

it.each<[string, number, Environment, RegExp]>([
  ["healthy GPUs", 0, {}, /^healthy: 2 GPUs found; nvidia-smi reports no faults\n.*H100/],
  ["a pending row remap", 1, secondGpu("remapped_rows/remapped_row_pending", "Yes"), /^degraded: GPU 1 /],
  [
    "a failed row remap",
    2,
    secondGpu("remapped_rows/remapped_row_failure", "Yes"),
    /^unhealthy: GPU 1 .*: healthy\n.*: unhealthy\n.*replace the GPU/s,
  ],
  ["unreadable output", 3, { NVIDIA_SMI_REPLAY_MODE: "garbage" }, /^unknown: /],
  [
    "a host without GPUs",
    3,
    { RINGRIFT_NVIDIA_SMI: "nvidia-smi", PATH: directory },
    /^No GPUs found(?!.*healthy)/s,
  ],
])("the GPU check reports %s with exit code %i", async (_, exitCode, env, expected) => {
  const host = join(directory, "host");
  for (const tree of ["proc", "sys/bus/pci/devices"]) mkdirSync(join(host, tree), { recursive: true });
  const program = start(gpuCheck.replace("node", `"${process.execPath}"`), {
    RINGRIFT_HOST_ROOT: host,
    RINGRIFT_NVIDIA_SMI: join(root, "packages/probes/fixtures/nvidia-smi-replayer.mjs"),
    NVIDIA_SMI_REPLAY_FILE: join(root, "packages/probes/fixtures/xml/h100-sxm5-v13.xml"),
    NVIDIA_SMI_REPLAY_GPUS: "2",
    ...env,
  });
  expect(await outputOf(program, exitCode)).toMatch(expected);
});

it("the monitor's score falls when its daemon is killed, as shown in the README", async () => {
  const output = await outputOf(start(monitor));
  expect(output).toMatch(/null UNKNOWN.*100 HEALTHY.*39 CRITICAL/s);
  expect([output]).toEqual(matches(readme, /```text\n(.*?)```/gs));
});

it("the defaults read threshold variables, and exit without writing files or starting processes", async () => {
  writeFileSync(
    join(project, "defaults.js"),
    `import { getDaemonManager } from "@ringrift/daemon-supervisor";
    import { getHealthOrchestrator } from "@ringrift/orchestrator";
    import { HealthCheckMixin } from "@ringrift/protocol";
    const sync = new (HealthCheckMixin())();
    for (let i = 0; i < 10; i += 1) i < 2 ? sync.recordError() : sync.recordSuccess();
    getHealthOrchestrator().reportNode("a", { sync: sync.healthCheck() });
    console.log(getDaemonManager().livenessProbe(), getHealthOrchestrator().getNodeHealth("a").state);`,
  );
  const program = start("node --permission --allow-fs-read='*' defaults.js", {
    RINGRIFT_ERROR_RATE_THRESHOLD: "0.1",
  });
  expect(await outputOf(program)).toBe("false degraded\n");
});

describe("documented entry points", () => {
  const packages = "packages/{protocol,scorer,orchestrator,daemon-supervisor}";
  // An @example that starts with an import is a complete program.
  const snippets = globSync([`${packages}/{README.md,src/**/*.ts}`, "docs/reference/libraries.md"], {
    cwd: root,
  })
    .flatMap((source) => {
      const pattern = source.endsWith(".md")
        ? /```ts\n(.*?)```/gs
        : /@example\n( \* import .*?)(?= \* @| \*\/)/gs;
      return matches(read(source), pattern).map((code) => ({ source, code: code.replace(/^ \* ?/gm, "") }));
    })
    .map((snippet, index) => ({ ...snippet, file: `snippet-${index}.ts` }));

  beforeAll(() => {
    for (const { file, code } of snippets) writeFileSync(join(project, file), code);
  });

  it("each appear in an @example", () => {
    const used = snippets.flatMap(({ source, code }) => (source.endsWith(".ts") ? code.split(/\W+/) : []));
    const names = `HealthCheckMixin getErrorRate HealthCheckResult HealthThresholds UnifiedHealthManager
      getSystemHealthScore getSystemHealthLevel SystemHealthLevel setSystemHealthSource HealthCheckOrchestrator
      getHealthOrchestrator getNodeHealth getClusterHealthSummary getDaemonManager getDaemonHealth livenessProbe`;
    expect(names.split(/\s+/).filter((name) => !used.includes(name))).toEqual([]);
  });

  it("type-check against the packed declarations, as do the example programs", async () => {
    const options = "--noEmit --strict --skipLibCheck --module nodenext --target es2024 --types node";
    await outputOf(
      start(`"$TOOLS/.bin/tsc" ${options} --typeRoots "$TOOLS/@types" *.ts`, {
        TOOLS: join(root, "node_modules"),
      }),
    );
  });

  it.each(snippets)("print the commented output: $file from $source", async ({ file, code }) => {
    const expected = matches(code, /console\.log\(.*\); \/\/ (.*\n)/g).join("");
    expect(expected).not.toBe("");
    expect(`\n${await outputOf(start(`node ${file}`))}`).toContain(`\n${expected}`);
  });
});
