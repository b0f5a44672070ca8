import { startLargeFleet } from "@ringrift/e2e/large-fleet";
import { type MetricFamily, MetricsPage, ReadingsExporter } from "@ringrift/metrics";
import { Gauge, Registry } from "prom-client";
import { type Figure, median } from "../figure.ts";

const nodes = 1_000;
const rounds = 15;
const answersOfRound = 40;

/** What `/status` and `/metrics` cost a server with 1,000 nodes. A report comes before each answer, so none finds the work done. */
export async function run(): Promise<Figure[]> {
  const fleet = await startLargeFleet(nodes);
  const { overview } = fleet;
  const cpuMs = async (work: () => unknown): Promise<number[]> => {
    const runs: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      const before = process.cpuUsage();
      for (let answer = 0; answer < answersOfRound; answer += 1) {
        fleet.report(answer);
        await work();
      }
      const { user, system } = process.cpuUsage(before);
      runs.push((user + system) / 1000 / answersOfRound);
    }
    return runs;
  };
  const figure = async (name: string, work: () => unknown): Promise<Figure> => {
    const runs = await cpuMs(work);
    return { name, unit: "ms", value: median(runs), runs };
  };
  const page = new MetricsPage({
    families: [overview.families],
    exporter: new ReadingsExporter(),
    readings: () => [],
  });
  try {
    return [
      await figure("status_composed_cpu_ms", () => overview.status()),
      await figure("status_as_text_cpu_ms", () => JSON.stringify(overview.status())),
      await figure("metrics_composed_cpu_ms", () => [...overview.families()]),
      {
        ...(await figure("metrics_as_text_cpu_ms", () => {
          page.clear();
          return page.read(undefined, false);
        })),
        peer: {
          name: "prom-client",
          version: "15.1.3",
          value: median(await cpuMs(promClientOf(overview.families()))),
        },
      },
    ];
  } finally {
    await fleet.close();
  }
}

/** Sets and writes the same series, whose values it is given. */
function promClientOf(families: Iterable<MetricFamily>): () => Promise<string> {
  const registry = new Registry();
  const gauges = [...families].map(({ name, help, samples }) => {
    const labelNames = Object.keys(samples[0]?.labels ?? {});
    return { samples, gauge: new Gauge({ name, help, labelNames, registers: [registry] }) };
  });
  return () => {
    for (const { gauge, samples } of gauges)
      for (const { labels = {}, value } of samples) gauge.set(labels, value);
    return registry.metrics();
  };
}
