import type { JobRow } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { findJob } from "./find-job.ts";
import { jobKey } from "./job-key.ts";
import type { RunningJob } from "./running-jobs.ts";

const row = (kind: JobRow["kind"], id: string, name = id): JobRow => ({
  ...{ kind, id, name, user: null, command: "", startedAt: null, endedAt: null },
  ...{ gpus: 0, memoryBytes: null, nodes: [], progress: null },
});
const mixtral = row("kubernetes", "ml/mixtral");
const jobs = [
  row("kubernetes", "ml/ada"),
  row("user", "ada", ""),
  mixtral,
  row("kubernetes", "uid-1", "ml/llama-x7k2p"),
  row("kubernetes", "uid-2", "ml/bert-master-0"),
];
const running = new Map([
  [jobKey(mixtral, ""), { run: { ranks: [{ pod: "w-1" }] } } as unknown as RunningJob],
]);

it.each([
  ["ml/mixtral", "ml/mixtral"],
  ["mixtral", "ml/mixtral"],
  ["ml/w-1", "ml/mixtral"],
  ["w-1", "ml/mixtral"],
  ["ada", "ada"],
  ["llama", "uid-1"],
  ["ml/llama-x7k2p", "uid-1"],
  ["ml/bert", "uid-2"],
  ["cv/w-1", undefined],
  ["tral", undefined],
])("People who ask for %s get the job %s", (name, id) => {
  expect(findJob(jobs, running, name)?.id).toBe(id);
});
