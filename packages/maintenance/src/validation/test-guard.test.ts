import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { processEntry } from "@ringrift/probe-kit/internal";
import { expect, it } from "vitest";

const killedAtStart = `
  const processes = require("node:child_process");
  const { spawn } = processes;
  processes.spawn = (program, ...rest) => {
    const child = spawn(program, ...rest);
    if (program !== "sleep") return child;
    require("node:fs").writeSync(1, String(child.pid));
    process.kill(process.pid, "SIGKILL");
  };
  require("node:module").syncBuiltinESMExports();
  import(process.argv[1]).then(({ runTestProcess }) =>
    runTestProcess({ argv: ["sleep", "60"], env: {}, timeoutSeconds: 60 }, new AbortController().signal));`;

it("stops a test whose parent is killed immediately after starting it", async () => {
  const args = ["-e", killedAtStart, join(import.meta.dirname, "test-process.ts")];
  const { signal, stdout } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect([signal, stdout]).toEqual(["SIGKILL", expect.stringMatching(/^\d+$/)]);
  await expect.poll(() => processEntry(Number(stdout))?.isOver ?? true).toBe(true);
});
