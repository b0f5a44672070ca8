import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { daemonFaults } from "./core/daemon-faults.ts";
import { until, useRealDaemons } from "./daemons.test.kit.ts";
import { type OtherSupervisor, otherSupervisor } from "./supervisor.test.kit.ts";

const sleep = ["sleep", "1000"];
const real = useRealDaemons();
let supervisor: OtherSupervisor;
afterEach(async () => {
  // Its daemons would outlive it.
  for (const { pid } of await supervisor.daemons()) if (pid !== null) process.kill(-pid, "SIGKILL");
  await supervisor.kill();
});

/** With three it has those that it has, and gets no other. */
function allowFiles(count: number): void {
  execFileSync("prlimit", [`--pid=${supervisor.pid}`, `--nofile=${count}:`]);
}

it("without a free file descriptor no daemon is judged: neither ended for its checks nor ready by them", async () => {
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const often = { intervalSeconds: 0.1, timeoutSeconds: 5, graceSeconds: 0 };
  const mark = join(real.folder, "mark");
  const checks = [
    { exec: ["true"] },
    { tcp: `127.0.0.1:${port}` },
    { tcp: `localhost:${port}` },
    { http: `http://localhost:${port}/` },
  ];
  supervisor = await otherSupervisor(join(real.folder, "state"), [
    ...checks.map((check, i) => ({ name: `asked-${i}`, command: sleep, liveness: { ...check, ...often } })),
    {
      name: "waits",
      command: sleep,
      readiness: { exec: ["test", "-e", mark], intervalSeconds: 0.1 },
    },
  ]);
  const states = async (): Promise<string[]> => (await supervisor.daemons()).map(({ state }) => state);
  const atFirst = [...checks.map(() => "running"), "starting"];
  await until(async () => expect(await states()).toEqual(atFirst));
  allowFiles(3);
  await until(async () => {
    // A program that was just asked waits for its end to be seen, which needs a descriptor too.
    const overNetwork = (await supervisor.daemons()).slice(1, checks.length);
    for (const { reason } of overNetwork) expect(reason).toContain("not checked");
  });
  // Three failures would take a third of a second.
  await new Promise((resolve) => setTimeout(resolve, 2_000));
  const daemons = await supervisor.daemons();
  expect(daemons.map(({ state, restarts }) => [state, restarts])).toEqual(atFirst.map((state) => [state, 0]));
  expect(daemonFaults(daemons)).toEqual([
    expect.objectContaining({
      kind: "check_gave_no_result",
      severity: "warning",
      summary: expect.stringMatching(/^[3-5] daemons could not be checked: too many open files \(EMFILE\)$/),
      action: expect.stringContaining("LimitNOFILE="),
    }),
  ]);
  writeFileSync(mark, "");
  allowFiles(1000);
  await until(async () => expect(await states()).toEqual([...checks, "waits"].map(() => "running")));
  await until(async () => {
    for (const { reason } of await supervisor.daemons()) expect(reason).not.toContain("not checked");
  });
  server.close();
});
