import { cpSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@ringrift/e2e/cluster";
import { killLeftovers, startProgram, todaysPrograms, waitFor } from "@ringrift/e2e/program";
import { releasedVersion, unpackRelease } from "@ringrift/e2e/released";
import { type Figure, median } from "../figure.ts";

const queries = [
  ["usage_by_user_ms", "usage?by=user", 21],
  ["usage_by_job_ms", "usage?by=job", 5],
  ["usage_of_job_ms", "usage?job=4711", 41],
  ["usage_csv_by_job_ms", "usage.csv?by=job", 3],
] as const;

/** Queries this version and the last release alternately, each with a copy of the data of `server-0`. */
export async function timeQueries(directory: string): Promise<Figure[]> {
  const release = unpackRelease();
  try {
    const current = await startServer(directory, "current", todaysPrograms);
    const released = await startServer(directory, "released", release.programs);
    const figures: Figure[] = [];
    for (const [name, path, count] of queries) {
      const [runs, peerRuns]: [number[], number[]] = [[], []];
      while (runs.length < count) {
        runs.push(await timeRequest(`${current}/v1/${path}&from=0`));
        peerRuns.push(await timeRequest(`${released}/v1/${path}&from=0`));
      }
      const peer = { name: "release", version: releasedVersion, value: median(peerRuns) };
      figures.push({ name, unit: "ms", value: median(runs), runs, peer });
    }
    const runs: number[] = [];
    while (runs.length < 5) runs.push(await timeRequest(`${current}/v1/usage/reliability`));
    const note = `first request: ${Math.round(runs[0] ?? 0)} ms`;
    return [...figures, { name: "reliability_ms", unit: "ms", value: median(runs), runs, note }];
  } finally {
    await killLeftovers();
    release.remove();
  }
}

/** Returns its URL. */
async function startServer(directory: string, id: string, programs: string): Promise<string> {
  cpSync(join(directory, "health-server/server-0"), join(directory, "health-server", id), {
    recursive: true,
  });
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const env = {
    RINGRIFT_NODE_ID: id,
    RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    RINGRIFT_DATA_DIR: directory,
  };
  const server = startProgram("health-server", ["--port", String(port)], env, programs);
  await waitFor("the server", async () => (await fetch(`${url}/readyz`)).ok || null, server.output);
  return url;
}

async function timeRequest(url: string): Promise<number> {
  const from = performance.now();
  const response = await fetch(url);
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return performance.now() - from;
}
