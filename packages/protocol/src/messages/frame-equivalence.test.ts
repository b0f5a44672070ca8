import * as fc from "fast-check";
import { expect, it } from "vitest";
import { z } from "zod";
import { matchAgentHeartbeat } from "./agent-heartbeat.ts";
import { maxReadingsPerCheck, readingSchema } from "./check-report.ts";
import { decodeFrame, isRefused } from "./frame-codec.ts";
import { frameSchemas } from "./frames.ts";
import { labelSetsSchema } from "./packed-readings.ts";

const seed = Number(process.env.FUZZ_SEED ?? 1);
const texts = fc.constantFrom(
  "",
  "0",
  "constructor",
  ...[40, 41, 200, 201].flatMap((length) => ["x".repeat(length), "😀".repeat(length)]),
);
const values = fc.oneof(
  texts,
  fc.constantFrom(undefined, null, true, -1, 0, 0.5, 2, 2 ** 53, [], [1], {}, { a: "b" }),
);

const incarnation = { boot: 1, counter: 0 };
const member = { member: "gpu-1", role: "agent", incarnation, state: "alive", reason: "heard" };
const rank = {
  pid: 1,
  rank: 0,
  gpu: null,
  process: "running",
  processAt: 1,
  load: null,
  progress: null,
  thread: "reading",
};
const owner = { kind: "slurm", id: "1", name: "", user: null };
const report = {
  full: true,
  seq: 1,
  sentAt: 1,
  version: "1",
  startedAt: 1,
  labels: { rack: "r1" },
  runs: [{ ...owner, command: "", seenAt: 1, startedAt: 1, world: 1, ranks: [rank] }],
  checks: [
    {
      check: "gpu",
      state: "healthy",
      reason: "",
      details: { a: [1] },
      readings: [],
      observedAt: 1,
      durationSeconds: 0,
    },
  ],
};
const series = { names: ["a"], labels: [{ gpu: "0" }], sources: [""], times: [1] };
const frames = [
  {
    type: "heartbeat",
    seq: 1,
    incarnation,
    loopLagMs: 0,
    epoch: "1.2",
    leaderId: null,
    quorum: { have: 1, need: 1 },
  },
  { type: "verdict", term: 1, members: [{ ...member, accusers: ["a"] }] },
  {
    type: "observations",
    observations: [{ ...member, homes: ["a"], heardMsAgo: 1, closedMsAgo: null, programVersion: "" }],
  },
  {
    type: "packed_report",
    nodeId: "gpu-1",
    report,
    readings: [{ ...series, name: [0], label: [0], source: [0], time: [0], value: [1] }],
  },
] as const;

it.each(frames)(`the compiled parser of $type agrees with its schema (FUZZ_SEED=${seed})`, async (frame) => {
  let fields = 0;
  const valid = JSON.stringify(frame, (_, value) => {
    fields += 1;
    return value;
  });
  expect(decodeFrame(valid)).toEqual(frame);
  await fc.assert(
    fc.property(fc.nat(fields), values, fc.boolean(), (field, replacement, adds) => {
      let index = 0;
      const text =
        JSON.stringify(frame, (_, value) => {
          index += 1;
          if (index !== field) return value;
          return adds && typeof value === "object" ? { ...value, added: replacement } : replacement;
        }) ?? "null";
      const decoded = decodeFrame(text);
      expect(isRefused(decoded) ? undefined : decoded).toStrictEqual(
        frameSchemas[frame.type].safeParse(JSON.parse(text)).data,
      );
    }),
    { seed, numRuns: 20 * fields },
  );
});

it(`packed label sets are validated like the labels of a reading (FUZZ_SEED=${seed})`, async () => {
  const reference = z.array(readingSchema.shape.labels).max(maxReadingsPerCheck);
  const labels = fc.oneof(fc.dictionary(texts, values, { maxKeys: 2 }), values);
  await fc.assert(
    fc.property(fc.array(labels, { maxLength: 2 }), (sets) => {
      const input: unknown = JSON.parse(JSON.stringify(sets));
      expect(labelSetsSchema.safeParse(input).data).toEqual(reference.safeParse(input).data);
    }),
    { seed, numRuns: 2000 },
  );
});

it.each([null, "server-1", "x".repeat(128)])(
  "the pattern of a heartbeat agrees with its schema after any edit (%#)",
  (leaderId) => {
    const frame = {
      type: "heartbeat",
      seq: 10 ** 15 - 1,
      incarnation,
      loopLagMs: 3,
      epoch: `1.${"2".repeat(16)}`,
      leaderId,
    };
    const valid = JSON.stringify(frame);
    expect(matchAgentHeartbeat(valid)).toStrictEqual(frame);
    for (let at = 0; at <= valid.length; at += 1)
      for (const inserted of ["", ...'09-.e"\\/ \n}é'])
        for (const removed of [0, 1]) {
          const text = valid.slice(0, at) + inserted + valid.slice(at + removed);
          const matched = matchAgentHeartbeat(text);
          if (matched !== null) expect(matched).toStrictEqual(frameSchemas.heartbeat.parse(JSON.parse(text)));
        }
  },
);
