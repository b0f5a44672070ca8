import type { JobOwner } from "@ringrift/protocol";
import { plainText } from "@ringrift/protocol/internal";
import type { SlurmIdentity } from "@ringrift/scheduler/internal/job-ends";
import type { IdentitySources } from "./identity-sources.ts";
import { type OwnedProcess, unknownOwner } from "./process-owner.ts";

const maxJobs = 1024;

/** A process with the owner that its environment claims. Each reader keeps one for as long as the process runs. */
export interface Candidate {
  readonly pid: number;
  process: OwnedProcess;
  /** Its owner without `SLURM_JOB_ID`, if only that variable names the job. */
  readonly unclaimed: JobOwner | null;
  /** The UID that named its container's cgroup, as any user can below their own systemd instance. */
  readonly claimant?: string | undefined;
  /** Whether its user is a UID that NSS may have a name for. */
  readonly needsName: boolean;
  /** The responses so far. A final one is not requested again. */
  userName?: string | null | undefined;
  job?: SlurmIdentity | undefined;
  /** A refusal is permanent, or the process would join the job when the owner's processes exit. */
  isRefused?: boolean;
}

export type VerifyOwners = (candidates: readonly Candidate[]) => Promise<ReadonlyMap<number, OwnedProcess>>;

/** Checks what processes claim in their environment, which any user can set, and resolves user names. */
export function createOwnerVerifier(
  sources: IdentitySources,
  isAlive: (pid: number, startTicks: number) => boolean,
): VerifyOwners {
  /** For each Slurm job and container, a process that Slurm or a privileged runtime started, or else the oldest one that claims it. */
  const holders = new Map<string, Candidate>();

  function register(one: Candidate): void {
    const { kind } = one.process.owner;
    if ((kind !== "slurm" && kind !== "container") || one.isRefused) return;
    const id = keyOf(one);
    const holder = holders.get(id);
    if (holder !== undefined && !outranks(one, holder)) {
      // Slurm's record stays valid after the process exits.
      if (isProven(holder) || isAlive(holder.pid, holder.process.startTicks)) return;
    }
    holders.set(id, one);
    if (holders.size > maxJobs) holders.delete(holders.keys().next().value ?? "");
  }

  async function query(one: Candidate): Promise<void> {
    const { id, user, arrayId } = one.process.owner;
    const isFinal = typeof one.job === "object" || one.job === "unlisted";
    const needsJob = !isFinal && (one.unclaimed !== null || arrayId !== undefined);
    [one.userName, one.job] = await Promise.all([
      one.userName ?? (one.needsName ? sources.userName(user ?? "") : null),
      needsJob ? sources.slurmJob(id) : one.job,
    ]);
  }

  /** Undefined until Slurm responds. */
  function isMember(one: Candidate): boolean | undefined {
    const { job } = one;
    const { uid } = one.process;
    if (typeof job === "object") return job.uid === uid && job.isActive;
    const holder = holders.get(keyOf(one));
    const isSameUser = holder?.process.uid === uid;
    if (job === "no_slurm" || holder?.unclaimed === null) return isSameUser;
    if (job === "unlisted") return false;
    // The agent's own user controls its reports anyway, and need not wait.
    return isSameUser && uid === process.getuid?.() ? true : undefined;
  }

  function claimsOtherContainer(one: Candidate): boolean {
    if (one.claimant === undefined) return false;
    one.isRefused ||= holders.get(keyOf(one))?.claimant !== one.claimant;
    return one.isRefused;
  }

  function verified(one: Candidate): OwnedProcess {
    const { process, unclaimed, job, userName } = one;
    const user = userName ? plainText(userName) : process.owner.user;
    if (claimsOtherContainer(one))
      return { ...process, owner: { kind: "user", id: user ?? "", name: "", user } };
    const belongs = unclaimed === null || (!one.isRefused && isMember(one));
    if (belongs === false) one.isRefused = true;
    if (unclaimed !== null && !belongs) {
      const { hasGpuAllocation: _, appendsOutput: __, ...rest } = process;
      const isPending = belongs === undefined && job === undefined;
      return { ...rest, owner: { ...(isPending ? unknownOwner : unclaimed), user } };
    }
    const { arrayId: claimed, ...owner } = process.owner;
    const arrayId = typeof job === "object" ? job.arrayId : claimed;
    return { ...process, owner: { ...owner, user, ...(arrayId && { arrayId }) } };
  }

  return async (candidates) => {
    candidates.forEach(register);
    await Promise.all(candidates.filter(isUncertain).map(query));
    return new Map(candidates.map((one) => [one.pid, isUncertain(one) ? verified(one) : one.process]));
  };
}

function keyOf({ process: { owner } }: Candidate): string {
  return `${owner.kind} ${owner.id}`;
}

function isProven({ unclaimed, claimant }: Candidate): boolean {
  return unclaimed === null && claimant === undefined;
}

function isUncertain(one: Candidate): boolean {
  return !isProven(one) || one.needsName || one.process.owner.arrayId !== undefined;
}

function outranks(one: Candidate, other: Candidate): boolean {
  if (isProven(one)) return true;
  return !isProven(other) && one.process.startTicks < other.process.startTicks;
}
