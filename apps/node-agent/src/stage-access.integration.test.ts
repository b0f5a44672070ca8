import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { loadConfig } from "@ringrift/config";
import { createClock } from "@ringrift/program/internal";
import type { NodeReport } from "@ringrift/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { Host } from "./host.ts";
import * as hostChecks from "./host-checks.ts";
import { startNodeAgent } from "./node-agent.ts";

const [named, numbered, owner, jobless] = [61_001, 61_002, 61_003, 61_004];
const token = "an-api-token-of-sufficient-length";

async function startAgent() {
  const hostRoot = mkdtempSync(join(tmpdir(), "ringrift-stage-access-"));
  const at = (path: string): string => join(hostRoot, path);
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  const job = spawn("sleep", ["60"], { uid: owner, gid: owner });
  await Promise.all([once(server, "listening"), once(job, "spawn")]);
  for (const directory of ["etc", "proc"]) mkdirSync(at(directory));
  symlinkSync(`/proc/${job.pid}`, at(`proc/${job.pid}`));
  writeFileSync(at("etc/passwd"), `etl:x:${named}:1\nada:x:${owner}:1\n${numbered}:x:${jobless}:1\n`);
  writeFileSync(at("token"), token, { mode: 0o600 });
  const stages = `stages:\n  training: { limit: 1h, pauses: true }\n  sync: { limit: 1h, users: [etl, ${numbered}] }`;
  writeFileSync(at("stages.yaml"), stages);
  const checks = { count: 0, start: vi.fn(), poll: vi.fn(), stop: vi.fn() };
  vi.spyOn(hostChecks, "createHostChecks").mockReturnValue(checks as never);
  const renew = vi.spyOn(Host.prototype, "renew");
  const flags = {
    ...{ host: "127.0.0.1", port: "0", "data-dir": hostRoot },
    ...{ "stages-file": at("stages.yaml"), "api-token-file": at("token") },
    servers: `ws://127.0.0.1:${(server.address() as AddressInfo).port}/mesh`,
  };
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  const clock = createClock();
  const agent = await startNodeAgent(
    { ...loadConfig("node-agent", { flags, env: {} }), hostRoot },
    { log: log as never, version: "1.2.3", clock, startedAtSeconds: clock.nowSeconds() },
  );
  onTestFinished(async () => {
    await agent.stop("asked");
    vi.restoreAllMocks();
    job.kill();
    server.close();
    rmSync(hostRoot, { recursive: true });
  });
  const url = log.info.mock.calls.flatMap(([fields]) => fields.url ?? [])[0];
  const host = renew.mock.contexts[0] as Host;
  const [set, setRuns] = [vi.spyOn(host.report, "set"), vi.spyOn(host.report, "setRuns")];
  return {
    async post(uid: number, stage: string, body: object, bearer?: string): Promise<unknown> {
      const headers = bearer === undefined ? [] : ["-H", `authorization: Bearer ${bearer}`];
      const args = ["-s", ...headers, "-d", JSON.stringify(body), `${url}v1/pipeline/${stage}`];
      return JSON.parse((await promisify(execFile)("curl", args, { uid, gid: uid })).stdout);
    },
    async state() {
      await host.runs.look();
      host.renew(clock.nowSeconds());
      const { stages, circuits } = (set.mock.lastCall?.[0] ?? {}) as Partial<NodeReport>;
      return { stages, circuits, runs: setRuns.mock.lastCall?.[0] };
    },
  };
}

// Only root can act as other users.
it.runIf(process.geteuid?.() === 0)("lets only operators and listed users change a stage", async () => {
  const { post, state } = await startAgent();
  const failure = { success: false, error: "text of any user" };
  const refused = { status: 403, code: "STAGE_NOT_PERMITTED" };
  for (let step = 1; step <= 5; step += 1) {
    expect(await post(jobless, "training", failure)).toMatchObject(refused);
    expect(await post(jobless, "training", { ...failure, step })).toMatchObject({ recorded: false });
    expect(await post(owner, "training", { ...failure, step })).toMatchObject({
      recorded: true,
      scope: "job",
    });
  }
  expect(await post(named, "training", failure)).toMatchObject(refused);
  expect(await post(jobless, "sync", failure)).toMatchObject(refused);
  expect(await post(jobless, "training", failure, "a-wrong-token")).toMatchObject(refused);
  expect(await post(owner, "other", { step: 1 })).toMatchObject({ code: "STAGE_UNKNOWN" });
  expect(await post(owner, "training", { step: 1, job: "77" })).toMatchObject({ code: "JOB_NOT_OWN" });
  expect(await state()).toMatchObject({
    stages: [],
    circuits: [],
    runs: [{ user: "ada", ranks: [{ progress: { step: 5 } }] }],
  });

  for (const uid of [named, numbered])
    expect(await post(uid, "sync", failure)).toMatchObject({ scope: "stage" });
  for (let count = 0; count < 4; count += 1) await post(0, "training", failure);
  await post(jobless, "training", { ...failure, job: "77" }, token);
  await post(owner, "training", { success: true, step: 6 });
  expect((await state()).circuits).toEqual([
    { name: "sync", state: "closed", critical: false },
    { name: "training", state: "open", critical: true },
  ]);
});
