import { member, start } from "@ringrift/cluster-state/test-kit";
import { createEndpoints, createLoopWatchdog } from "@ringrift/endpoints";
import { inventoryFlag, inventoryGroupText, inventoryNodesText } from "@ringrift/presentation/internal";
import { type CheckReport, type GpuStatus, HealthCheckResult } from "@ringrift/protocol";
import { nodeListSchema, searchResultsSchema } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { createHost } from "../host.test.kit.ts";
import { addReadingRoutes } from "../routes.ts";

const check = (name: string, details: CheckReport["details"]): CheckReport => ({
  ...{ check: name, state: "healthy", reason: "", details },
  ...{ readings: [], observedAt: 0, durationSeconds: 0 },
});
const gpu = (node: string, index: number, model: string): GpuStatus => ({
  ...{ index, uuid: `GPU-${node}-ab${index}`, serial: `165000${node}${index}`, busId: `0000:1${index}:00.0` },
  ...{ name: `NVIDIA ${model}`, state: "healthy", reason: "", utilizationRatio: 0, powerWatts: 0 },
  ...{ memoryUsedBytes: 0, memoryTotalBytes: 1, temperatureCelsius: 30 },
});
const cx7 = { type: "CX7", firmware: "28.43" };
const bluefield = { type: "BF3", firmware: "32.1" };

function hardware(
  id: string,
  { driver = "580.1", model = "H100", vbios = ["96.1", "96.1"], adapters = [cx7] } = {},
) {
  const gpus = vbios.map((_, index) => gpu(id, index, model));
  const byUuid = Object.fromEntries(gpus.map(({ uuid }, index) => [uuid, vbios[index]]));
  const machine = check("machine", { kernel: "6.8.0", vbios: byUuid, adapters });
  return { gpus, checks: [check("gpu", gpus.length > 0 ? { driverVersion: driver } : {}), machine] };
}

/** n6 has no GPUs, and n7 has not reported. */
function setUp() {
  const host = createHost({ members: [1, 2, 3, 4, 5, 6, 7].map((n) => member(`n${n}`)) });
  host.at(0);
  host.report("n1", { ...hardware("n1", { adapters: [cx7, bluefield] }), labels: { rack: "=r1" } });
  host.report("n2", hardware("n2"));
  host.report("n3", hardware("n3", { driver: "570.2" }));
  host.report(
    "n4",
    hardware("n4", { vbios: ["96.1", "96.0"], adapters: [cx7, { ...cx7, firmware: "28.39" }] }),
  );
  host.report("n5", hardware("n5", { model: "A100", vbios: ["92.5"] }));
  host.report("n6", hardware("n6", { vbios: [], adapters: [] }));
  const app = createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy", timestamp: 10 }),
    gates: () => [],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => host.overview.status(),
    beat: createLoopWatchdog(() => 0, 1000),
    onError: (error) => {
      throw error;
    },
  });
  addReadingRoutes(app, host.overview);
  const list = async (query: string) =>
    nodeListSchema.parse(await (await app.request(`/v1/nodes?${query}`)).json());
  const groups = async (by: string) =>
    (await list(`by=${by}`)).groups?.map((group) =>
      `${inventoryGroupText(group)}: ${inventoryNodesText(group, false)} ${inventoryFlag(group)}`.trim(),
    );
  const csv = async () => (await (await app.request("/v1/gpus.csv")).text()).split("\r\n");
  const search = async (q: string) =>
    searchResultsSchema.parse(
      await (await app.request(`/v1/live/search?${new URLSearchParams({ q })}`)).json(),
    );
  return { ...host, app, list, groups, csv, search };
}

