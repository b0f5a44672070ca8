import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { CheckReport, Reading } from "./check-report.ts";
import { type CheckSeries, SeriesPool } from "./check-series.ts";
import { readingsNamed, toColumns, toReadings, withColumns } from "./reading-columns.ts";
import { encodeTimes } from "./reading-times.ts";

function checkOf(series: readonly Pick<Reading, "name" | "source" | "labels">[]): CheckReport {
  const readings = series.map((each, value) => ({ ...each, value, observedAt: 1 }));
  return {
    check: "gpu",
    state: "healthy",
    reason: "",
    details: {},
    readings,
    observedAt: 1,
    durationSeconds: 0,
  };
}

function restored(series: CheckSeries, { readings }: CheckReport): Reading[] {
  const values = readings.map(({ value }) => value);
  return toReadings(toColumns(series, values, encodeTimes(readings)));
}

const gpusOf = (node: string): CheckReport =>
  checkOf(
    ["0", "1"].flatMap((gpu) =>
      ["0", "1"].map((link) => ({
        name: "link_up",
        source: "smi",
        labels: { gpu, link, uuid: `${node}-${gpu}` },
      })),
    ),
  );

it("restores every run's own series, whatever the node and its peers reported before", async () => {
  // Few distinct values, so that runs often differ in a single one.
  const text = fc.constantFrom("a", "b");
  const labels = fc.dictionary(text, fc.constantFrom("", "a", "b"), { noNullPrototype: true });
  const run = fc
    .tuple(
      fc.array(labels, { minLength: 2, maxLength: 2 }),
      fc.array(fc.tuple(text, text, fc.nat(1)), { maxLength: 2 }),
    )
    .map(([sets, rows]) =>
      checkOf(rows.map(([name, source, set]) => ({ name, source, labels: sets[set] ?? {} }))),
    );
  await fc.assert(
    fc.property(fc.array(run, { minLength: 40, maxLength: 40 }), (runs) => {
      const pool = new SeriesPool();
      let before: CheckSeries | undefined;
      for (const check of runs) {
        before = pool.seriesOf(check, before);
        expect(restored(before, check)).toEqual(check.readings);
      }
    }),
    { seed: 1 },
  );
});

it("stores only the label values of a node that resembles a peer, and nothing for an unchanged run", () => {
  const pool = new SeriesPool();
  const [first, second] = [pool.seriesOf(gpusOf("x")), pool.seriesOf(gpusOf("y"))];
  expect(second.layout).toBe(first.layout);
  expect(second).toMatchObject({ labelValues: ["0", "y-0", "1", "y-1"], labelSets: null });
  expect(restored(second, gpusOf("y"))).toEqual(gpusOf("y").readings);
  expect(pool.seriesOf(gpusOf("y"), second)).toBe(second);
  expect(pool.seriesOf(gpusOf("x"))).toBe(first);
});

it("selects readings by name, with their own times and absences", () => {
  const base = { source: "smi", labels: { gpu: "0" } };
  const readings: Reading[] = [
    { ...base, name: "a", observedAt: 1, value: null, absence: "unknown" },
    { ...base, name: "b", observedAt: 2, value: 5 },
    { ...base, name: "a", observedAt: 2, value: 6 },
    { ...base, name: "b", observedAt: 3, value: null, absence: "not_applicable" },
  ];
  const { readings: _, ...fields } = checkOf([]);
  const check = { ...fields, readings };
  const series = new SeriesPool().seriesOf(check);
  const stored = withColumns(
    fields,
    toColumns(series, ["unknown", 5, 6, "not_applicable"], encodeTimes(readings)),
  );
  for (const each of [check, stored])
    expect(readingsNamed(each, new Set(["b"]))).toStrictEqual([readings[1], readings[3]]);
});

it("selects the same readings from columns as from objects, for each filter and layout", async () => {
  const reading = fc.record({
    name: fc.constantFrom("a", "b", "c"),
    observedAt: fc.integer({ min: 1, max: 3 }),
    value: fc.constantFrom(0, 1.5, null),
  });
  const filters = [new Set(["a"]), new Set(["b", "c"]), new Set<string>()];
  const pool = new SeriesPool();
  await fc.assert(
    fc.property(fc.array(reading), (parts) => {
      const readings = parts.map((part) => ({ ...part, source: "smi", labels: {} }));
      const { readings: _, ...fields } = checkOf([]);
      const values = readings.map(({ value }) => value);
      const columns = toColumns(pool.seriesOf({ ...fields, readings }), values, encodeTimes(readings));
      const stored = withColumns(fields, columns);
      for (const names of [...filters, ...filters])
        expect(readingsNamed(stored, names)).toEqual(readings.filter(({ name }) => names.has(name)));
    }),
    { seed: 1 },
  );
});
