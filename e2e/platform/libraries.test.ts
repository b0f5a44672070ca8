import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { installNode, oldestNodeVersion } from "../harness/releases/installed-node.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "ringrift libraries "));
let oldestNode = "";
/** The tarballs that install alone. */
let alone: readonly string[] = [];
const tarballOf = (name: string): string => alone.find((path) => path.includes(`/ringrift-${name}-`)) ?? "";
const programNames = ["health-server", "node-agent", "cli"];

// Beside all other system tests, this takes minutes.
beforeAll(async () => {
  oldestNode = await installNode(join(folder, "node"), oldestNodeVersion());
  alone = await pack("scorer", "history", "probes", ...programNames);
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

/** Checks the types of a program, ours among them, and runs it with the oldest Node. @returns what it printed */
async function checkAndRun(project: string, program: string): Promise<string> {
  writeFileSync(join(project, "main.mts"), program);
  const types = ["--types", "node", "--typeRoots", join(root, "node_modules/@types")];
  const check = ["--strict", "--module", "nodenext", "--target", "es2024", "--pretty", "false", ...types];
  const tsc = [join(root, "node_modules/typescript/bin/tsc"), ...check, "main.mts"];
  const problems = await run(project, process.execPath, ...tsc).catch(String);
  // The types of other people's packages are their own matter.
  expect(problems.match(/^(?:node_modules\/@ringrift\/|main\.mts|error ).*/gm)).toBeNull();
  return await run(project, "node", "--no-warnings", "main.mjs");
}

describe("a library in an empty folder, with the oldest Node", () => {
  it.each([
    ["scorer", /^86 HEALTHY$/m],
    ["history", /name: 'NODE_DOWN'/],
    ["probes", /^memory \w+ /m],
  ])("%s installs alone, and runs the example of its README with types", async (name, printed) => {
    const project = await install(tarballOf(name));
    const readme = readFileSync(join(project, "node_modules/@ringrift", name, "README.md"), "utf8");
    expect(await checkAndRun(project, /```ts\n(.*?)```/s.exec(readme)?.[1] ?? "")).toMatch(printed);
    expect(readdirSync(join(project, "node_modules/@ringrift"))).toEqual([name]);
  });

  it("all libraries load with their types, share one protocol, and bring no tests and no sources", async () => {
    const names = [...readdirSync(join(root, "packages")), "dashboard"];
    const project = await install(...(await pack(...names, "--together")));
    const entries = [...names, "probes/schedule", "program/node-version"];
    const printed = await checkAndRun(
      project,
      `${entries.map((entry) => `import * as ${entry.replace(/\W/g, "")} from "@ringrift/${entry}";`).join("\n")}
      console.log([${entries.map((entry) => entry.replace(/\W/g, ""))}].every((all) => Object.keys(all).length > 0));
      console.log(dashboard.readPage([]).html.includes("<title>"));
      console.log((await probes.readTrainerModule()).includes("def watch("));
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
    const programs = (): string => join(project, "node_modules/@ringrift");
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
