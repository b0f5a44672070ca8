import { rememberedRankSchema } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { recalledRank, rememberedRank, seenRank } from "./known-rank.ts";
import { now, readingOf } from "./rank.test.kit.ts";
import { requeueEvidence } from "./run-requeue.ts";

it.each([true, false])("remembers across a reboot whether a rank appends to its output: %s", (appends) => {
  const rank = seenRank(undefined, { ...readingOf(0), uid: 1000, appendsOutput: appends }, undefined, now);
  const saved = rememberedRankSchema.parse(rememberedRank(rank));
  expect(requeueEvidence([recalledRank(saved, now)])).toEqual({ appends, uid: 1000 });
});
