import { get } from "./fleet-cost.ts";

/** The requests that are compared with the last release. */
export const mainReads: readonly string[] = [
  "/v1/nodes/gpu-8",
  "/v1/jobs/100000",
  "/v1/live/search?q=user-1",
  "/status",
  "/v1/nodes",
  "/v1/jobs",
  "/v1/live",
  "/v1/gpus.csv",
  "/metrics?nodes=no",
  "/metrics",
  "/v1/nodes?label=rack=r2",
];

const variants: readonly string[] = [
  "/v1/nodes?by=driver",
  "/v1/nodes?where=driver=570*",
  "/v1/gpus.csv?label=rack=r2",
  "/v1/jobs?user=user-1",
  "/v1/jobs/300200",
  "/v1/live/search?q=165100017",
  "/v1/past-jobs?job=100000",
  "/v1/history?node=gpu-8",
];

export const readCommands: readonly string[] = [
  ...["status", "check", "nodes", "nodes --label rack=r2", "node gpu-8", "gpus", "resources", "daemons"],
  ...["jobs", "job 100000", "jobs --ended", "alerts", "events", "usage", "leader", "members", "pipeline"],
  ...["servers", "automation", "audit", "drain", "silence", "notify", "token"],
];

/** Every `GET` route that the server describes, with example parameters. */
export async function allReads(url: string): Promise<readonly string[]> {
  const { paths } = JSON.parse(await get(`${url}/openapi.json`)) as {
    paths: Record<string, { get?: object }>;
  };
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    methods.get === undefined
      ? []
      : path
          .replace("jobs/{id}", "jobs/100000")
          .replace("{id}", "gpu-8")
          .replace("{kind}", "gpu_lost")
          .replace(/\{.*\}/, "example"),
  );
  return [...new Set([...mainReads, ...variants, ...described])];
}

/** Reads the whole response, or a dashboard stream up to its first complete update. Returns its status. */
export async function read(url: string, path: string): Promise<number> {
  const response = await fetch(url + path, { signal: AbortSignal.timeout(60_000) });
  let tail = "";
  for await (const chunk of response.body ?? []) {
    tail = path === "/v1/live" ? tail.slice(-20) + Buffer.from(chunk) : "";
    if (tail.includes("event: time")) break;
  }
  return response.status;
}
