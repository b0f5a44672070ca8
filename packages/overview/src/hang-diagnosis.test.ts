import { setImmediate } from "node:timers/promises";
import { createHost } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { rankAt } from "@ringrift/jobs/test-kit";
import type { NodeRank } from "@ringrift/protocol";
import { expect, it } from "vitest";

/** What a rank shows at a second after 150, until which all have been stalled since 0. */
type Change = (rank: number, second: number) => { readonly stepAt?: number; readonly exits?: boolean };

/** One job with a rank on each of 4 nodes. @returns The distinct diagnoses on every interface, in order. */
async function diagnoses(culprit: number | null, change: Change, until: number) {
  const ranks = [0, 1, 2, 3];
  const host = createHost({ members: ranks.map((rank) => member(`gpu-${rank}`)) });
  const { overview } = host;
  const [alerts, rows] = [new Set<string>(), new Set<number | null>()];
  for (let second = 0; second <= until; second += 1) {
    for (const rank of ranks) {
      const { stepAt = 0, exits = false } = second > 150 ? change(rank, second) : {};
      const phase = rank === culprit && stepAt === 0 ? "data" : "step";
      const progress = {
        phase,
        step: 400 + stepAt,
        stepAt: start + stepAt,
        phaseAt: start + stepAt,
      } as const;
      const own: NodeRank = rankAt(rank, { progress, ...(exits && { process: "ended", end: "SIGTERM" }) });
      const owner = { kind: "slurm", id: "7", name: "", user: "alice" } as const;
      const run = { ...owner, command: "", seenAt: start + second, startedAt: 0, world: 4, ranks: [own] };
      host.report(`gpu-${rank}`, { sentAt: start + second, runs: [run] });
    }
    host.at(second);
    await setImmediate();
    for (const { summary } of overview.alerts() ?? []) alerts.add(summary.replace("job 7 is stuck: ", ""));
    const progress = overview.jobs().jobs.toArray()[0]?.progress;
    if (progress?.motion === "stuck") rows.add(progress.heldUpBy?.rank ?? null);
  }
  const hangs = overview.events.newest.filter(({ name }) => name === "JOB_HUNG");
  const events = hangs.map(({ data }) => (data.stalled as { rank: number } | null)?.rank ?? null);
  return { alerts: [...alerts], rows: [...rows], events };
}

const noRank = "no stalled rank identified";
const loader = "rank 2 on gpu-2 is blocked in the data loader";
const resumesLate: Change = (rank, second) => (rank > 0 || second > 170 ? { stepAt: second } : {});

it.each<[string, number | null, Change, string]>([
  ["resumes, and one node reports late", null, resumesLate, noRank],
  ["resumes, and an innocent node reports late", 2, resumesLate, loader],
  ["is killed, and one node's rank exits first", 2, (rank) => ({ exits: rank === 0 }), loader],
])("keeps the diagnosis of a hang that %s", async (_, culprit, change, summary) => {
  const expected = { alerts: [summary], rows: [culprit], events: [culprit] };
  expect(await diagnoses(culprit, change, 200)).toEqual(expected);
});

it("names a rank that stays stalled for another minute after the others have resumed", async () => {
  const { alerts, rows } = await diagnoses(null, (rank, second) => (rank > 0 ? { stepAt: second } : {}), 215);
  expect([alerts, rows]).toEqual([
    [noRank, expect.stringContaining("rank 0 on gpu-0")],
    [null, 0],
  ]);
});
