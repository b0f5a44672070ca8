import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { killLeftovers, type Program, startProgram } from "../harness/cluster/program.ts";
import { idleHost } from "../harness/hosts/idle-host.ts";
import { startSlurm } from "../harness/services/slurm.ts";

it("validates locally only while Slurm has the node drained and empty", { timeout: 180_000 }, async () => {
  const node = idleHost();
  const directory = mkdtempSync(join(tmpdir(), "slurm-"));
  const slurm = await startSlurm(directory, ["gpu-1"]);
  onTestFinished(async () => {
    await slurm.endJobs();
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });
  node.host.startProcess("slurmd");
  const env = { ...node.host.environment(), ...slurm.env, RINGRIFT_NODE_ID: "gpu-1" };
  const validate = (): Program => startProgram("cli", ["validate", "--local"], env);
  const endOf = async (cli: Program): Promise<string> => `${await cli.exited} ${cli.output()}`;

  expect(await endOf(validate())).toMatch(/^3 .*not drained in Slurm/s);
  await slurm.startJob("training");
  await slurm.ask("scontrol", "update", "NodeName=gpu-1", "State=DRAIN", "Reason=test");
  expect(await endOf(validate())).toMatch(/^3 .*not empty in Slurm/s);
  expect(node.host.testCalls()).toEqual([]);

  await slurm.endJobs();
  await expect.poll(() => slurm.ask("sinfo", "-ho", "%T"), { timeout: 60_000 }).toContain("drained");
  expect(await endOf(validate())).toMatch(/^0 .*Passed/s);

  node.host.setTests({ hangs: true });
  const running = validate();
  await node.started(3);
  await slurm.ask("scontrol", "update", "NodeName=gpu-1", "State=RESUME");
  expect(await endOf(running)).toMatch(/^3 .*Aborted. Node gpu-1 is not drained/s);
});
