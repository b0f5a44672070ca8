import { expect, it, onTestFinished, vi } from "vitest";
import { slurmAccess } from "./access.ts";
import * as commands from "./commands.ts";

const user = { uid: 990, username: "ringrift" };

/** @param uid The user's UID on the controller. */
function accessOf(level: string, uid = 990, storage = "slurmdbd") {
  const run = async (_: unknown, command?: string, ...args: string[]): Promise<string> => {
    if (command === "sacctmgr") return `${level}\n`;
    return args.includes("config")
      ? `SlurmUser               = slurm(64030)\nAccountingStorageType   = accounting_storage/${storage}\n`
      : `User Records\n\nUserName=ringrift(${uid}) DefAccount=root DefWckey= AdminLevel=${level}\n`;
  };
  const spy = vi.spyOn(commands, "runSlurm").mockImplementation(run);
  onTestFinished(() => spy.mockRestore());
  return slurmAccess({ env: {} }, user);
}

it("an administrator may drain nodes, and an operator may not", async () => {
  expect(await accessOf("Administrator")).toMatchObject({ problem: null });
  expect(await accessOf("Operator")).toMatchObject({
    problem: "User ringrift is not authorized to drain nodes in Slurm.",
    nextStep:
      "Make the user a Slurm administrator: sacctmgr modify user ringrift set adminlevel=Administrator",
  });
  expect((await accessOf(""))?.nextStep).toMatch(/add user ringrift account=root adminlevel=Administrator$/);
  expect((await accessOf("", 990, "none"))?.nextStep).toMatch(/^Run the server as slurm/);
});

it.each([991, 4294967294])("an administrator whom the controller knows as %d may not", async (uid) => {
  expect((await accessOf("Administrator", uid))?.nextStep).toMatch(/UID 990 to user ringrift on that host/);
});
