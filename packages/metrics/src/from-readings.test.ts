import type { Reading } from "@ringrift/protocol";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type ExpositionFormat, writeExposition } from "./exposition.ts";
import { ReadingsExporter } from "./from-readings.ts";
import type { MetricFamily, MetricSample } from "./metric-family.ts";
import type { NodeReadings } from "./node-text.ts";

function reading(name: string, value: number | null, labels: Record<string, string> = {}): Reading {
  return { name, labels, source: "test", observedAt: 1, value };
}

function familiesOf(exporter: ReadingsExporter, nodes: readonly NodeReadings[]): MetricFamily[] {
  const steps = exporter.families(nodes);
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

function written(
  exporter: ReadingsExporter,
  nodes: readonly NodeReadings[],
  others: readonly MetricFamily[] = [],
): string {
  return writeExposition([...others, ...familiesOf(exporter, nodes)], "text");
}

describe("ReadingsExporter", () => {
  it("turns readings of several nodes into one family with the label node", () => {
    const exporter = new ReadingsExporter({
      help: { rack_door_open: "1 while the door of the rack is open." },
    });
    const text = written(exporter, [
      { node: "a", readings: [reading("gpu_power_watts", 300, { gpu: "0" })] },
      { node: "b", readings: [reading("gpu_power_watts", 0, { gpu: "0" }), reading("rack_door_open", 1)] },
      { node: "c", readings: [reading("coffee_litres", 2)] },
    ]);
    expect(text).toBe(
      [
        "# HELP ringrift_coffee_litres Metric reported by a node check.",
        "# TYPE ringrift_coffee_litres gauge",
        'ringrift_coffee_litres{node="c"} 2',
        "# HELP ringrift_dropped_total Items dropped because a limit was reached, by kind.",
        "# TYPE ringrift_dropped_total counter",
        'ringrift_dropped_total{what="series"} 0',
        "# HELP ringrift_gpu_power_watts GPU power draw (averaged on some models).",
        "# TYPE ringrift_gpu_power_watts gauge",
        'ringrift_gpu_power_watts{gpu="0",node="a"} 300',
        'ringrift_gpu_power_watts{gpu="0",node="b"} 0',
        "# HELP ringrift_rack_door_open 1 while the door of the rack is open.",
        "# TYPE ringrift_rack_door_open gauge",
        'ringrift_rack_door_open{node="b"} 1',
        "",
      ].join("\n"),
    );
  });

  it("gives absent and non-finite values no series, never a zero", () => {
    const readings = [reading("x_ratio", null), reading("y_ratio", NaN), reading("z_ratio", Infinity)];
    expect(written(new ReadingsExporter(), [{ node: "a", readings }])).not.toContain("ratio");
  });

  it("takes the type from the name", () => {
    const readings = [reading("gpu_ecc_errors_total", 1), reading("gpu_driver_info", 1), reading("load", 1)];
    const families = familiesOf(new ReadingsExporter(), [{ node: "a", readings }]);
    expect(families.slice(0, 3).map(({ type }) => type)).toEqual(["counter", "info", "gauge"]);
  });

  it("keeps the label node its own and moves reserved ones aside", () => {
    const readings = [reading("x", 1, { node: "liar", le: "1" })];
    expect(written(new ReadingsExporter(), [{ node: "a", readings }])).toContain(
      'ringrift_x{exported_le="1",exported_node="liar",node="a"} 1\n',
    );
  });

  it("shows what a node says now: new values, values that are gone, other labels, and nothing of a node that is gone", () => {
    const exporter = new ReadingsExporter({ keepLines: true });
    const labels = { gpu: "0" };
    const other = { node: "b", readings: [reading("x", 7)] };
    const pages = [
      [{ node: "a", readings: [reading("x", 1, labels), reading("y", 1)] }, other],
      [{ node: "a", readings: [reading("x", 2, labels), reading("y", null)] }, other],
      [{ node: "a", readings: [reading("x", 2, { gpu: "1" }), reading("y", null)] }, other],
      [other],
    ].map((nodes) => written(exporter, nodes).match(/^ringrift_[xy].*$/gm));
    const ofOther = 'ringrift_x{node="b"} 7';
    expect(pages).toEqual([
      ['ringrift_x{gpu="0",node="a"} 1', ofOther, 'ringrift_y{node="a"} 1'],
      ['ringrift_x{gpu="0",node="a"} 2', ofOther],
      ['ringrift_x{gpu="1",node="a"} 2', ofOther],
      [ofOther],
    ]);
  });

  it.each([
    ["another name", [reading("z", 1, { gpu: "0" }), reading("y", 1)]],
    ["other names throughout", [reading("v", 1, { gpu: "0" }), reading("w", 1)]],
    ["one label more", [reading("x", 1, { gpu: "0", link: "3" }), reading("y", 1)]],
    ["one label less", [reading("x", 1), reading("y", 1)]],
    ["one reading less", [reading("x", 1, { gpu: "0" })]],
    ["one other value", [reading("x", 1, { gpu: "0" }), reading("y", 2)]],
  ])("keeps no old line after %s", (_, readings) => {
    const exporter = new ReadingsExporter({ keepLines: true });
    written(exporter, [{ node: "a", readings: [reading("x", 1, { gpu: "0" }), reading("y", 1)] }]);
    const nodes = [{ node: "a", readings }];
    expect(written(exporter, nodes)).toBe(written(new ReadingsExporter(), nodes));
  });

  it("writes what the plain writer writes for the same series, also when it has written them before", async () => {
    const text = fc.string({ unit: fc.constantFrom("a", " ", '"', "\\", "\n", "\r", "é", "\u2028", "}") });
    const series = fc.record({
      node: fc.constantFrom("a", "b"),
      name: fc.constantFrom("x", "x_total", "x_info", "y_seconds", "dropped_total"),
      labels: fc.dictionary(fc.constantFrom("gpu", "a-b", "a_b", "z"), text, {
        maxKeys: 2,
        noNullPrototype: true,
      }),
    });
    const value = fc.oneof(fc.constant(null), fc.double());
    const rounds = fc.array(fc.array(value, { minLength: 10, maxLength: 10 }), {
      minLength: 1,
      maxLength: 4,
    });
    // Of the same name as what nodes report.
    const own: MetricFamily = {
      name: "ringrift_x",
      type: "gauge",
      help: "h",
      samples: [
        { labels: { node: "a" }, value: 1 },
        { labels: { z: " a", node: "b" }, value: 1 },
      ],
    };
    const format = fc.constantFrom<ExpositionFormat>("text", "openmetrics");
    await fc.assert(
      fc.property(fc.array(series, { maxLength: 10 }), rounds, format, (list, values, wanted) => {
        const exporter = new ReadingsExporter({ keepLines: true });
        for (const ofRound of values) {
          const all = list.map((one, index) => ({ ...one, value: ofRound[index] ?? null }));
          const nodes = ["a", "b"].map((id) => ({
            node: id,
            readings: all
              .filter(({ node }) => node === id)
              .map(({ name, labels, value: now }) => reading(name, now, labels)),
          }));
          const families = familiesOf(exporter, nodes);
          const plain = families.map(({ texts, samples, ...family }) => ({
            ...family,
            samples: [...samples, ...(texts === undefined ? [] : samplesOf(family.name, nodes))],
          }));
          expect(inOrder(writeExposition([own, ...families], wanted))).toEqual(
            inOrder(writeExposition([own, ...plain], wanted)),
          );
        }
      }),
    );
  });

  it("bounds the series of one node and of all, and counts what it drops over all calls", () => {
    const exporter = new ReadingsExporter({ maxSeriesPerNode: 2, maxSeries: 5 });
    const readings = ["0", "1", "2"].map((gpu) => reading("x", 1, { gpu }));
    const nodes = ["a", "b", "c"].map((node) => ({ node, readings }));
    const text = written(exporter, [...nodes, { node: "d", readings: readings.slice(0, 1) }]);
    expect(text.match(/(?<=^ringrift_x\{.*node=")\w/gm)).toEqual(["a", "a", "b", "b", "d"]);
    expect(text).toContain('ringrift_dropped_total{what="series"} 5\n');
    familiesOf(exporter, nodes);
    expect(exporter.dropped).toBe(10);
  });
});

/** The lines of each family sorted: their order means nothing. */
function inOrder(page: string): readonly (readonly string[])[] {
  return page.split(/^(?=# HELP)/m).map((family) => family.split("\n").sort());
}

function samplesOf(family: string, nodes: readonly NodeReadings[]): readonly MetricSample[] {
  return nodes.flatMap(({ node, readings }) =>
    readings.flatMap(({ name, labels, value }) =>
      `ringrift_${name}` === family && value !== null && Number.isFinite(value)
        ? [{ labels: { node, ...labels }, value }]
        : [],
    ),
  );
}
