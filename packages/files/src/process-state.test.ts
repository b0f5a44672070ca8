import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseProcessState } from "./process-state.ts";

/** Each field holds its own number. */
const fields = Array.from({ length: 49 }, (_, index) => index + 4).join(" ");

it("reads each field, whatever the name contains", async () => {
  const name = fc.string({ unit: fc.constantFrom(..."() S1\n"), maxLength: 15, size: "max" });
  await fc.assert(
    fc.property(name, (name) => {
      expect(parseProcessState(`7 (${name}) Z ${fields}\n`)).toEqual({
        ...{ pid: 7, name, letter: "Z", isOver: true, parent: 4, group: 5, session: 6, flags: 9 },
        ...{ cpuTicks: 14 + 15, childCpuTicks: 16 + 17, threads: 20, startTicks: 22, residentPages: 24 },
        hasEmptyEnvironment: false,
      });
    }),
    { seed: 1 },
  );
});

it.each([
  ["7 7", true],
  ["0 0", false],
])("an environment at the addresses %s is known to be empty: %s", (addresses, isEmpty) => {
  const text = `7 (a) S ${fields.replace("50 51", addresses)}`;
  expect(parseProcessState(text)?.hasEmptyEnvironment).toBe(isEmpty);
});

it("reads the kernel's own file", () => {
  expect(parseProcessState(readFileSync("/proc/self/stat", "utf8"))).toMatchObject({
    pid: process.pid,
    parent: process.ppid,
    isOver: false,
  });
});

it.each(["", "7 (a) S 1 2 3", `a (a) S ${fields}`, `7 a S ${fields}`])("rejects %j", (text) => {
  expect(parseProcessState(text)).toBeNull();
});
