import { ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { commandOutput } from "./command-output.ts";
import { runSlurm } from "./commands.ts";

const mayMount = spawnSync("unshare", ["--mount", "sh", "-c", ": <>/dev/fuse"]).status === 0;

it.skipIf(!mayMount)(
  "a hung Slurm directory blocks neither detection nor a command's timeout (needs root)",
  () => {
    const directory = mkdtempSync(join(tmpdir(), "ringrift-hung-slurm-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const script = `
    const { hasSlurm, hasSlurmSync } = await import("./installation.ts");
    const { commandOutput } = await import("./command-output.ts");
    const env = { PATH: ${JSON.stringify(directory)} };
    const query = commandOutput("sinfo", [], { env, signal: AbortSignal.timeout(100) }).next();
    const detected = hasSlurm(env);
    console.log(await query.catch(({ name }) => name), hasSlurmSync(env), await detected);`;
    // Nothing serves this mount, so every access blocks.
    const mount =
      'exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 hung "$0" && "$@"';
    const { stdout, stderr } = spawnSync(
      "unshare",
      ["--mount", "--pid", "--kill-child", "sh", "-c", mount, directory, process.execPath, "-e", script],
      { cwd: import.meta.dirname, encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" },
    );
    expect(stdout, stderr).toBe("AbortError true true\n");
  },
);

it("starts no command while eight cannot be killed, and recovers when they exit", async () => {
  const run = runSlurm.bind(null, { env: process.env });
  const kill = vi.spyOn(ChildProcess.prototype, "kill").mockReturnValue(true);
  for (let count = 0; count < 8; count += 1) {
    const options = { env: process.env, signal: AbortSignal.timeout(1) };
    await expect(commandOutput("sleep", ["100"], options).next()).rejects.toThrow();
  }
  const children = [...new Set(kill.mock.contexts as ChildProcess[])];
  kill.mockRestore();
  const refusal = await run("echo", "ok").catch(String);
  await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
  expect(refusal).toContain("cannot be killed");
  expect(await run("echo", "ok")).toBe("ok\n");
});
