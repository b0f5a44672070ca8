import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import type { NodeReport } from "@ringrift/protocol";
import { encodeFrame, packReport, toReportUpdate } from "@ringrift/protocol/internal";
import { type Figure, median } from "../figure.ts";
import { costOfManyHosts } from "./many-hosts.ts";
import { watchHost } from "./watched-host.ts";

const watchMs = 65_000;
const runs = 3;

/** The reports of large hosts: how soon a server knows such a host, how long the messages are, and what many of them cost. */
export async function run(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    const seconds: number[] = [];
    for (let index = 0; index < runs; index += 1)
      seconds.push((await watchHost(join(folder, `large-${index}`), { gpus: 16 }, 0)).knownSeconds);
    const { full, later } = await watchHost(join(folder, "ordinary"), { gpus: 8 }, watchMs);
    const lastRuns = new Map(full.checks.map((check) => [check.check, check]));
    const usual = later.map((report) => {
      const update = toReportUpdate(report, lastRuns);
      for (const check of report.checks) lastRuns.set(check.check, check);
      return (update === null ? bytesOf(report) : JSON.stringify(update).length) / 1000;
    });
    return [
      { name: "host_of_16_gpus_known_seconds", unit: "s", value: median(seconds), runs: seconds },
      { name: "full_report_kb", unit: "KB", value: bytesOf(full) / 1000 },
      {
        name: "usual_report_kb",
        unit: "KB",
        value: median(usual),
        runs: usual,
      },
      ...(await costOfManyHosts(full, later)),
    ];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** As the mesh sends it. */
function bytesOf(report: NodeReport): number {
  return deflateRawSync(encodeFrame(packReport("gpu-1", report))).length;
}
