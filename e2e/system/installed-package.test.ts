import { execFile } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startCommand, waitFor } from "../harness/cluster/program.ts";
import { installNode, oldestNodeVersion } from "../harness/releases/installed-node.ts";

const run = promisify(execFile);
const root = fileURLToPath(new URL("../..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "ringrift installed "));
const home = join(folder, "home");
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly version: string;
};
const tarball = join(folder, `ringrift-${version}.tgz`);
let path = "";
/** The folder of the programs of the tarball. */
let bin = "";

beforeAll(async () => {
  mkdirSync(home);
  const node = await installNode(join(folder, "node"), oldestNodeVersion());
  // The machine's own npm may be anywhere on PATH; the tools of this checkout must not be.
  const own = process.env.PATH?.split(":").filter((directory) => !directory.includes("node_modules")) ?? [];
  path = [node, ...own].join(":");
  copyFileSync(join(root, basename(tarball)), tarball);
  bin = await install(tarball, "--registry", "http://127.0.0.1:9");
});
afterEach(killLeftovers);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Of a person who has not used npm here, without what the npm that runs these tests says. */
const inNewHome = (): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(?:p?npm|xdg|ringrift)_/i.test(name)),
  ),
  PATH: path,
  HOME: home,
});

/** @returns the folder of the installed programs */
async function install(what: string, ...options: readonly string[]): Promise<string> {
  const prefix = mkdtempSync(join(folder, "prefix "));
  await run("npm", ["install", "--global", "--prefix", prefix, ...options, what], { env: inNewHome() });
  return join(prefix, "bin");
}

describe("the package ringrift", () => {
  it("needs no registry and no root, and runs server, agent, history, page, manual and a daemon", async () => {
    const [port, agentPort] = [await freePort(), await freePort()];
    const server = `http://127.0.0.1:${port}`;
    const daemons = join(folder, "daemons.yaml");
    writeFileSync(
      daemons,
      `daemons: [{ name: greeter, command: [sh, -c, "echo good morning; sleep 3600"] }]\n`,
    );
    const variables = {
      PATH: path,
      HOME: home,
      RINGRIFT_DATA_DIR: join(home, "data"),
      RINGRIFT_HEALTH_SERVER_PORT: String(port),
      RINGRIFT_AGENT_PORT: String(agentPort),
      RINGRIFT_DAEMONS_FILE: daemons,
      // As after a login from elsewhere.
      SSH_CONNECTION: "10.0.0.9 50000 10.0.0.5 22",
      USER: "ada",
    };
    const ringrift = join(bin, "ringrift");
    const ask = async (...args: readonly string[]): Promise<string> =>
      (await run(ringrift, args, { env: variables })).stdout;
    const begin = async () => {
      const program = startCommand(ringrift, ["start"], variables);
      const isUp = async () => (program.output().includes("Press Ctrl-C to stop") ? true : null);
      await waitFor("the first status", isUp, program.output);
      return program;
    };

    const first = await begin();
    expect(await (await fetch(`${server}/`)).text()).toContain("<title>");
    expect((await fetch(`${server}/manual/install`)).status).toBe(200);
    expect((await fetch(`${server}/manual/live-page.png`)).status).toBe(200);
    expect(await ask("manual", "changelog")).toContain("Before you upgrade");
    expect(first.output()).toContain(`ssh -L ${port}:127.0.0.1:${port} ada@10.0.0.5`);
    await waitFor("the daemon's log", async () =>
      (await ask("logs", "greeter", "--server", `http://127.0.0.1:${agentPort}`)).includes("good morning")
        ? true
        : null,
    );
    const events = async () =>
      JSON.parse(await ask("events", "--since", "1h", "--json", "--server", server)).events;
    const [{ time }] = await events();
    expect(await first.kill("SIGINT")).toBe(0);
    expect(first.output()).not.toMatch(/error|cannot/i);

    const second = await begin();
    expect(await events()).toContainEqual(expect.objectContaining({ time }));
    expect(await second.kill("SIGINT")).toBe(0);
  });

  it("leaves nothing running when nobody reads on", async () => {
    const ports = {
      RINGRIFT_HEALTH_SERVER_PORT: String(await freePort()),
      RINGRIFT_AGENT_PORT: String(await freePort()),
    };
    const shell = startCommand("sh", ["-c", "ringrift start | head -n 1"], {
      ...ports,
      PATH: `${bin}:${path}`,
      HOME: home,
      RINGRIFT_DATA_DIR: join(home, "data"),
    });
    expect(await shell.exited).toBe(0);
    await expect(fetch(`http://127.0.0.1:${ports.RINGRIFT_HEALTH_SERVER_PORT}/health`)).rejects.toThrow();
  });

  it("loads a service with all its parts, since an upgrade replaces the files of one that runs", async () => {
    const dist = join(bin, "../lib/node_modules/ringrift/dist");
    const files = ["health-server.js", "node-agent.js"];
    for (const file of files) {
      const text = readFileSync(join(dist, file), "utf8");
      const imported = [...text.matchAll(/(?:from|import)\s*["'`]\.\/([^"'`]+)["'`]/g)].map(
        ([, name = ""]) => name,
      );
      files.push(...imported.filter((name) => !files.includes(name)));
      expect(text).not.toMatch(/import\(["'`]\./);
    }
    expect(files.length).toBeGreaterThan(2);
  });

  it("runs once by npx from a file", async () => {
    const { stdout } = await run("npx", ["--yes", `ringrift@${tarball}`, "--version"], {
      env: inNewHome(),
      cwd: folder,
    });
    expect(stdout).toBe(`${version}\n`);
  });

  it("is the same where it is installed from a git repository", async () => {
    const clone = join(folder, "clone.git");
    await run("git", ["clone", "--quiet", "--bare", root, clone]);
    const ofGit = await install(`git+file://${encodeURI(clone)}`);
    const filesOf = (programs: string) =>
      new Map(
        readdirSync(join(programs, "../lib/node_modules/ringrift/dist"), {
          recursive: true,
          encoding: "utf8",
        })
          .filter((name) => /\.(?:js|cjs|html)$|^manual/.test(name))
          .map((name) => [
            name,
            readFileSync(join(programs, "../lib/node_modules/ringrift/dist", name), "utf8"),
          ]),
      );
    expect(filesOf(ofGit)).toEqual(filesOf(bin));
    const { stdout } = await run(join(ofGit, "ringrift"), ["manual", "changelog"], { env: inNewHome() });
    expect(stdout).toContain("Before you upgrade");
    expect(readdirSync(home).filter((name) => name !== ".npm")).toEqual(["data"]);
  });

  it("says in one line which Node it needs", async () => {
    const old = await installNode(join(folder, "old-node"), "20.19.0");
    for (const program of ["ringrift", "ringrift-health-server", "ringrift-node-agent"])
      await expect(run(join(old, "node"), [join(bin, program)])).rejects.toMatchObject({
        stderr: expect.stringMatching(
          /^RingRift requires Node.js 22\.13 or later \(found 20\.19\.0\)\. .+\n$/,
        ),
      });
  });
});
