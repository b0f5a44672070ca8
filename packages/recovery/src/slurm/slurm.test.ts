import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createSlurm } from "./slurm.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
afterAll(() => rmSync(folder, { recursive: true }));
const script = `#!/bin/sh
case "\${0##*/} $*" in
  *--states=drain*) [ "$IS_DRAINED" = false ] || echo "$LINE" ;;
  sinfo*) [ -n "$SINFO_PARTITION" ] || echo "$LINE" ;;
  squeue*) echo "88121|gpu-[1-2]" ;;
  scontrol*) echo "$*" >${folder}/order; [ -z "$ERROR" ] || { echo "$ERROR" >&2; exit 1; } ;;
esac
`;
writeFileSync(join(folder, "sinfo"), script, { mode: 0o755 });
for (const name of ["squeue", "scontrol"]) symlinkSync("sinfo", join(folder, name));
const node = { name: "gpu-1", drain: null, isDown: false };

function slurmWith(word: string, isDrained: boolean, error = "") {
  const LINE = `gpu-1|${word}|slurm|2027-01-15T08:00:00|ringrift:k3f9x2m1aa GPU 5 is lost`;
  return createSlurm({
    PATH: folder,
    LINE,
    IS_DRAINED: `${isDrained}`,
    ERROR: error,
    SINFO_PARTITION: "other",
  });
}

it.each([
  ["drained", 0],
  ["draining@", 1],
  ["reboot^", 0],
  ["inval", 1],
  ["a-word-of-tomorrow", 1],
])("a node that Slurm lists as drained is so with the word %s", async (word, jobs) => {
  const slurm = slurmWith(word, true);
  const drain = { node: "gpu-1", alert: "k3f9x2m1aa", since: 1_800_000_000, jobs };
  expect(await slurm.drains()).toMatchObject([drain]);
  expect(await slurm.look("gpu-1")).toMatchObject({ drain });
});

it.each([
  ["down*", "down"],
  ["fail", "failed"],
  ["reboot^", "rebooting"],
  ["idle*", "not responding"],
  ["idle~", undefined],
  ["mixed", undefined],
])("a node with the word %s that nobody drained is %s", async (word, state) => {
  const found = await slurmWith(word, false).look("gpu-1");
  expect([found?.drain, found?.isDown, found?.down?.state]).toEqual([null, state !== undefined, state]);
  expect(found?.down?.alert ?? null).toBeNull();
});

it.each([
  ["drained", "resume"],
  ["down", "resume"],
  ["draining@", "undrain"],
  ["reboot^", "undrain"],
])("a node with the word %s is brought back by %s, so that no reboot is called off", async (word, state) => {
  await slurmWith(word, true).undrain(node);
  expect(readFileSync(join(folder, "order"), "utf8")).toBe(`update nodename=gpu-1 state=${state}\n`);
});

it.each([
  ["slurm_update error: Socket timed out on send/recv operation", /^Slurm is not responding/],
  ["slurm_update error: Invalid user id", /^Slurm rejected the request.*not a Slurm administrator/],
])("%s is explained", async (error, text) => {
  const order = { reason: "fans", by: "anna", alert: null };
  await expect(slurmWith("idle", false, error).drain(node, order)).rejects.toThrow(text);
});

it.each([
  ...["idle", "idle~", "allocated+", "mixed-", "completing", "planned"].map((word) => [word, true] as const),
  ...["idle*", "mixed$", "maint", "down", "draining", "reboot^", "new"].map((word) => [word, false] as const),
])("a node in state %s can get jobs: %s", async (word, canGetJobs) => {
  expect(await slurmWith(word, false).inService?.(["gpu-1", "gpu-2"])).toEqual(canGetJobs ? ["gpu-1"] : []);
});
