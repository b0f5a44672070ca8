import type { SlurmIdentity } from "@ringrift/scheduler/internal/job-ends";
import { expect, it } from "vitest";
import { type Candidate, createOwnerVerifier } from "./owner-verifier.ts";

const [alice, bob] = [70001, 70002];
const ofAlice = { uid: alice, isActive: true, arrayId: null };

/** A process with SLURM_JOB_ID=42. Lower PIDs are older. */
function claim(pid: number, uid: number, arrayId?: string): Candidate {
  const user = String(uid);
  const owner = { kind: "slurm", id: "42", name: "", user, ...(arrayId && { arrayId }) } as const;
  return {
    pid,
    process: { owner, uid, startTicks: pid, command: "", letter: "S", rank: null, world: null },
    unclaimed: { kind: "user", id: user, name: "", user },
    needsName: false,
  };
}

const inJob = (...args: Parameters<typeof claim>): Candidate => ({ ...claim(...args), unclaimed: null });

function hostWith(job: SlurmIdentity | undefined) {
  const state = { job, queries: 0, isAlive: true, name: null as string | null };
  const slurmJob = async () => {
    state.queries += 1;
    return state.job;
  };
  const verify = createOwnerVerifier({ slurmJob, userName: async () => state.name }, () => state.isAlive);
  const owners = async (...all: Candidate[]) => [...(await verify(all)).values()].map(({ owner }) => owner);
  const kinds = async (...all: Candidate[]) => (await owners(...all)).map(({ kind }) => kind);
  return { state, owners, kinds };
}

it("accepts SLURM_JOB_ID only from the job's user, also on a node that the job does not use", async () => {
  expect(await hostWith(ofAlice).kinds(claim(1, bob), claim(2, alice), claim(3, 0))).toEqual([
    "user",
    "slurm",
    "user",
  ]);
});

it.each(["unlisted", { ...ofAlice, isActive: false }] as const)("ignores a stale ID: %j", async (job) => {
  expect(await hostWith(job).kinds(claim(1, alice))).toEqual(["user"]);
});

it("waits for Slurm, and keeps its first response", async () => {
  const { state, kinds } = hostWith(undefined);
  const [one, seen] = [claim(1, alice), [] as string[]];
  for (state.job of [undefined, "unavailable", ofAlice, "unlisted"] as const)
    seen.push(...(await kinds(one)));
  expect(seen).toEqual(["unknown", "user", "slurm", "slurm"]);
});

it.each(["unlisted", "unavailable", "no_slurm"] as const)(
  "compares with the job's own processes if %s",
  async (job) => {
    expect(await hostWith(job).kinds(claim(1, bob), claim(2, alice), inJob(3, alice))).toEqual([
      "user",
      "slurm",
      "slurm",
    ]);
  },
);

it("gives an ID to its first user on a host without Slurm, and keeps a stranger out after that user exits", async () => {
  const { state, kinds } = hostWith("no_slurm");
  const stranger = claim(2, bob);
  expect(await kinds(stranger, claim(1, alice))).toEqual(["user", "slurm"]);
  state.isAlive = false;
  expect(await kinds(stranger, claim(3, bob))).toEqual(["user", "slurm"]);
});

it.each([null, "40_2"])("takes the array task from Slurm: %s", async (arrayId) => {
  const [owner] = await hostWith({ ...ofAlice, arrayId }).owners(inJob(1, alice, "7_1"));
  expect(owner?.arrayId ?? null).toBe(arrayId);
});

it("names a directory user once NSS responds, and sends Slurm no query for an ordinary job", async () => {
  const { state, owners } = hostWith(ofAlice);
  const [one, seen] = [{ ...inJob(1, alice), needsName: true }, [] as unknown[]];
  for (state.name of [null, "alice", null]) seen.push((await owners(one))[0]?.user);
  expect(seen).toEqual(["70001", "alice", "alice"]);
  expect(state.queries).toBe(0);
});
