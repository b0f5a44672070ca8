import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { freePort } from "../harness/cluster/ports.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { installNode, oldestNodeVersion } from "../harness/releases/installed-node.ts";
import { startEtcd } from "../harness/services/etcd.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "ringrift libraries "));
let oldestNode = "";
/** The tarballs that install alone. */
let alone: readonly string[] = [];
const tarballOf = (name: string): string =>
  alone.find((path) => new RegExp(`/ringrift-${name}-\\d`).test(path)) ?? "";
const packages = readdirSync(join(root, "packages")).filter((name) => name !== "README.md");
/** The other packages have no public API. */
const libraries = packages.filter((name) => existsSync(join(root, "packages", name, "src/index.ts")));
/** A project with all libraries. */
let together = "";
const programNames = ["health-server", "node-agent", "cli"];

// Beside all other system tests, this takes minutes.
beforeAll(async () => {
  oldestNode = await installNode(join(folder, "node"), oldestNodeVersion());
  alone = await pack(...libraries, ...programNames);
  together = await install(...(await pack(...packages, "dashboard", "--together")));
}, 900_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** @returns what the command printed */
async function run(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PATH: `${oldestNode}${delimiter}${process.env.PATH}` };
  const { stdout } = await promisify(execFile)(command, args, { cwd, env }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

/** @returns the paths of the tarballs */
async function pack(...words: readonly string[]): Promise<readonly string[]> {
  const to = mkdtempSync(join(folder, "tarballs "));
  const args = ["--silent", "pack:library", ...words, "--to", to];
  const { stdout } = await promisify(execFile)("npx", ["--yes", "pnpm@12", ...args], { cwd: root });
  return stdout.trim().split("\n");
}

/** @returns the folder, which was empty */
async function install(...tarballs: readonly string[]): Promise<string> {
  const project = mkdtempSync(join(folder, "project "));
  await run(project, "npm", "install", "--no-audit", "--no-fund", "--prefer-offline", ...tarballs);
  return project;
}

/** Type-checks a program and our declarations, and writes `main.mjs`. */
async function compile(project: string, program: string): Promise<void> {
  writeFileSync(join(project, "main.mts"), program);
  const types = ["--types", "node", "--typeRoots", join(root, "node_modules/@types")];
  const check = ["--strict", "--module", "nodenext", "--target", "es2024", "--pretty", "false", ...types];
  const tsc = [join(root, "node_modules/typescript/bin/tsc"), ...check, "main.mts"];
  const problems = await run(project, process.execPath, ...tsc).catch(String);
  // The types of other people's packages are their own matter.
  expect(problems.match(/^(?:node_modules\/@ringrift\/|main\.mts|error ).*/gm)).toBeNull();
}

/** Compiles a program and runs it with the oldest Node. @returns what it printed */
async function checkAndRun(project: string, program: string): Promise<string> {
  await compile(project, program);
  return await run(project, "node", "--no-warnings", "main.mjs");
}

/** The output of each README's example. */
const exampleOutput: Readonly<Record<string, RegExp>> = {
  "cluster-monitor": /^30$/m,
  config: /^0 /m,
  consensus: /^leader: [abc]$/m,
  "daemon-supervisor": /^healthy true$/m,
  diagnosis: /^job 3 CUDA out of memory \(tried to allocate 2 GiB\)$/m,
  "elector-etcd": /^a \d+\.\d+$/m,
  endpoints: /double: 42/,
  files: /^Start \d+$/m,
  history: /name: 'NODE_DOWN'/,
  "http-client": /"status":/,
  "job-tracker": /^4711 failed .*KeyError/m,
  "job-watch": /runs on 0000:3b:00.0/,
  jobs: /^stuck 1 gpu-1$/m,
  "kernel-log": /^xid unhealthy .*fell off the bus/m,
  "kubernetes-client": /^Set KUBECONFIG/,
  usage: /^gpu-17: 5 of 7 jobs failed here, 1 of 20 elsewhere/,
  maintenance: /^Pass --run as root/,
  "mesh-link": /^welcome$/m,
  metrics: /queue_length 3/,
  notify: /ok: true/,
  orchestrator: /disk: \/data is full.*\n50$/m,
  overview: /^No nodes have reported/,
  pipeline: /^healthy\nrunning\n.*paused/s,
  presentation: /^kubectl cordon gpu-1$/m,
  "probe-kit": /^\w+ \/tmp has [\d.]+ GiB free/,
  probes: /^memory \w+ .*^xid /ms,
  "probes-gpu": /^gpu \w+ .*^gpu-memory /ms,
  "probes-host": /^memory \w+ /m,
  program: /Monitoring \S+/,
  protocol: /^degraded error rate 60%/,
  recovery: /^Schedulers: \[/,
  scheduler: /^gpu-1,GPU-1.example$/m,
  scorer: /^86 HEALTHY$/m,
};
/** These examples run until they are stopped. */
const services = ["elector-etcd", "overview", "program"];

describe("the README example, type-checked and run from tarballs with the oldest Node", () => {
  /** Replacements for the ports that the examples use. */
  const ports = new Map<string, string>();
  beforeAll(async () => {
    const [cluster, etcd] = await Promise.all([startCluster({ servers: 1, agents: 0 }), startEtcd(1)]);
    ports.set("8790", new URL(cluster.servers[0]?.url ?? "").port);
    ports.set("2379", new URL(etcd.members[0]?.url ?? "").port);
    ports.set("9000", String(await freePort()));
    return () => Promise.all([cluster.stop(), etcd.stop()]);
  });

  // The mesh example needs three processes, and has its own test.
  it.each(libraries.filter((name) => name !== "mesh"))("%s", async (name) => {
    const expected = exampleOutput[name] ?? expect.unreachable(`Add ${name} to exampleOutput.`);
    const readme = readFileSync(join(together, "node_modules/@ringrift", name, "README.md"), "utf8");
    const [, example = ""] = /```ts\n(.*?)```/s.exec(readme) ?? [];
    const isAlone = new Set(example.match(/"@ringrift\/[\w-]+/g)).size === 1;
    const project = isAlone ? await install(tarballOf(name)) : mkdtempSync(join(together, name));
    if (isAlone) expect(readdirSync(join(project, "node_modules/@ringrift"))).toEqual([name]);
    await compile(
      project,
      example.replace(/\b\d{4}\b/g, (port) => ports.get(port) ?? port),
    );

    const options = { cwd: project, env: { PATH: process.env.PATH, HOME: project }, timeout: 120_000 };
    const child = spawn(join(oldestNode, "node"), ["--no-warnings", "main.mjs"], options);
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => {
        output += text;
        if (services.includes(name) && expected.test(output)) child.kill("SIGKILL");
      });
    const [code, signal] = await once(child, "close");
    expect(output).toMatch(expected);
    expect(code ?? signal, output).toBe(services.includes(name) ? "SIGKILL" : 0);
  });
});

describe("a library in an empty folder, with the oldest Node", () => {
  it("all libraries load with their types, share one protocol, and bring no tests and no sources", async () => {
    const names = [...libraries, "dashboard"];
    const project = together;
    const entries = [...names, "probes/schedule"];
    const printed = await checkAndRun(
      project,
      `${entries.map((entry) => `import * as ${entry.replace(/\W/g, "")} from "@ringrift/${entry}";`).join("\n")}
      console.log([${entries.map((entry) => entry.replace(/\W/g, ""))}].every((all) => Object.keys(all).length > 0));
      console.log(dashboard.readPage([]).html.includes("<title>"));
      console.log((await jobwatch.readTrainerModule()).includes("def watch("));
      try { mesh.parseServers("nonsense"); } catch (error) { console.log(error instanceof protocol.RingRiftError); }`,
    );
    expect(printed).toBe("true\ntrue\ntrue\ntrue\n");
    for (const name of names) {
      const place = join(project, "node_modules/@ringrift", name);
      expect(readdirSync(place).sort()).toEqual(["LICENSE", "README.md", "dist", "package.json"]);
      const files = readdirSync(join(place, "dist"), { recursive: true, encoding: "utf8" });
      expect(files.filter((file) => /\.test[.-]|testdata|(?<!\.d)\.ts$/.test(file))).toEqual([]);
    }
  });

  it("the packages of the programs need no other, and make a cluster", async () => {
    const project = await install(...programNames.map(tarballOf));
    expect(readdirSync(join(project, "node_modules")).filter((name) => name[0] !== ".")).toEqual([
      "@ringrift",
    ]);
    const programs = (id: string): string =>
      join(
        project,
        "node_modules/@ringrift",
        id.startsWith("agent") ? "node-agent" : "health-server",
        "dist",
      );
    const cluster = await startCluster({ servers: 1, agents: 1, node: join(oldestNode, "node"), programs });
    try {
      const nodes = ["nodes", "--server", cluster.servers[0]?.url ?? ""];
      await waitFor("the agent", async () =>
        /agent-1 +agent +● alive/.exec(await run(project, "node_modules/.bin/ringrift", ...nodes)),
      );
    } finally {
      await cluster.stop();
    }
  });
});
