import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  createSlurmEndReader,
  readRequeueTarget,
  readSlurmIdentity,
  shareJobQueries,
} from "./slurm-queries.ts";

const { signal } = new AbortController();
const fail = (message: string): string => `echo 'slurm_load_jobs error: ${message}' >&2; exit 1`;

function slurm(squeue: string, scontrol = ""): { env: NodeJS.ProcessEnv; calls(): string } {
  const PATH = mkdtempSync(join(tmpdir(), "ringrift-job-ends-"));
  onTestFinished(() => rmSync(PATH, { recursive: true }));
  writeFileSync(join(PATH, "calls"), "");
  for (const [name, script] of Object.entries({ squeue, scontrol }))
    writeFileSync(join(PATH, name), `#!/bin/sh\necho "$2" >>"${PATH}/calls"\n${script}`, { mode: 0o755 });
  return { env: { PATH }, calls: () => readFileSync(join(PATH, "calls"), "utf8") };
}

it("user text never changes a result", async () => {
  // Every column that is not known to be safe contains user text.
  const { env } = slurm(`IFS=,; for column in \${4#*=}; do case \${column%:*} in
    JobID|JobArrayID) value=7;; State) value=TIMEOUT;; StartTime|EndTime) value=1800000000;; exit_code) value=0:0;;
    BatchFlag|Requeue) value=1;; *) value=$TEXT;; esac; printf '%s ' "$value"; done`);
  const parts = [" ", "\n", "7 ", "JobState=COMPLETED", "FAILED", "1:0", "Invalid job id", "timed out"];
  for (let seed = 1; seed <= 20; seed++) {
    const TEXT = [...createHash("sha1").update(`${seed}`).digest()].map((byte) => parts[byte % 8]).join("");
    expect(await createSlurmEndReader({ ...env, TEXT })("7", signal), `seed ${seed}`).toEqual({
      failed: true,
      reason: "Slurm: timeout",
      scheduler: { state: "timeout", at: 1_800_000_000 },
    });
    expect(await readRequeueTarget({ ...env, TEXT }, "7", signal), `seed ${seed}`).toBe("7");
  }
});

it.each([
  ["an array", "echo '70 FAILED 0 1:0\n7 RUNNING NONE 0:0'", "running"],
  ["only other tasks", "echo 70 FAILED 0 1:0", "none"],
  ["a controller timeout", fail("Socket timed out on send/recv operation"), "ending"],
  ["a missing command", "exit 127", "none"],
])("handles %s", async (_, script, expected) => {
  expect(await createSlurmEndReader(slurm(script).env)("7", signal)).toBe(expected);
});

it.each([
  ["echo '8 1000 R 7_1\n7 1000 R 7_2'", { uid: 1000, isActive: true, arrayId: "7_2" }],
  ["echo 7 0 CD 7", { uid: 0, isActive: false, arrayId: null }],
  [fail("Invalid job id specified"), "unlisted"],
  [fail("Unable to contact slurm controller"), "unavailable"],
  [fail("Could not establish a configuration source"), "no_slurm"],
  ["exec /usr/bin/env /missing/squeue", "no_slurm"],
])("reads a job's identity from %j", async (script, expected) => {
  expect(await readSlurmIdentity(slurm(script).env, "7")).toEqual(expected);
});

it("finds a job by its SLUID", async () => {
  const { env } = slurm("case $4 in --Format=Sluid:*) echo s3V5MB9PYZF300 RUNNING NONE 0:0;; esac");
  expect(await createSlurmEndReader(env)("s3V5MB9PYZF300", signal)).toBe("running");
});

it.each(["", "0", "7,8", "7 8"])("does not query the ID %j", async (id) => {
  const { env, calls } = slurm("");
  expect([await createSlurmEndReader(env)(id, signal), calls()]).toEqual(["none", ""]);
});

it.each([
  ["an ordinary user", 990, "accounts,jobs", "hidden"],
  ["an ordinary user", 990, "accounts", "none"],
  ["root", 0, "jobs", "none"],
  ["SlurmUser", 64, "jobs", "none"],
  ["an operator", 991, "jobs", "none"],
])("an invalid job ID for %s (%i) with PrivateData=%s means %s", async (_, uid, privateData, expected) => {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(uid);
  onTestFinished(() => getuid.mockRestore());
  const lines = [
    `PrivateData = ${privateData}`,
    "SlurmUser = slurm(64)",
    "AccountingStorageType = accounting_storage/slurmdbd",
    "UserName=a(990) DefAccount=root AdminLevel=None",
    "UserName=b(991) DefAccount=root AdminLevel=Operator",
  ];
  const { env, calls } = slurm(fail("Invalid job id specified"), `echo '${lines.join("\n")}'`);
  const read = createSlurmEndReader(env);
  expect([await read("7", signal), await read("8", signal)]).toEqual([expected, expected]);
  expect(calls()).toMatch(/--jobs=8\n$/);
});

it.each([
  ["a batch job", "7  7  1  1  \n", "7"],
  ["a requeued job", "7 7 2 1", "7"],
  ["the last array task", "8 7_0 1 1\n7 7_2 1 1\n9 7_1 1 1", "7_2"],
  ["an interactive job", "7 7 0 1", null],
  ["a --no-requeue job", "7 7 1 0", null],
  ["a heterogeneous job", "7 6+1 1 1", null],
  ["an unknown job", "", undefined],
])("finds the requeue target of %s", async (_, output, target) => {
  expect(await readRequeueTarget(slurm(`echo '${output}'`).env, "7", signal)).toBe(target);
});

function serverReplies(reply: readonly string[] | "busy" | "unavailable", uid = 990): void {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(uid);
  shareJobQueries(async () => reply);
  onTestFinished(() => {
    getuid.mockRestore();
    shareJobQueries(undefined);
  });
}

it.each([
  [["PENDING", "N/A", "0:0"], 990, "requeued", ""],
  [[], 990, "none", ""],
  ["busy", 990, "ending", ""],
  ["busy", 0, "running", "--jobs=7\n"],
  ["unavailable", 990, "running", "--jobs=7\n"],
] as const)(
  "after the server's reply %j, UID %i reads %s with the queries %j",
  async (reply, uid, end, queries) => {
    const { env, calls } = slurm("case $5 in --local) echo 7 RUNNING NONE 0:0;; esac");
    serverReplies(reply, uid);
    expect([await createSlurmEndReader(env)("7", signal), calls()]).toEqual([end, queries]);
  },
);

it("takes the requeue target from the server", async () => {
  const { env, calls } = slurm("");
  serverReplies(["7_2", "1", "1"]);
  expect([await readRequeueTarget(env, "7", signal), calls()]).toEqual(["7_2", ""]);
});

it.each([
  ["R", ""],
  ["PD", "--jobs=7\n"],
])("a shared identity in state %s is confirmed with the queries %j", async (state, queries) => {
  const { env, calls } = slurm("echo 7 1000 R 7");
  serverReplies(["1000", state, "7"]);
  expect([await readSlurmIdentity(env, "7"), calls()]).toEqual([
    { uid: 1000, isActive: true, arrayId: null },
    queries,
  ]);
});

it.each([
  [["1000", "R", "7"], { uid: 1000, isActive: true, arrayId: null }],
  [["1000", "PD", "7"], "unavailable"],
  [[], "unlisted"],
  ["unavailable", "no_slurm"],
] as const)(
  "without a Slurm client, the server's reply %j gives the identity %j",
  async (reply, identity) => {
    serverReplies(reply);
    expect(await readSlurmIdentity(slurm(fail("no configuration source")).env, "7")).toEqual(identity);
  },
);
