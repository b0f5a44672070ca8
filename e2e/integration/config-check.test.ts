import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/ports.ts";
import { killLeftovers, startCommand, startProgram, todaysPrograms } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-config-check-"));
afterAll(async () => {
  await killLeftovers();
  rmSync(directory, { recursive: true });
});

const secret = Buffer.alloc(32, 1).toString("base64");
const badRules = "faults:\n  gpu_lost: { recovry: act }\n";

function write(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

/** Checks a configuration whose settings name files with these contents. */
async function check(
  files: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>> = {},
): Promise<{ readonly code: number | string; readonly output: string }> {
  const lines = Object.entries(files).map(([key, text]) => `${key}: ${write(key, text)}\n`);
  const cli = startProgram(
    "cli",
    ["config", "check", "--config", write("ringrift.yaml", lines.join(""))],
    env,
  );
  return { code: await cli.exited, output: cli.output() };
}

it("lists the files of both services when they are valid", async () => {
  const files = {
    rulesFile: "faults: {}\n",
    stagesFile: "stages:\n  export: 12h\n",
    meshKeyFile: `k1:${secret}\n`,
  };
  const { code, output } = await check(files);
  expect(code, output).toBe(0);
  for (const name of ["ringrift.yaml", ...Object.keys(files)])
    expect(output).toContain(`Checked ${join(directory, name)}\n`);
});

it("reports the problems of all files in one run", async () => {
  const files = {
    rulesFile: badRules,
    checksFile: "cheks: []\n",
    stagesFile: "stags: {}\n",
    daemonsFile: "deamons: []\n",
    maintenanceFile: "dcgn: {}\n",
    meshKeyFile: "k1\n",
  };
  const { code, output } = await check(files);
  expect(code).toBe(78);
  for (const name of Object.keys(files)) expect(output).toContain(join(directory, name));
  expect(output).not.toContain("is valid");
});

it("ignores the server's files on a host with a node key", async () => {
  expect((await check({ rulesFile: badRules, meshKeyFile: `k1/gpu-1:${secret}\n` })).code).toBe(0);
});

it("warns about a setting that a flag may complete, and still checks the files", async () => {
  const env = { RINGRIFT_HEALTH_SERVER_HOST: "10.0.0.1" };
  const { code, output } = await check({ rulesFile: "faults: {}\n" }, env);
  expect([code, output]).toEqual([0, expect.stringMatching(/^warning: .*healthServerHost/m)]);
  expect((await check({ rulesFile: badRules }, env)).code).toBe(78);
  expect((await check({}, { ...env, RINGRIFT_RULES_FILE: join(directory, "absent") })).code).toBe(78);
});

it("only warns about a kubeconfig", async () => {
  const { code, output } = await check(
    { rulesFile: "faults: {}\n" },
    { KUBECONFIG: write("kubeconfig", "{}") },
  );
  expect([code, output]).toEqual([0, expect.stringMatching(/^warning: .*KUBECONFIG/m)]);
});

it("up refuses a change while a file would stop a service, and otherwise warns", async () => {
  const home = join(directory, "home");
  mkdirSync(home);
  const rules = write("rules.yaml", badRules);
  const [server, agent] = [await freePort(), await freePort()];
  const settings = [`rulesFile=${rules}`, `healthServerPort=${server}`, `agentPort=${agent}`];
  // As root, `up` would use the system's paths.
  const asUser = `data:text/javascript,process.getuid=()=>1000`;
  const up = async (...args: readonly string[]): Promise<[number | string, string]> => {
    const command = [join(todaysPrograms, "ringrift.js"), "up", "--foreground", "--no-run", ...args];
    const cli = startCommand(process.execPath, ["--import", asUser, ...command], { HOME: home });
    return [await cli.exited, cli.output()];
  };
  const install = ["--address", "127.0.0.1", ...settings.flatMap((pair) => ["--set", pair])];
  expect(await up(...install)).toEqual([78, expect.stringMatching(/recovry.*Nothing was changed/s)]);
  const file = join(home, ".config/ringrift/ringrift.yaml");
  expect(() => readFileSync(file)).toThrow("ENOENT");

  write("rules.yaml", "faults: {}\n");
  expect(await up(...install)).toEqual([0, expect.any(String)]);
  write("rules.yaml", badRules);
  expect(await up()).toEqual([0, expect.stringContaining("recovry")]);
  expect((await up("--set", "logLevel=debug"))[0]).toBe(78);
  expect(readFileSync(file, "utf8")).not.toContain("logLevel");
});
