import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { expect, it, onTestFinished, vi } from "vitest";
import { isOver, ownName } from "./marked-process.ts";

const name = ownName() ?? "";
const [namespace, pid, startTicks] = name.split("-");

it("an agent is over once its PID is free or reused, and only within this PID namespace", () => {
  const freePid = spawnSync("true").pid;
  expect(isOver(name)).toBe(false);
  expect(isOver(`${namespace}-${freePid}-${startTicks}`)).toBe(true);
  expect(isOver(`${namespace}-${pid}-1`)).toBe(true);
  expect(isOver(`1-${freePid}-${startTicks}`)).toBe(false);
});

it("a running agent is not over when its entry in /proc cannot be read", () => {
  const read = vi.spyOn(fs, "readFileSync").mockImplementationOnce(() => {
    throw new Error("EMFILE: too many open files");
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    read.mockRestore();
    syncBuiltinESMExports();
  });
  expect(isOver(name)).toBe(false);
  expect(read).toHaveBeenCalledWith(`/proc/${pid}/stat`, "latin1");
});
