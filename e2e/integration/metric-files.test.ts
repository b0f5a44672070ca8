import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startProgram, waitFor } from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-metric-files-"));
afterAll(async () => {
  await killLeftovers();
  rmSync(folder, { recursive: true });
});

const files = {
  "a.prom": ['backup{of="a"} 1', "# TYPE jobs counter", "jobs 2", "# TYPE both gauge", 'both{of="a"} 3'],
  "b.prom": ["# TYPE backup gauge", 'backup{of="b"} 4', "# TYPE both counter", 'both{of="b"} 5'],
  "c.prom": [
    "queue 6",
    "# TYPE queue_total counter",
    "queue_total 7",
    "# TYPE sent_total counter",
    "sent_total 8",
  ],
  "d.prom": ["# TYPE owed_total counter", "owed_total -9", 'jobs{of="d"} 10'],
};

it("every series of metric files arrives under its name, in both formats", async () => {
  for (const [name, lines] of Object.entries(files))
    writeFileSync(join(folder, name), `${lines.join("\n")}\n`);
  const port = await freePort();
  startProgram(
    "node-agent",
    ["--port", `${port}`, "--data-dir", join(folder, "data"), "--metrics-dir", folder],
    {},
  );
  const linesOf = (accept: string): Promise<string[]> =>
    waitFor("the series", async () => {
      const page = await (await fetch(`http://127.0.0.1:${port}/metrics`, { headers: { accept } })).text();
      return page.includes("\nbackup") ? page.split("\n") : null;
    });
  const series = Object.values(files).flatMap((lines) => lines.filter((line) => !line.startsWith("#")));
  expect(await linesOf("text/plain")).toEqual(
    expect.arrayContaining([...series, "# TYPE jobs counter", "# TYPE backup gauge", "# TYPE both untyped"]),
  );
  expect(await linesOf("application/openmetrics-text")).toEqual(
    expect.arrayContaining([
      ...series,
      "# TYPE jobs unknown",
      "# TYPE queue_total unknown",
      "# TYPE sent counter",
    ]),
  );
});
