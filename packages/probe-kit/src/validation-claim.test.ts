import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type HostTrees, hostTrees } from "./host-root.ts";
import { claimDirectory, claimName, withoutTestProcesses } from "./validation-claim.ts";

const processes = [
  { pid: 10, name: "ringrift", parent: 1, isTest: true },
  { pid: 11, name: "sh", parent: 10, isTest: true },
  { pid: 12, name: "orphan", parent: 1, session: 11, isTest: true },
  { pid: 20, name: "nv-hostengine", parent: 1 },
  { pid: 21, name: "nvvs", parent: 20, uid: 998, isTest: true },
  { pid: 22, name: "BwChecker", parent: 21, uid: 998, isTest: true },
  { pid: 30, name: "nv-hostengine", parent: 1, uid: 1000 },
  { pid: 31, name: "nvvs", parent: 30, uid: 1000 },
  { pid: 40, name: "all_reduce_perf", parent: 1 },
];
const claim = claimName({ pid: 10, startTicks: 5 });

function hostWith(claimFile: string): HostTrees {
  const trees = { ...hostTrees(mkdtempSync(join(tmpdir(), "claim-"))), ownPid: 1 };
  onTestFinished(() => rmSync(trees.hostRoot, { recursive: true }));
  for (const { pid, name, parent, session = pid, uid = 0 } of processes) {
    mkdirSync(`${trees.procRoot}/${pid}`, { recursive: true });
    writeFileSync(
      `${trees.procRoot}/${pid}/stat`,
      `${pid} (${name}) S ${parent} ${pid} ${session} ${"0 ".repeat(15)}5 0`,
    );
    writeFileSync(`${trees.procRoot}/${pid}/status`, `Name:\t${name}\nUid:\t${uid}\t0\t0\t0\n`);
  }
  mkdirSync(claimDirectory(trees), { recursive: true, mode: 0o755 });
  writeFileSync(join(claimDirectory(trees), claimFile), "");
  return trees;
}

it("hides a validation's processes, but not others with the same names", () => {
  expect(withoutTestProcesses(processes, hostWith(claim))).toEqual(processes.filter(({ isTest }) => !isTest));
});

it.each([
  ["a dead process", claimName({ pid: 9, startTicks: 5 })],
  ["a reused PID", claimName({ pid: 10, startTicks: 4 })],
  ["an earlier boot", "10.5.earlier"],
])("ignores the claim of %s", (_, name) => {
  expect(withoutTestProcesses(processes, hostWith(name))).toEqual(processes);
});

it("ignores claims in a directory that others can write to", () => {
  const trees = hostWith(claim);
  chmodSync(claimDirectory(trees), 0o1777);
  expect(withoutTestProcesses(processes, trees)).toEqual(processes);
});

it.runIf(process.getuid?.() === 0)("ignores claims in another user's directory", () => {
  const trees = hostWith(claim);
  chownSync(claimDirectory(trees), 1000, 0);
  expect(withoutTestProcesses(processes, trees)).toEqual(processes);
});
