import { expect, it } from "vitest";
import { failedWith, runSlurm, slurmRecords } from "./commands.ts";

const call = { env: process.env };

it("finds a separator that spans two reads", async () => {
  const records: string[] = [];
  const script = "printf a--b-; sleep 0.02; printf %s -c";
  for await (const record of slurmRecords(call, ["sh", "-c", script], "--")) records.push(record);
  expect(records).toEqual(["a", "b", "c"]);
});

it.each([
  ["exit 3", /exited with 3/],
  ["echo Node n1 not found; exit 1", /Node n1 not found/],
  ["echo Socket timed out on send/recv operation >&2; exit 1", /^Slurm is not responding/],
  ["echo Invalid user id >&2; exit 1", /^Slurm rejected the request.*not a Slurm administrator/],
])("explains the failure of %s", async (script, message) => {
  await expect(runSlurm(call, "sh", "-c", script)).rejects.toThrow(message);
});

it("recognizes an error message after a warning, and none after a timeout", async () => {
  const script = "echo warning >&2; echo Invalid job id >&2";
  const exited = await runSlurm(call, "sh", "-c", `${script}; exit 1`).catch((error) => error);
  const hung = await runSlurm({ ...call, timeoutMs: 20 }, "sh", "-c", `${script}; exec sleep 100`).catch(
    (error) => error,
  );
  expect([exited, hung].map((error) => failedWith(error, /Invalid job id/))).toEqual([true, false]);
  expect(hung.message).toContain("timed out");
});

it("ignores the variables that hide nodes and jobs", async () => {
  const env = { ...process.env, SQUEUE_USERS: "ada", SINFO_PARTITION: "cpu" };
  expect(await runSlurm({ env }, "env")).not.toMatch(/SQUEUE_|SINFO_/);
});
