import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { AlertList } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { startStackCluster } from "../harness/training/stack-cluster.ts";

/** After 10 steps it waits for the file `../resume`, in its loader or in a step. */
const trainer = `
import itertools, os, sys, time, ringrift
def wait(place, step):
    while place == sys.argv[1] and step == 10 and not os.path.exists("../resume"): time.sleep(1)
def batches():
    for step in itertools.count():
        wait("loader", step)
        yield step
for step in ringrift.watch(batches()):
    wait("step", step)
    time.sleep(0.3)
`;

it("8 jobs that stall on their data together are one notification, and an unrelated hang is another", async () => {
  const hasty = await buildHastyPrograms({
    "packages/notify/src/plan/step-notifications.ts": { settleSeconds: 10 },
  });
  onTestFinished(hasty.remove);
  const cluster = await startStackCluster(hasty.programs);
  onTestFinished(cluster.stop);
  for (let job = 1; job <= 8; job += 1)
    cluster.run(`810${job}`, job % 2 === 0 ? "gpu-1" : "gpu-2", "python3", ["-c", trainer, "loader"]);
  cluster.run("8200", "gpu-1", "python3", ["-c", trainer, "step"]);
  const received = (): readonly string[] =>
    cluster.receiver.calls
      .filter(({ text }) => JSON.parse(text).data.kind.startsWith("job_"))
      .map(({ text }) => /(?:CRITICAL|RESOLVED) [^"]*?(?=, (?:since|resumed after))/.exec(text)?.[0] ?? text)
      .sort();

  await waitFor("an alert for each job", async () => {
    const { alerts } = (await (await fetch(`${cluster.server}/v1/alerts`)).json()) as AlertList;
    return (
      alerts.filter(({ kind, state }) => kind === "job_stuck" && state === "firing").length === 9 || null
    );
  });
  await waitFor("the notifications", async () => received().length >= 2 || null);
  expect(received()).toEqual([
    expect.stringMatching(/^CRITICAL \S+ 8 jobs stalled at the same time/),
    expect.stringMatching(/^CRITICAL \S+ job 8200 is stuck/),
  ]);
  expect((await cluster.ringrift("jobs")).match(/^.*\bstuck\b/gm)).toHaveLength(9);

  writeFileSync(join(cluster.directory, "resume"), "");
  await waitFor("the resolutions", async () => received().length >= 4 || null);
  // The leader sends due notifications every second, so a duplicate would arrive within this time.
  await sleep(3000);
  expect(received().slice(2)).toEqual([
    expect.stringMatching(/^RESOLVED \S+ 8 jobs stalled at the same time/),
    expect.stringMatching(/^RESOLVED \S+ job 8200 is stuck/),
  ]);
}, 600_000);
