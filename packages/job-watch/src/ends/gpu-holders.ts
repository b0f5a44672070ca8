// core: pure
import { isOccupied } from "@ringrift/diagnosis/internal";
import type { GpuStatus, NodeJob } from "@ringrift/protocol";
import { type JobProcess, jobText, jobUser, type LogFinding } from "@ringrift/protocol/internal";
import { isSameRun, type KnownRank } from "../ranks/known-rank.ts";

type Rank = Pick<KnownRank, "pid" | "rank" | "world" | "owner" | "gpus" | "processAt">;
type Process = JobProcess & { readonly owner: NodeJob };

/** The node's GPUs and the processes on them. */
export interface GpuUsers {
  readonly gpus: readonly Pick<GpuStatus, "index" | "busId" | "memoryTotalBytes">[];
  readonly jobs: readonly NodeJob[];
}

const memoryRules = ["gpu_oom", "gpu_occupied", "gpu_oom_at_start"];
/** PyTorch's figure includes its own context and the driver's reserve. */
const toleranceBytes = 2 * 2 ** 30;
/** An exit is noticed up to this long after it happened. */
const detectionSeconds = 10;
const maxHolderLength = 100;

/** Compares out-of-memory errors with the GPU's process list, which tells a stranger from the job's other ranks. */
export class GpuHolders {
  #current: GpuUsers = { gpus: [], jobs: [] };
  /** For each rank, the last list that it was on. A job's own processes are gone when its output is read. */
  #lastListed = new Map<number, readonly NodeJob[] | undefined>();

  update(users: GpuUsers, ranks: readonly Rank[]): void {
    const listed = new Set(users.jobs.flatMap(({ processes }) => processes.map(({ pid }) => pid)));
    this.#current = users;
    this.#lastListed = new Map(
      ranks.map(({ pid }) => [pid, listed.has(pid) ? users.jobs : this.#lastListed.get(pid)]),
    );
  }

  explain(finding: LogFinding, group: readonly Rank[]): LogFinding {
    const { totalBytes, otherBytes, holderPid } = finding.numbers ?? {};
    const isOwnMemory = totalBytes !== undefined && otherBytes === undefined;
    if (isOwnMemory || !memoryRules.includes(finding.rule)) return finding;
    const failed = failedRanks(finding, group);
    if (failed.length === 0) return finding;
    const processes = this.#processesAtExit(failed);
    const gpu = this.#gpuOf(finding, failed, processes);
    const onGpu = processes.filter((entry) => entry.gpu === gpu?.busId);
    const strangers = onGpu.filter((entry) => !belongsTo(entry, group));
    const held = bytesOf(strangers);
    const [holder] = strangers.toSorted((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0));
    const isExplained =
      otherBytes === undefined
        ? isOccupied(held, gpu?.memoryTotalBytes ?? Number.POSITIVE_INFINITY)
        : held >= otherBytes / 2 || holder?.pid === holderPid;
    if (holder !== undefined && isExplained) {
      const numbers = { otherBytes: otherBytes ?? held, ...(gpu?.index != null && { gpu: gpu.index }) };
      return { ...finding, rule: "gpu_occupied", numbers, holder: holderText(holder) };
    }
    const own = onGpu.filter((entry) => belongsTo(entry, group));
    const siblings = own.filter(({ pid }) => failed.length > 1 || pid !== failed[0]?.pid);
    const isShared =
      [...group, ...own].some(({ pid }) => pid === holderPid) ||
      (own.length > 1 && bytesOf(siblings) >= (otherBytes ?? Number.POSITIVE_INFINITY) / 2);
    return isShared ? { ...finding, rule: "gpu_shared" } : finding;
  }

  #processesAtExit(failed: readonly Rank[]): Process[] {
    const exitAt = Math.min(...failed.map(({ processAt }) => processAt));
    const jobs = [
      // The next job can already be on the GPU.
      ...this.#current.jobs.filter(
        ({ startedAt }) => startedAt !== null && startedAt < exitAt - detectionSeconds,
      ),
      ...new Set(failed.flatMap(({ pid }) => this.#lastListed.get(pid) ?? [])),
    ];
    const all = jobs.flatMap((owner) => owner.processes.map((entry) => ({ ...entry, owner })));
    return [...new Map(all.map((entry) => [`${entry.pid} ${entry.gpu}`, entry])).values()];
  }

  /** A rank that fails at once was never seen on its GPU, and counts GPUs differently from the node. */
  #gpuOf(
    { numbers = {} }: LogFinding,
    failed: readonly Rank[],
    processes: readonly Process[],
  ): GpuUsers["gpus"][number] | undefined {
    const { gpus } = this.#current;
    const used = failed.flatMap((rank) => rank.gpus);
    const on = (busId: string): Process[] => processes.filter(({ gpu }) => gpu === busId);
    const hasOtherBytes = (busId: string): boolean => {
      const others = on(busId).filter((entry) => !failed.some(({ pid }) => pid === entry.pid));
      return Math.abs(bytesOf(others) - (numbers.otherBytes ?? Number.NaN)) < toleranceBytes;
    };
    const candidates = [
      gpus.filter(({ busId }) => on(busId).some(({ pid }) => pid === numbers.holderPid)),
      gpus.filter(({ busId }) => used.includes(busId)),
      gpus.filter(({ busId, index }) => index === numbers.gpu && hasOtherBytes(busId)),
      gpus,
    ];
    return candidates.find(({ length }) => length === 1)?.[0];
  }
}

/** A shared log also has other nodes' errors. Spawned workers inherit a rank that is not the one they print. */
function failedRanks(finding: LogFinding, group: readonly Rank[]): readonly Rank[] {
  const named = group.filter(({ rank }) => finding.rank === null || rank === finding.rank);
  return named.length === 0 && group.every(({ world }) => (world ?? 1) <= group.length) ? group : named;
}

function bytesOf(processes: readonly Process[]): number {
  return processes.reduce((sum, { memoryBytes }) => sum + (memoryBytes ?? 0), 0);
}

/** Without a scheduler, all processes of a user have the same owner. */
function belongsTo(entry: Process, group: readonly Rank[]): boolean {
  const isJob = entry.owner.kind !== "user" && entry.owner.kind !== "unknown";
  return group.some((rank) => rank.pid === entry.pid || (isJob && isSameRun(rank, entry)));
}

function holderText({ pid, owner }: Process): string {
  const user = owner.kind === "kubernetes" ? null : jobUser(owner);
  const job = owner.kind === "user" || owner.kind === "unknown" ? null : jobText(owner);
  return [`PID ${pid}`, job, user && `user ${user}`].filter(Boolean).join(", ").slice(0, maxHolderLength);
}
