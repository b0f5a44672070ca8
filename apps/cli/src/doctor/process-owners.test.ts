import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkProcessOwners } from "./process-owners.ts";

it("Whether an agent could say whose work is on the GPUs follows from what this user sees of /proc", () => {
  const procRoot = mkdtempSync(join(tmpdir(), "ringrift-doctor-"));
  onTestFinished(() => rmSync(procRoot, { recursive: true }));
  expect(checkProcessOwners(procRoot)).toMatchObject({
    state: "warning",
    nextStep: expect.stringMatching("hostPID"),
  });
  mkdirSync(join(procRoot, "2"));
  writeFileSync(join(procRoot, "2/comm"), "kthreadd\n");
  expect(checkProcessOwners(procRoot)).toMatchObject({
    state: "ok",
    text: expect.stringMatching("CAP_SYS_PTRACE"),
  });
  mkdirSync(join(procRoot, "1"));
  writeFileSync(join(procRoot, "1/environ"), "HOME=/\0");
  expect(checkProcessOwners(procRoot)).toMatchObject({
    state: "ok",
    text: expect.stringMatching("can attribute"),
  });
});
