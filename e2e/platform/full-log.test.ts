import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, mainOf, startCommand, waitFor } from "../harness/cluster/program.ts";

let directory: string;
/** The file system of the log, which can be full. */
let disk: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-full-log-"));
  disk = mkdtempSync(join(tmpdir(), "ringrift-log-disk-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", disk]);
});
afterEach(async () => {
  await killLeftovers();
  execFileSync("umount", [disk]);
  for (const folder of [directory, disk]) rmSync(folder, { recursive: true });
});

it.each(["node-agent", "health-server"] as const)(
  "a %s runs on while the disk of its log is full, and then says how many lines are missing",
  async (app) => {
    const port = await freePort();
    const log = join(disk, "log");
    const program = startCommand(
      "/bin/sh",
      ["-c", `exec "$@" > ${log} 2>&1`, "sh", process.execPath, mainOf(app)],
      {
        RINGRIFT_NODE_ID: "one",
        RINGRIFT_DATA_DIR: directory,
        RINGRIFT_AGENT_PORT: String(port),
        RINGRIFT_HEALTH_SERVER_PORT: String(port),
        RINGRIFT_SERVERS: `ws://127.0.0.1:${app === "node-agent" ? await freePort() : port}/mesh`,
      },
    );
    const answers = async (): Promise<true | null> =>
      (await fetch(`http://127.0.0.1:${port}/health`)).ok || null;
    await waitFor("the program", answers, program.output);
    expect(() => writeFileSync(join(disk, "other"), Buffer.alloc(100_000))).toThrow("ENOSPC");
    // Each reload writes a line or two. The last page of the log has room for some.
    const reload = async (): Promise<void> => {
      program.process.kill("SIGHUP");
      await new Promise((resolve) => setTimeout(resolve, 50));
    };
    for (let i = 0; i < 60; i += 1) await reload();
    expect(await answers()).toBe(true);
    rmSync(join(disk, "other"));
    await reload();
    await waitFor(
      "the number of missing lines",
      async () => /"Dropped \d+ lines of output: ENOSPC/.exec(readFileSync(log, "utf8")),
      () => readFileSync(log, "utf8"),
    );
    expect(await program.kill("SIGTERM")).toBe(0);
  },
);
