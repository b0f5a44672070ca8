import { describe, expect, it } from "vitest";
import { whoStandsOut } from "./held-up-by.ts";
import type { PlacedRank } from "./placed-rank.ts";
import { now, rankAt, stillFor } from "./rank.test.kit.ts";

type Fields = Parameters<typeof rankAt>[1];
const waits: Fields = { progress: stillFor(100) };

/** Four ranks that stand still: all wait for the others but those given. */
const outOf = (odd: Readonly<Record<number, Fields>>) =>
  whoStandsOut(
    [0, 1, 2, 3].map((rank) => rankAt(rank, { ...waits, ...odd[rank] })),
    now,
  );

describe("the rank that holds up a job", () => {
  it.each<[string, Fields]>([
    ["exited: out of memory", { process: "ended", end: "out of memory" }],
    ["is stopped", { process: "stopped", processAt: now - 100 }],
    ["is not responding", { isHeard: false }],
    ["is blocked on disk or driver I/O", { process: "disk_wait", processAt: now - 100 }],
    ["is blocked in the data loader", { progress: stillFor(100, { phase: "data" }) }],
    ["is saving a checkpoint", { progress: stillFor(100, { phase: "checkpoint" }) }],
    ["is at step 399, behind the others", { progress: stillFor(100, { step: 399 }) }],
  ])("is the one that %s", (why, fields) => {
    expect(outOf({ 2: fields }).heldUpBy).toEqual({
      node: "gpu-1",
      rank: 2,
      pid: 1002,
      gpu: 0,
      why,
      more: 0,
    });
  });

  it("is the one whose main thread does something else than those of all others", () => {
    const threads = (...threads: readonly (PlacedRank["thread"] | null)[]) =>
      outOf(threads.map((thread) => ({ ...waits, ...(thread == null ? {} : { thread }) }))).heldUpBy;
    expect(threads("waiting", "waiting", "running", "waiting")).toMatchObject({
      rank: 2,
      why: "is computing while the others wait",
    });
    expect(threads("sleeping", "waiting", "waiting", "waiting")).toMatchObject({
      rank: 0,
      why: "is sleeping",
    });
    expect(threads("waiting", "running", "sleeping", "waiting")).toBeNull();
    expect(threads("waiting", "waiting", "running", null)).toBeNull();
  });

  it("is the one whose GPU rests while those of the others wait at full use", () => {
    const load = (kind: "idle" | "weak") => ({ load: { kind, at: now - 60, usualWatts: 600 } });
    const all = { 0: load("weak"), 1: load("weak"), 2: load("weak"), 3: load("idle") };
    expect(outOf(all).heldUpBy).toMatchObject({ rank: 3, why: "has an idle GPU" });
  });

  it("is none where all wait for one another", () => {
    expect(outOf({})).toEqual({ heldUpBy: null, evidence: [] });
  });

  it("is none where two signs name two ranks, and both are told", () => {
    const { heldUpBy, evidence } = outOf({
      1: { process: "disk_wait", processAt: now - 100 },
      3: { progress: stillFor(100, { phase: "data" }) },
    });
    expect(heldUpBy).toBeNull();
    expect(evidence).toEqual([
      "rank 1 on gpu-0 is blocked on disk or driver I/O",
      "rank 3 on gpu-1 is blocked in the data loader",
    ]);
  });

  it("is the one that has ended, whatever others do: it cannot go on", () => {
    const odd = { 1: { process: "ended" }, 3: { progress: stillFor(100, { phase: "data" }) } } as const;
    expect(outOf(odd).heldUpBy).toMatchObject({ rank: 1, why: "exited" });
  });

  it("is not one whose GPU has rested for a moment only", () => {
    const load = (kind: "idle" | "full", seconds: number) => ({
      load: { kind, at: now - seconds, usualWatts: null },
    });
    const all = { 0: load("full", 60), 1: load("full", 60), 2: load("full", 60), 3: load("idle", 29) };
    expect(outOf(all).heldUpBy).toBeNull();
  });

  it("is the stopped one, whatever others do: it cannot go on", () => {
    const odd = { 1: { process: "stopped" }, 3: { progress: stillFor(100, { phase: "data" }) } } as const;
    expect(outOf(odd).heldUpBy).toMatchObject({ rank: 1, why: "is stopped" });
  });

  it("counts the others that do the same", () => {
    const data: Fields = { progress: stillFor(100, { phase: "data" }) };
    expect(outOf({ 0: data, 1: data })).toMatchObject({
      heldUpBy: { rank: 0, more: 1 },
      evidence: ["rank 0 on gpu-0 is blocked in the data loader (and 1 more)"],
    });
  });

  it("is not one that has long done its work, nor one that waits for a disk for a moment", () => {
    expect(
      outOf({ 2: { process: "ended", progress: stillFor(161, { phase: "done" }) } }).heldUpBy,
    ).toBeNull();
    expect(outOf({ 2: { process: "disk_wait", processAt: now - 9 } }).heldUpBy).toBeNull();
  });
});
