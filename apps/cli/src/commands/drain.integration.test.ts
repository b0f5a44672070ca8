import { text } from "node:stream/consumers";
import type { SchedulerAccess } from "@ringrift/protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type CliRun, nodesResponse, ringrift, SmallServer } from "../cli.test.kit.ts";
import { drainOf } from "../status.test.kit.ts";

const slurm: SchedulerAccess = { scheduler: "slurm", problem: null, nextStep: null };
const told = drainOf("gpu-1", { by: "bob" });
const existing: Record<string, object> = { "gpu-1": told, "gpu-7": { ...told, alert: "k3f9x2m1aa" } };

const rack = { label: "rack=r2", nodes: [{ id: "gpu-2" }, { id: "gpu-9" }] };

let servers: SmallServer[];
let urls: readonly string[];
/** The orders that came, with the number of the server. */
let orders: { readonly at: number; readonly call: string; readonly body: unknown }[];

/** A server with these job schedulers, in which bob drained gpu-1; gpu-9 is unknown to it, and two drained nodes are many. */
function serverWith(at: number, schedulers: readonly SchedulerAccess[]): SmallServer {
  // Server 0 does not confirm the label.
  const labeled = at === 0 ? nodesResponse : JSON.stringify(rack);
  return new SmallServer(async (request, response) => {
    if (request.url === "/v1/nodes") return void response.end(nodesResponse);
    const { url = "", method } = request;
    if (url.includes("?label=")) return response.end(labeled);
    const refuse = (status: number, code: string, detail: string): unknown =>
      response.writeHead(status).end(JSON.stringify({ code, detail }));
    if (method === "GET")
      return response.end(
        JSON.stringify({ schema: "ringrift.drains/1", schedulers, drains: [], timestamp: 1 }),
      );
    const body = JSON.parse(await text(request));
    orders.push({ at, call: url.replace("/v1/nodes/", ""), body });
    if (url === "/v1/silences") return refuse(409, "TOO_MANY_SILENCES", "The limit has been reached.");
    const [, node = "", order] = /nodes\/(.*)\/(.*)$/.exec(url) ?? [];
    const answer = { schema: "ringrift.drain/1", node };
    if (node === "gpu-9") return refuse(409, "NODE_NOT_SCHEDULED", "Node gpu-9 was not found in Slurm.");
    if (node in existing && order === "drain")
      return response.end(JSON.stringify({ ...answer, changed: false, drain: existing[node] }));
    if (order === "drain" && !body.confirmed && body.others?.length > 0)
      return refuse(409, "MANY_DRAINED", "2 of 9 nodes would be out of service.");
    const drain = order === "undrain" ? null : { ...told, ...body, node, jobs: 0, jobIds: [] };
    response.end(JSON.stringify({ ...answer, changed: true, drain }));
  });
}

beforeEach(async () => {
  orders = [];
  servers = [serverWith(0, []), serverWith(1, [slurm])];
  urls = await Promise.all(servers.map((server) => server.start()));
});
afterEach(() => {
  for (const server of servers) server.kill();
});

const drain = (...args: readonly string[]): Promise<CliRun> =>
  ringrift(urls, "drain", ...args, "--reason", "rack r12", "--by", "anna");

it("drains a node through the first server that has a job scheduler, and says which jobs still run", async () => {
  const { code, stdout } = await drain("gpu-2", "gpu-2");
  expect(stdout).toBe(
    "gpu-2  Drained by anna in Slurm at 2027-01-15 08:00 UTC: rack r12. No jobs are running on it.\n",
  );
  expect(code).toBe(0);
  const body = { reason: "rack r12", by: "anna", confirmed: false, others: [] };
  expect(orders).toEqual([{ at: 1, call: "gpu-2/drain", body }]);
});

it("leaves a node that is drained already as it is, and says by whom and why", async () => {
  const { code, stdout } = await drain("gpu-1");
  expect(stdout).toContain("Already drained; no changes made. Drained by bob in Slurm at");
  expect(stdout).toContain("new fans. Job 88121 is still running.");
  expect(code).toBe(0);
});

it("fails if an automatic drain stays in place", async () => {
  const { code, stdout } = await drain("gpu-7");
  expect([code, stdout]).toEqual([1, expect.stringContaining("automation can still reboot or undrain")]);
});

it("drains many nodes only with --yes where nobody is there to be asked", async () => {
  const refused = await drain("gpu-2", "gpu-3");
  expect(refused.stderr).toBe(
    "2 of 9 nodes would be out of service. No changes were made.\nTo drain anyway, add --yes.\n",
  );
  expect([refused.code, refused.stdout, orders.length]).toEqual([1, "", 1]);
  const done = await drain("gpu-2", "gpu-3", "--yes");
  expect([done.code, done.stdout.match(/^gpu-\d {2}Drained/gm)?.length]).toEqual([0, 2]);
});

it("goes on after a node that is refused, and fails in the end", async () => {
  const { code, stdout, stderr } = await ringrift(urls, "undrain", "gpu-9", "gpu-2");
  expect(stderr).toMatch(
    /^warning: Failed to check for open faults.*\ngpu-9 {2}Node gpu-9 was not found in Slurm.\n$/s,
  );
  expect(stdout).toBe("gpu-2  Returned to service.\n");
  expect(code).toBe(1);
});

it("says why no server can drain nodes, and what to do about it", async () => {
  const problem = "User ringrift is not authorized to drain nodes in Slurm.";
  servers[1]?.kill();
  servers[1] = serverWith(1, [{ ...slurm, problem, nextStep: "Run sacctmgr." }]);
  urls = [servers[0]?.url ?? "", await servers[1].start()];
  const unable = await drain("gpu-2");
  expect(unable.stderr).toBe(`${problem}\nRun sacctmgr.\n`);
  expect([unable.code, orders]).toEqual([1, []]);
});

it("silences only the nodes that were drained, and reports a failed silence beside valid JSON", async () => {
  const { code, stdout, stderr } = await drain("--label", "rack=r2", "--silence", "4h", "--yes", "--json");
  expect(orders.at(-1)?.body).toMatchObject({ node: "gpu-2", durationSeconds: 14_400, endsWithDrain: true });
  expect(stderr).toMatch(/^rack=r2 matches 2 nodes: gpu-2, gpu-9\n.*The drained nodes are not silenced/s);
  expect([code, JSON.parse(stdout)]).toMatchObject([1, { answers: [{ node: "gpu-2" }], silences: [] }]);
});

it("changes nothing if the server ignores the label, or the silence is too long", async () => {
  const unfiltered = await ringrift(urls.slice(0, 1), "retire", "--label", "rack=r2");
  expect(unfiltered.stderr).toContain("field label");
  expect([(await drain("gpu-2", "--silence", "31d")).code, orders]).toEqual([64, []]);
});
