import { chmodSync, cpSync, existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import {
  killLeftovers,
  type Program,
  startCommand,
  todaysPrograms,
  waitFor,
} from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-no-account-"));
beforeAll(() => {
  // The checkout may lie where only its owner can read.
  chmodSync(folder, 0o1777);
  cpSync(todaysPrograms, join(folder, "dist"), { recursive: true });
  cpSync(join(todaysPrograms, "../package.json"), join(folder, "package.json"));
  cpSync(process.execPath, join(folder, "node"));
});
afterAll(async () => {
  await killLeftovers();
  rmSync(folder, { recursive: true });
});

it.each([
  [1000680000, []],
  [1000690000, ["HOME=/"]],
])("the user %d, who has no account, runs all programs with %j", async (uid, home) => {
  const [serverPort, agentPort] = [await freePort(), await freePort()];
  const variables = [
    `TMPDIR=${folder}`,
    "PATH=/usr/bin:/bin",
    `RINGRIFT_SERVERS=ws://127.0.0.1:${serverPort}/mesh`,
  ];
  const start = (...args: string[]): Program =>
    startCommand(
      "setpriv",
      [
        ...[`--reuid=${uid}`, "--regid=0", "--clear-groups", "env", "-i", "-C", "/", ...variables, ...home],
        ...[join(folder, "node"), join(folder, "dist/ringrift.js"), ...args],
      ],
      {},
    );
  const said = async (...args: string[]): Promise<string> => {
    const program = start(...args);
    await program.exited;
    return program.output();
  };
  const server = start("server", "--port", `${serverPort}`);
  const agent = start("agent", "--port", `${agentPort}`, "--node-id", "gpu-1");
  const outputs = (): string => server.output() + agent.output();
  await waitFor("the agent", async () => /gpu-1 +agent +. alive/.exec(await said("nodes")), outputs);
  expect(await said("silence", "--node", "gpu-1", "--for", "1m", "--reason", "test")).toMatch(/silence/i);
  for (const verb of [["scan"], ["doctor"], ["config", "print"]])
    expect(await said(...verb)).not.toMatch(/uv_os|SystemError|EACCES.*\.local/);
  const own = join(folder, `ringrift-${uid}`);
  expect(statSync(own)).toMatchObject({ uid, mode: 0o40700 });
  for (const name of ["health-server", "node-agent"]) expect(existsSync(join(own, name))).toBe(true);
  expect(server.output()).toContain("Set RINGRIFT_DATA_DIR");
  expect([await server.kill("SIGTERM"), await agent.kill("SIGTERM")]).toEqual([0, 0]);
});
