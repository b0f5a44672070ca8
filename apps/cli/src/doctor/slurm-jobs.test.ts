import { chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkSlurmJobs } from "./slurm-jobs.ts";

it.each([
  ["slurmd", "echo PrivateData = jobs", ["PrivateData=jobs hides"]],
  ["slurmd", "echo PrivateData = none", []],
  ["slurmd", "exit 1", ["Failed to check"]],
  ["sshd", "echo PrivateData = jobs", []],
])("with %s and an scontrol that runs `%s`, warns %j", async (daemon, script, warnings) => {
  const root = mkdtempSync(join(tmpdir(), "ringrift-doctor-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  if (process.getuid?.() === 0) chownSync(root, 990, 990);
  mkdirSync(join(root, "proc/7"), { recursive: true });
  writeFileSync(join(root, "proc/7/stat"), `7 (${daemon}) S${" 1".repeat(49)}`);
  writeFileSync(join(root, "scontrol"), `#!/bin/sh\n${script}`, { mode: 0o755 });
  expect(await checkSlurmJobs({ hostRoot: root, dataDir: root }, { PATH: root }, 30_000)).toMatchObject(
    warnings.map((text) => ({ state: "warning", text: expect.stringContaining(text) })),
  );
});
