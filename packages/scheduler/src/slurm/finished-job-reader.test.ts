import { expect, it, onTestFinished, vi } from "vitest";
import * as output from "./command-output.ts";
import { createFinishedJobReader } from "./finished-job-reader.ts";

/** A controller with failed jobs, of which 13 is hidden. `read` returns their IDs and the queries for jobs. */
function controller(hasStateQuery: boolean) {
  const slurm = { now: 0, bulkSeconds: 0, ids: [1, 2], command: "a.sh" };
  const queries: string[] = [];
  const spy = vi.spyOn(output, "commandOutput").mockImplementation(async function* (_, args, { env }) {
    if (args.includes("--only-job-state")) {
      if (!hasStateQuery) throw new output.CommandFailure("unrecognized option '--only-job-state'");
      yield Buffer.from(slurm.ids.map((id) => `${id} FAILED\n`).join(""));
      return;
    }
    const only = /--jobs=(\d+)/.exec(args.join(" "))?.[1];
    queries.push(only ?? "all");
    if (only === "13") throw new output.CommandFailure("Invalid job id specified");
    if (only === undefined) slurm.now += slurm.bulkSeconds;
    const end = env.SLURM_TIME_FORMAT?.replace("%s", "1800000000");
    for (const id of only === undefined ? slurm.ids : [only])
      yield Buffer.from(`${end}|0:01|${id}|FAILED|ada|n1|${slurm.command}\n`);
  });
  onTestFinished(() => spy.mockRestore());
  const reader = createFinishedJobReader({ env: {} }, () => slurm.now);
  const read = async (): Promise<string[]> => [
    (await reader()).map(({ id }) => id).join(),
    queries.splice(0).join(),
  ];
  return { slurm, read };
}

it("queries each new job once, and forgets purged ones", async () => {
  const { slurm, read } = controller(true);
  expect(await read()).toEqual(["1,2", "1,2"]);
  slurm.ids = [2, 3, 13];
  expect(await read()).toEqual(["2,3", "3,13"]);
  expect(await read()).toEqual(["2,3", ""]);
});

it("downloads the queue for more than 200 new jobs", async () => {
  const { slurm, read } = controller(true);
  slurm.ids = Array.from({ length: 201 }, (_, index) => 100 + index);
  expect(await read()).toEqual([slurm.ids.join(), "all"]);
});

it("waits 30 times as long as a download took", async () => {
  const { slurm, read } = controller(false);
  slurm.bulkSeconds = 5;
  expect(await read()).toEqual(["1,2", "all"]);
  Object.assign(slurm, { ids: [3], now: 149 });
  expect(await read()).toEqual(["1,2", ""]);
  slurm.now = 150;
  expect(await read()).toEqual(["3", "all"]);
});

it("takes no job from a command that imitates a line", async () => {
  const { slurm, read } = controller(false);
  slurm.command = "a.sh\n1800000000|0:01|9|FAILED|eve|n2|b.sh";
  expect(await read()).toEqual(["1,2", "all"]);
});
