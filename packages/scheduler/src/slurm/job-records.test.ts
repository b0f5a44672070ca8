import * as fc from "fast-check";
import { expect, it } from "vitest";
import { JobDetails, jobsByNode, parseJob } from "./job-records.ts";

const separator = " SubmitTime=MARKER";
const detail = (nodes: string, gpus: number): string =>
  ` Nodes=${nodes} CPU_IDs=0-3 Mem=0 GRES=gpu:${gpus}(IDX:0)`;
const line = (id: number, time: number, details: string, name = "x", comment = ""): string =>
  `JobId=${id} JobName=${name} UserId=ada(1)${separator}${time} NumNodes=1 JOB_GRES=gpu:9${details} MinCPUsNode=1 Comment=${comment}\n`;

function held(queue: readonly string[], ...lines: string[]): string[] {
  const jobs = queue.flatMap((record) => parseJob(record, 24) ?? []);
  const details = new JobDetails(jobs);
  for (const segment of lines.join("").split(separator)) details.add(segment);
  const gres = new Map(details.byJob());
  return [...jobsByNode(jobs)].flatMap(([node, own]) =>
    own.map(({ owner: { id, user } }) => `${node} ${id} ${user} ${gres.get(id)?.get(node)?.gpus}`),
  );
}

it("reads each group of nodes, and ignores jobs that are not running", () => {
  const running = line(1, 10, `  ${detail("n[1-2]", 2)}${detail("n3", 1)}`);
  expect(held(["", "10|1|1|ada|n[1-3]|RUNNING|OK|x\n"], running, line(2, 10, detail("n1", 4)))).toEqual([
    "n1 1 ada 2",
    "n2 1 ada 2",
    "n3 1 ada 1",
  ]);
});

it("identifies array tasks and heterogeneous components as agents do", () => {
  const records = ["10|5|4_1|ada|n1|RUNNING|OK|a|b\u001b\n", "10|7|6+1|ada|n1|RUNNING|OK|het\n"];
  expect(records.map((record) => parseJob(record, 24)?.owner)).toEqual([
    { kind: "slurm", id: "5", arrayId: "4_1", name: "a|b", user: "ada" },
    { kind: "slurm", id: "7", name: "het", user: "ada" },
  ]);
});

it("no name or comment forges, hides or reassigns an allocation", async () => {
  const lines = [1, 2, 3, 9].map((id) => `\n${line(id, 10 * id, detail("n1", 8)).replace("MARKER", "")}`);
  const unit = fc.constantFrom(
    ...lines,
    detail("n1", 0),
    detail("[", 1),
    " MinCPUsNode=",
    " UserId=bob(2)",
    "\n10|1|1|eve|n2|RUNNING|NO|",
  );
  await fc.assert(
    fc.property(fc.string({ unit }), fc.string({ unit }), (name, comment) => {
      const queue = [
        "10|1|1|ada|n1|RUNNING|OK|x",
        `20|2|2|eve|n1|RUNNING|OK|${name}`,
        "30|3|3|bob|n1|RUNNING|OK|x",
      ];
      const own = line(2, 20, detail("n1", 2), name, comment);
      expect(held(queue, line(1, 10, detail("n1", 1)), own, line(3, 30, detail("n1", 3)))).toEqual([
        "n1 1 ada 1",
        "n1 2 eve 2",
        "n1 3 bob 3",
      ]);
    }),
    { seed: 1 },
  );
});

it("an imitation with the same nodes and submit time is unknown, and is not charged to the other job", () => {
  const queue = ["10|1|1|ada|n1|RUNNING|OK|x", "10|2|2|eve|n1|RUNNING|OK|x"];
  const lines = [line(1, 10, detail("n1", 1)), line(2, 10, detail("n1", 2), "\nJobId=1 ")];
  expect(held(queue, ...lines)).toEqual(["n1 1 ada 1", "n1 2 eve undefined"]);
  expect(held(queue.slice(0, 1), ...lines)).toEqual(["n1 1 ada undefined"]);
});

it.each([
  [24, "NO", true],
  [24, "OK", false],
  [26, "NO", false],
  [26, "USER", false],
  [26, "NODE", true],
])("in Slurm %d, %s means exclusive: %s", (version, value, isExclusive) => {
  expect(parseJob(`10|1|1|ada|n1|RUNNING|${value}|x`, version)).toMatchObject({ isExclusive });
});