describe("the inventory", () => {
  it("marks minorities within a model, and mixed, absent and unknown values", async () => {
    const { groups } = setUp();
    const rest = ["none: n6", "unknown: n7"];
    expect(await groups("driver")).toEqual(["580.1: n[1-2,4-5]", "570.2: n3 minority", ...rest]);
    expect(await groups("model")).toEqual(["H100: n[1-4]", "A100: n5", ...rest]);
    expect(await groups("vbios")).toEqual([
      "92.5 (A100): n5",
      "96.1 (H100): n[1-3]",
      "96.0 + 96.1 (H100): n4 mixed",
      ...rest,
    ]);
    expect(await groups("firmware")).toEqual([
      "32.1 (BF3): n1",
      "28.43 (CX7): n[1-3,5]",
      "28.39 + 28.43 (CX7): n4 mixed",
      ...rest,
    ]);
  });

  it.each([
    ["driver=570.2", "n3"],
    ["driver!=580.1", "n3 n7"],
    ["firmware!=28.43", "n4 n7"],
    ["firmware=mixed", "n4"],
    ["Model = NVIDIA h1*,driver=580.*", "n1 n2 n4"],
    ["driver=unknown", "n7"],
    ["model=none", "n6"],
  ])("filters by %s", async (where, expected) => {
    const { nodes } = await setUp().list(`${new URLSearchParams({ where })}`);
    expect(nodes.map(({ id }) => id).join(" ")).toBe(expected);
  });

  it.each(["where=driver", "where=driver=", "where=driver==1", "where=rack=r1", "by=rack"])(
    "rejects %s",
    async (query) => {
      expect((await setUp().app.request(`/v1/nodes?${query}`)).status).toBe(400);
    },
  );

  it("keeps the last known values during a reboot, until the node reports new ones", async () => {
    const { report, groups, csv } = setUp();
    report("n3", { startedAt: 1 });
    expect(await groups("driver")).toContain("570.2: last known: n3 minority");
    expect((await csv()).join()).toContain("0000:10:00.0,unknown,165000n30");
    report("n3", { startedAt: 1, ...hardware("n3") });
    expect((await groups("driver"))?.[0]).toBe("580.1: n[1-5]");
  });

  it("does not count retired nodes, and drops forgotten ones", async () => {
    const { overview, groups, csv } = setUp();
    overview.orchestrator.retire("n3", "RMA");
    expect((await groups("driver"))?.join()).not.toContain("n3");
    expect((await csv()).join()).toContain("n3,,retired,0");
    overview.orchestrator.forget(["n2"]);
    expect(overview.orchestrator.hardware.gpusOf("n2")).toBeUndefined();
  });

  it("ignores malformed details", async () => {
    const { report, groups } = setUp();
    report("n6", { checks: [check("machine", { kernel: 7, profile: 1, vbios: null, adapters: [null] })] });
    expect(await groups("all")).toEqual(expect.arrayContaining([expect.stringMatching(/^unknown: n\[?6/)]));
  });

  it("exports lost GPUs, and a row for a node whose GPUs are unknown", async () => {
    const { report, csv } = setUp();
    const lost = { ...gpu("n1", 1, "H100"), index: null, state: "unhealthy" } as const;
    const { gpus, checks } = hardware("n1", { vbios: ["96.1"] });
    report("n1", { full: false, gpus: [lost, ...gpus], checks });
    const rows = await csv();
    expect(rows[2]).toBe(
      `n1,'=r1,healthy,1,0000:11:00.0,unhealthy,165000n11,GPU-n1-ab1,"NVIDIA H100",96.1,580.1,6.8.0,28.43,1`,
    );
    expect(rows.filter((row) => /^n[67]/.test(row))).toEqual([expect.stringMatching(/^n7,(,unknown){11}/)]);
  });

  it.each([
    ["node=n[2-3],N5", "n2 n3 n5"],
    ["label=rack=*r1", "n1"],
    ["node=n*&label=rack=*r1", "n1"],
    ["node=n2&label=rack=*r1", ""],
    ["node=n9", 404],
    ["label=rack=r9", 404],
    ["node=n[1-", 400],
    ["node=n[1-10001]", 400],
    ["node=n[1-101]*", 400],
  ])("filters the export by %s", async (query, expected) => {
    const response = await setUp().app.request(`/v1/gpus.csv?${query}`);
    const nodes = new Set((await response.text()).match(/^n\d/gm));
    expect(response.ok ? [...nodes].join(" ") : response.status).toBe(expected);
  });

  it("has one metric series per node", () => {
    const { samples = [] } = [...setUp().overview.families()].find(({ type }) => type === "info") ?? {};
    expect(samples).toHaveLength(7);
    expect(samples[3]?.labels).toEqual({
      node: "n4",
      model: "H100",
      driver: "580.1",
      vbios: "96.0,96.1",
      kernel: "6.8.0",
      firmware: "28.39,28.43",
      agent: "1",
    });
  });
});

describe("search", () => {
  function withJobs() {
    const host = setUp();
    const jobs = [
      { id: "47", name: "PreTrain", user: "ada" },
      { id: "900", name: "sweep", arrayId: "900_2" },
      ...Array.from({ length: 9 }, (_, index) => ({ id: `47${index}`, name: "eval-570.2" })),
    ];
    for (const [index, job] of jobs.entries()) {
      const data = jobOutcome("n1", start - 100 + index);
      host.overview.events.record(
        { name: "JOB_OUTCOME", data: { ...data, job: { ...data.job, ...job } } },
        start - 100 + index,
        null,
      );
    }
    return host;
  }

  it.each([
    ["47", "jobs/47"],
    [" pretrain ", "jobs/47"],
    ["900", "jobs/900"],
    ["900_2", "jobs/900_2"],
    ["ADA", "jobs?user=ada"],
    ["165000n31", "nodes/n3"],
    ["gpu-N4-AB1", "nodes/n4"],
    ["570.2", "nodes?inventory=driver%3D570.2"],
  ])("lists the exact match of %j first", async (q, page) => {
    expect((await withJobs().search(q)).hits[0]).toMatchObject({ link: `/#/${page}`, isExact: true });
  });

  it("says whether it omits results", async () => {
    const { search } = withJobs();
    expect(await search("47")).toMatchObject({ hits: { length: 8 }, truncated: true });
    expect(await search("nothing")).toMatchObject({ hits: [], truncated: false });
  });
});
