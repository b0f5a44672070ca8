import type { GpuRow } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { onTerminal, ringrift, SmallServer } from "../cli.test.kit.ts";

const gpus = Array.from(
  { length: 30 },
  (_, index): GpuRow => ({
    node: "gpu-1",
    index,
    uuid: `GPU-${index}`,
    busId: `0000:${10 + index}:00.0`,
    name: "NVIDIA H100",
    state: index === 29 ? "unhealthy" : "healthy",
    reason: "",
    utilizationRatio: 0.5,
    memoryUsedBytes: null,
    memoryTotalBytes: null,
    temperatureCelsius: null,
    powerWatts: null,
    jobs: [],
    ageSeconds: 1,
    lastError: null,
  }),
);
const server = new SmallServer((_, response) => {
  response.end(
    JSON.stringify({ schema: "ringrift.gpus/1", gpus, unknownNodes: [], timestamp: 1_800_000_000 }),
  );
});
beforeAll(async () => {
  await server.start();
});
afterAll(() => server.kill());

const rowsOf = (stdout: string): readonly string[] => stdout.match(/^gpu-1 .*$/gm) ?? [];

it("ringrift gpus shows the 20 worst on a terminal, and says how to see the others", async () => {
  const { stdout } = await onTerminal([server.url], "gpus");
  expect(rowsOf(stdout)).toHaveLength(20);
  expect(rowsOf(stdout)[0]).toMatch(/^gpu-1 +29 .* ■ unhealthy/);
  expect(stdout).toMatch(/\n\nand 10 more \(use --all to show\)\n$/);
  expect(rowsOf((await onTerminal([server.url], "gpus", "--all")).stdout)).toHaveLength(30);
});

it("ringrift gpus has every GPU in a pipe and in its JSON", async () => {
  expect(rowsOf((await ringrift([server.url], "gpus")).stdout)).toHaveLength(30);
  const { stdout } = await ringrift([server.url], "gpus", "--json");
  expect(JSON.parse(stdout).gpus).toHaveLength(30);
});
