import type { RankPhase } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { whoStandsOut } from "./held-up-by.ts";
import { now, rankAt, stillFor } from "./rank.test.kit.ts";

type Fields = NonNullable<Parameters<typeof rankAt>[1]>;
const at = (phase: RankPhase, steps: number, fields: Fields = {}, step = 50): Fields => ({
  ...fields,
  progress: stillFor(100, { phase, step, steps }),
});
const gpu = (kind: "idle" | "weak"): Fields => ({ load: { kind, at: now - 100, usualWatts: 600 } });
const [waiting, sleeping] = [{ thread: "waiting" }, { thread: "sleeping" }] as const;
const [loader, behind] = ["is blocked in the data loader", "is at step 50, behind the others"];

it.each<[string, string, Fields[]]>([
  ["within an accumulation", behind, [at("data", 404), at("step", 403)]],
  ["with two optimizers", behind, [at("data", 26, {}, 52), at("step", 25)]],
  ["while another rank evaluates", behind, [at("evaluation", 404), at("step", 403)]],
  ["while the others are in different batches", behind, [at("data", 406), at("step", 403), at("step", 404)]],
  ["on the CPU", "is sleeping", [at("data", 404, waiting), at("step", 403, sleeping)]],
  ["on a GPU", "has an idle GPU", [at("data", 403, gpu("weak")), at("step", 403, gpu("idle"))]],
  ["in its loader, within an accumulation", loader, [at("data", 404), at("data", 403)]],
  ["in its loader, before an update", loader, [at("step", 403), at("data", 403)]],
  [
    "in its loader, beside a broadcast",
    loader,
    [at("data", 403, waiting), at("data", 403, sleeping), at("step", 403, waiting)],
  ],
])("accuses no healthy rank if rank 1 hangs %s", (_, why, ranks) => {
  const { heldUpBy } = whoStandsOut(
    ranks.map((fields, rank) => rankAt(rank, fields)),
    now,
  );
  expect(heldUpBy).toMatchObject({ rank: 1, why, more: 0 });
});

it("does not report data loading for a rank whose stack is in a collective", () => {
  const ranks = [
    rankAt(0, at("data", 403, { stack: { state: "communication" } })),
    rankAt(1, at("step", 403)),
  ];
  expect(whoStandsOut(ranks, now)).toEqual({ heldUpBy: null, evidence: [] });
});
