import { createHash } from "node:crypto";
import { decodeFrame, encodeFrame } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { isDay } from "../ledger/periods.ts";
import { at, node, openStore, record, report, slurmJob, totals } from "../ledger.test.kit.ts";
import { readCounters } from "./counters.ts";
import { compact } from "./retention.ts";

const nodes = [node("gpu-1")];

it("converges on exactly the capacity, whoever leads and whichever messages are lost", async () => {
  const stores = [openStore(), openStore(), openStore()] as const;
  const steps = await fc.sample(fc.record({ leader: fc.constantFrom(0, 1, 2), lost: fc.nat(12) }), {
    seed: 83,
    numRuns: 40,
  });
  await record(stores[0], [0], nodes);
  await replicate(stores, at(0));
  for (const [index, { leader, lost }] of steps.entries()) {
    await record(stores[leader], [(index + 1) / 4], nodes, 0.25);
    let count = 0;
    await replicate(stores, at(10), () => count++ < lost);
  }
  await replicate(stores, at(10));
  await record(stores[0], [10.25], nodes);
  await replicate(stores, at(10.25));
  const [first, ...others] = await Promise.all(stores.map((store) => report(store, 10)));
  expect(others).toEqual([first, first]);
  expect(first?.total?.gpuHours).toBe(80);
  expect(first?.total?.hours.unknown).toBeGreaterThan(0);
});

it("sends a large block in frames that a peer accepts", async () => {
  const [a, b] = [openStore(), openStore()];
  const shares = (id: number) => [
    {
      job: slurmJob(id, createHash("sha512").update(`${id}`).digest("hex")),
      gpus: 8,
      class: "inUse" as const,
    },
  ];
  await record(
    a,
    [0, 0.5],
    Array.from({ length: 3000 }, (_, id) => node(`gpu-${id}`, { shares: shares(id) })),
  );
  let parts = 0;
  await replicate([a, b], at(1), (message) => {
    parts += Number(message.kind === "part");
    return "type" in decodeFrame(encodeFrame({ type: "usage", message }));
  });
  expect(parts).toBeGreaterThan(2);
  expect(await totals(b, 1)).toEqual({ inUse: 12_000 });
});

it("keeps the totals of deleted hours, and gives them to a new server", async () => {
  const [a, b] = [openStore(), openStore()];
  await record(a, [0, 150, 300], nodes, 150);
  await compact(a, at(300));
  expect((await a.headers()).find(({ id }) => !isDay(id))?.id).toBe(at(72));
  await replicate([a, b], at(300));
  const period = { from: at(30), to: at(200.5) };
  expect(await report(a, 300, period)).toMatchObject({
    from: at(24),
    to: at(200),
    stepSeconds: 86_400,
    total: { gpuHours: 8 * 176 },
  });
  expect(await report(b, 300, period)).toEqual(await report(a, 300, period));
  expect(await readCounters(b)).toEqual(await readCounters(a));
});
