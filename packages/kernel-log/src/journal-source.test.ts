import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";

it("The journal cannot be read without a file descriptor, and the agent runs on", async () => {
  const program = fileURLToPath(new URL("journal-source.test.program.ts", import.meta.url));
  const script = 'ulimit -n 100; exec "$0" "$1"';
  const { stdout } = await promisify(execFile)("/bin/sh", ["-c", script, process.execPath, program]);
  expect(stdout).toContain("EMFILE");
});
