import { expect, it } from "vitest";
import { groupByOwner, type OwnedGpuProcess } from "./group-by-owner.ts";

const rank = (pid: number, startedAt: number | null, name = ""): OwnedGpuProcess => ({
  owner: { kind: "slurm", id: "7", name, user: "ada" },
  pid,
  gpu: "0000:65:00.0",
  memoryBytes: null,
  command: "python",
  startedAt,
});

it("a job is as old as its oldest process, so a rank that starts again does not make it new", () => {
  expect(groupByOwner([rank(1, 500), rank(2, null), rank(3, 100), rank(4, 900)], 0)).toMatchObject([
    { startedAt: 100 },
  ]);
  expect(groupByOwner([rank(1, null)], 0)).toMatchObject([{ startedAt: null }]);
});

it("a job has the name that any of its processes shows", () => {
  expect(groupByOwner([rank(1, 1), rank(2, 1, "llama")], 0)).toMatchObject([{ name: "llama" }]);
});
