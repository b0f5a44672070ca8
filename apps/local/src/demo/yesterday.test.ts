import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSqliteStore } from "@ringrift/history";
import { nodeSeries } from "@ringrift/history/internal";
import { expect, it, onTestFinished } from "vitest";
import { writeYesterday } from "./yesterday.ts";

it("gives a node all its curves for a day, a week and a month, with a gap only where it was down", async () => {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-yesterday-"));
  const path = join(folder, "history.db");
  const to = Date.now() / 1000 - 120;
  await writeYesterday(path, ["gpu-01", "gpu-05"], 8);
  const store = createSqliteStore({ path, onProblem: () => {} });
  onTestFinished(async () => {
    await store.close();
    rmSync(folder, { recursive: true });
  });
  const gaps = async (node: string, days: number): Promise<number> => {
    const { series } = await store.series({
      from: to - days * 86_400,
      to,
      node,
      names: Object.keys(nodeSeries),
    });
    return Math.max(...series.map(({ values }) => values.filter((value) => value === null).length));
  };
  for (const days of [1, 7, 29.9]) expect(await gaps("gpu-01", days)).toBe(0);
  expect(await gaps("gpu-05", 1)).toBe(42);
});
