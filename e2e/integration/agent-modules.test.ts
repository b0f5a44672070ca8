import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startProgram, todaysPrograms, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-agent-modules-"));
afterAll(async () => {
  await killLeftovers();
  rmSync(directory, { recursive: true });
});

it("loads Node's fetch client only for its API, which also works after an upgrade has replaced its files", async () => {
  const [programs, reporter] = [join(directory, "dist"), join(directory, "reporter.cjs")];
  cpSync(todaysPrograms, programs, { recursive: true });
  cpSync(join(todaysPrograms, "../package.json"), join(directory, "package.json"));
  writeFileSync(
    reporter,
    'process.on("SIGUSR2", () => console.log("fetch client:", /undici\\/undici/.test(process.moduleLoadList)));',
  );
  const port = await freePort();
  const env = {
    NODE_OPTIONS: `--require ${reporter}`,
    RINGRIFT_SERVERS: "ws://127.0.0.1:1/mesh",
    RINGRIFT_RUNS: join(directory, "runs"),
  };
  const agent = startProgram("node-agent", ["--port", `${port}`, "--data-dir", directory], env, programs);
  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`http://127.0.0.1:${port}${path}`)).status;
  function hasFetchClient(times: number): Promise<string> {
    agent.process.kill("SIGUSR2");
    return waitFor(
      "the module list",
      async () => agent.output().match(/(?<=fetch client: )\w+/g)?.[times] ?? null,
    );
  }

  await waitFor("the agent", async () => (await statusOf("/livez")) === 200 || null);
  rmSync(programs, { recursive: true });
  expect(await Promise.all(["/metrics", "/health", "/readyz"].map(statusOf))).toEqual([200, 200, 503]);
  expect(await hasFetchClient(0)).toBe("false");
  expect(await Promise.all(["/status", "/metrics?nodes=no"].map(statusOf))).toEqual([200, 200]);
  expect(await hasFetchClient(1)).toBe("true");
});
