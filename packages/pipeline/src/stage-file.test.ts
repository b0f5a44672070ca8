import { describe, expect, it } from "vitest";
import { parseStages } from "./stage-file.ts";

describe("a user's own stages", () => {
  it("are read in order, with limits in hours", () => {
    expect(parseStages({ training: 24, "label-2": 0.5 })).toEqual([
      { name: "training", limitHours: 24 },
      { name: "label-2", limitHours: 0.5 },
    ]);
  });

  it("say where their signal comes from, and whether training pauses", () => {
    expect(
      parseStages({
        training: { limit: "90m", pauses: true, from: "report" },
        exports: { limit: "12h", from: { folder: "/data/exports" } },
        sync: { limit: 8, pauses: false, from: { command: ["check-sync", "-q"], every: "1m" } },
      }),
    ).toEqual([
      { name: "training", limitHours: 1.5, pauses: true },
      { name: "exports", limitHours: 12, from: { folder: "/data/exports" } },
      {
        name: "sync",
        limitHours: 8,
        from: { command: ["check-sync", "-q"], everySeconds: 60, timeoutSeconds: 30 },
      },
    ]);
  });

  it.each([
    ["training", { training: 0 }],
    ["training", { training: "24x" }],
    ["training.limit", { training: { from: "report" } }],
    ["training.pauses", { training: { limit: 24, pauses: "maybe" } }],
    ["Did you mean pauses?", { training: { limit: 24, pause: true } }],
    ["training.from", { training: { limit: 24, from: { folder: "/a", command: ["b"] } } }],
    ["training.from.folder", { training: { limit: 24, from: { folder: "exports" } } }],
    ["training.from.command", { training: { limit: 24, from: { command: "ls /exports" } } }],
    ["training.from.every", { training: { limit: 24, from: { command: ["ls"], every: "2d" } } }],
    ["Training", { Training: 24 }],
    ["0 stages", {}],
    ["top level", ["training"]],
    ["101 stages", Object.fromEntries(Array.from({ length: 101 }, (_, index) => [`s${index}`, 1]))],
  ])("are refused naming %s", (named, value) => {
    expect(() => parseStages(value)).toThrow(
      expect.objectContaining({ code: "STAGES_INVALID", message: expect.stringContaining(named) }),
    );
  });
});

it("reads a stage's users as names or UIDs, and rejects anything else", () => {
  const usersOf = (users: unknown) => parseStages({ sync: { limit: 1, users } })[0]?.users;
  expect([usersOf(["etl", 1200]), usersOf("etl")]).toEqual([["etl", "1200"], ["etl"]]);
  for (const users of ["etl, ada", ["*"], [""], { etl: true }])
    expect(() => usersOf(users)).toThrow("sync.users");
});
