import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StatusDocument } from "@ringrift/protocol";
import type { DaemonLogsAnswer } from "@ringrift/protocol/internal";
import { afterAll, afterEach, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, type Program, startProgram, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-outlive-"));
const daemonsFile = join(directory, "daemons.yaml");
const steps = join(directory, "steps");
// 20 kB a step.
const trainer = `i=0; while :; do i=$((i+1)); printf 'step %d\\n' $i; head -c 20000 /dev/zero | tr '\\0' x; echo; echo $i > ${steps}; sleep 0.01; done`;
writeFileSync(
  daemonsFile,
  `daemons:\n  - name: trainer\n    command: [/bin/sh, -c, ${JSON.stringify(trainer)}]\n    logs: { lineBytes: 1000 }\n`,
);
afterEach(killLeftovers);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function startAgent(...options: string[]): Promise<{ agent: Program; port: number }> {
  const port = await freePort();
  const agent = startProgram("node-agent", options, {
    RINGRIFT_AGENT_PORT: String(port),
    RINGRIFT_DATA_DIR: directory,
    RINGRIFT_DAEMONS_FILE: daemonsFile,
  });
  return { agent, port };
}

const trainerOf = async (port: number): Promise<number> =>
  await waitFor("the trainer", async () => {
    const status = (await (await fetch(`http://127.0.0.1:${port}/status`)).json()) as StatusDocument;
    return status.daemons.find(({ state }) => state === "running")?.pid ?? null;
  });

const stepsDone = (): number => Number(readFileSync(steps, "utf8"));
/** Three megabytes: a pipe that nobody reads holds one at most. */
async function trainsOn(): Promise<void> {
  const from = stepsDone();
  await waitFor("150 steps", async () => (stepsDone() > from + 150 ? true : null));
}

it("a training does not notice that its agent is frozen, killed or stopped for an upgrade", async () => {
  const first = await startAgent("--keep-daemons");
  const pid = await trainerOf(first.port);
  first.agent.process.kill("SIGSTOP");
  await trainsOn();
  await first.agent.kill("SIGKILL");
  await trainsOn();

  const second = await startAgent("--keep-daemons");
  expect(await trainerOf(second.port)).toBe(pid);
  expect(await second.agent.kill("SIGTERM")).toBe(0);
  await trainsOn();

  const third = await startAgent();
  expect(await trainerOf(third.port)).toBe(pid);
  const before = stepsDone();
  await waitFor("its last lines", async () => {
    const answer = await fetch(`http://127.0.0.1:${third.port}/v1/daemons/trainer/logs?lines=1000`);
    const { lines } = (await answer.json()) as DaemonLogsAnswer;
    const last = lines.findLast(({ text }) => text.startsWith("step "))?.text ?? "";
    return Number(last.slice("step ".length)) > before ? last : null;
  });
  // Without the option it ends with its agent.
  expect(await third.agent.kill("SIGTERM")).toBe(0);
  const after = stepsDone();
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(stepsDone()).toBe(after);
});
