import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StatusDocument } from "@ringrift/protocol";
import { afterAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, type Program, startProgram, waitFor } from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-hung-"));
const freezers = join(folder, "freezers");
const freezer = join(freezers, `ringrift-${process.pid}`);

/** A process in a frozen cgroup of the first version sleeps as one whose driver hangs: not even SIGKILL ends it. */
const canFreeze = ((): boolean => {
  try {
    mkdirSync(freezers);
    execFileSync("mount", ["-t", "cgroup", "-o", "freezer", "freezer", freezers], { stdio: "ignore" });
    mkdirSync(freezer);
    return true;
  } catch {
    return false;
  }
})();
const setFrozen = (isFrozen: boolean): void =>
  writeFileSync(join(freezer, "freezer.state"), isFrozen ? "FROZEN" : "THAWED");

afterAll(async () => {
  await killLeftovers();
  if (canFreeze) {
    rmdirSync(freezer);
    execFileSync("umount", [freezers]);
  }
  rmSync(folder, { recursive: true });
});

it.runIf(canFreeze)(
  "an nvidia-smi that cannot be killed is a fault after each restart of the agent, and no second one is started",
  async () => {
    const nvidiaSmi = join(folder, "nvidia-smi");
    const runs = join(folder, "runs");
    writeFileSync(nvidiaSmi, `#!/bin/bash\ntrap '' TERM HUP INT\necho $$ >> ${runs}\nread < <(sleep 1000)\n`);
    chmodSync(nvidiaSmi, 0o755);
    const port = await freePort();
    const start = (): Program =>
      startProgram("node-agent", [], {
        RINGRIFT_NODE_ID: "gpu-host",
        RINGRIFT_AGENT_PORT: String(port),
        RINGRIFT_DATA_DIR: join(folder, "data"),
        RINGRIFT_SERVERS: "ws://127.0.0.1:9/mesh",
        RINGRIFT_EXPECTED_GPUS: "8",
        RINGRIFT_NVIDIA_SMI: nvidiaSmi,
        RINGRIFT_HEALTH_CHECK_INTERVAL: "2",
      });
    writeFileSync(runs, "");
    const pids = (): string[] => readFileSync(runs, "utf8").split("\n").slice(0, -1);
    let agent = start();
    const until = async (what: string, isSo: () => boolean | Promise<boolean>): Promise<true> =>
      await waitFor(
        what,
        async () => (await isSo()) || null,
        () => agent.output().slice(-2000),
        100_000,
      );
    await until("nvidia-smi", () => pids().length > 0);
    const [hung = ""] = pids();
    writeFileSync(join(freezer, "cgroup.procs"), hung);
    setFrozen(true);
    await until("the frost", () => readFileSync(join(freezer, "freezer.state"), "utf8") === "FROZEN\n");
    for (let restart = 1; restart <= 2; restart += 1) {
      await agent.kill("SIGKILL");
      agent = start();
      await until(`the fault after restart ${restart}`, async () => {
        const answer = await fetch(`http://127.0.0.1:${port}/status`, { signal: AbortSignal.timeout(5000) });
        const { nodes } = (await answer.json()) as StatusDocument;
        return JSON.stringify(nodes[0]?.faults).includes("cannot be killed");
      });
    }
    expect(pids()).toEqual([hung]);
    setFrozen(false);
    await until("the old one to end", () => !existsSync(`/proc/${hung}`));
    await until("another run", () => pids().length > 1);
    await agent.kill("SIGTERM");
  },
  240_000,
);
