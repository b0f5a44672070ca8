import { expect, it } from "vitest";
import { slurmAccess } from "./access.ts";

/** @param number That of the user on the host of slurmctld. */
function accessOf(level: string, number = 990, storage = "slurmdbd") {
  const run = async (command: string, ...args: string[]): Promise<string> => {
    if (command === "sacctmgr") return `${level}\n`;
    return args.includes("config")
      ? `SlurmUser               = slurm(64030)\nAccountingStorageType   = accounting_storage/${storage}\n`
      : `User Records\n\nUserName=ringrift(${number}) DefAccount=root DefWckey= AdminLevel=${level}\n`;
  };
  return slurmAccess(run, () => ({ uid: 990, username: "ringrift" }));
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

it.each([991, 4294967294])("an administrator whom the controller knows as %d may not", async (number) => {
  expect((await accessOf("Administrator", number))?.nextStep).toMatch(
    /UID 990 to user ringrift on that host/,
  );
});
