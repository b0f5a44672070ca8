import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import type { GpuStatus, JobDetail, NodeRank, NodeReport, NodeRun } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { createHost } from "../host.test.kit.ts";

const owner = { kind: "slurm", id: "4711", name: "llama", user: "ben", startedAt: 0 } as const;

/** A node whose GPUs run the job at these utilizations, in percent, plus one free GPU. */
function nodeWith(
  uses: readonly (number | null)[],
  rank: Partial<NodeRank> = {},
  since = start,
): Partial<NodeReport> {
  const gpus = [...uses, 0].map((use, index) => ({
    busId: `0${index}`,
    index,
    name: "NVIDIA H100",
    state: "healthy",
    utilizationRatio: use && use / 100,
  })) as GpuStatus[];
  const ranks = uses.map((use, index): NodeRank => {
    const kind = use === 0 ? "idle" : use === 100 ? "full" : "mixed";
    const load = use === null ? null : ({ kind, at: since, usualWatts: null } as const);
    return {
      pid: index + 1,
      rank: index,
      gpu: `0${index}`,
      process: "running",
      processAt: 0,
      load,
      progress: null,
      ...rank,
    };
  });
  const processes = ranks.map(({ pid }) => ({ pid, gpu: `0${pid - 1}`, memoryBytes: 1, command: "" }));
  return {
    sentAt: start,
    gpus,
    jobs: [{ ...owner, processes, omittedProcesses: 0 }],
    runs: [{ ...owner, command: "", seenAt: start, world: null, ranks }],
  };
}

/** @param down The node that stops responding after its report. */
function jobOn(reports: readonly Partial<NodeReport>[], down = ""): JobDetail {
  const ids = reports.map((_, index) => `gpu-${index + 1}`);
  const host = createHost({ members: ids.map((id) => member(id)) });
  host.at(0);
  for (const [index, id] of ids.entries()) host.report(id, reports[index]);
  if (down !== "") {
    host.mesh.members = ids.map((id) => member(id, id === down ? { link: "down" } : {}));
    host.at(60);
  }
  const detail = host.overview.job("4711");
  if (detail === null) throw new Error("The job is unknown.");
  return detail;
}

const headlineText = ({ headline: { tone, title } }: JobDetail): string => `${tone}: ${title}`;
const known = ({ withoutSteps }: JobDetail): string =>
  withoutSteps?.known.map(({ tone, text }) => `${tone}: ${text}`).join("\n") ?? "";
const lost = { state: "unhealthy", faults: [{ ...lostGpu, subject: "gpu:01" }] } as const;
const fullDisk = {
  ...lostGpu,
  kind: "disk_full",
  subject: "mount:/",
  severity: "warning",
  summary: "/ is full",
} as const;
const weak = { load: { kind: "weak", at: start, usualWatts: 640 } } as const;

describe("the headline of a job that reports no steps", () => {
  it.each<[string, readonly Partial<NodeReport>[]]>([
    ["ok: Running on 4 GPUs at 96%", [nodeWith([94, 98]), nodeWith([96, 96])]],
    ["ok: Running on 1 GPU at 50%", [nodeWith([50])]],
    ["unknown: Running on 2 GPUs, but GPU 1 on gpu-1 is idle", [nodeWith([100, 0])]],
    ["unknown: Holding 2 GPUs, idle for 5 min", [nodeWith([0, 0], {}, start - 300)]],
    ["unknown: Running on 2 GPUs at 100%, but with low power draw", [nodeWith([100, 100], weak)]],
    ["unknown: Running on 2 GPUs with unknown utilization", [nodeWith([null, null])]],
    ["unknown: Running on 2 GPUs with unknown utilization on 1 of them", [nodeWith([99, null])]],
    ["unknown: Running on gpu-1 without GPUs", [{ ...nodeWith([null], { gpu: null }), jobs: [] }]],
    ["warning: Running on 1 GPU at 90%; gpu-1 has a fault", [{ ...nodeWith([90]), faults: [fullDisk] }]],
    ["warning: May be stuck for 5 min: rank 2 has an idle GPU", [nodeWith([100, 100, 0], {}, start - 300)]],
    ["critical: Lost GPU 1 on gpu-2", [nodeWith([100, 100]), { ...nodeWith([100, 100]), ...lost }]],
  ])("says %s", (text, reports) => {
    expect(headlineText(jobOn(reports))).toBe(text);
  });

  it("shows no stale values for an offline node", () => {
    const detail = jobOn([nodeWith([96, 96])], "gpu-1");
    expect(headlineText(detail)).toBe("critical: Was running on gpu-1, which is offline");
    expect(detail.withoutSteps?.hosts).toEqual([]);
    expect(known(detail)).not.toMatch(/^ok/m);
    expect(known(jobOn([nodeWith([96, 96]), nodeWith([90, 90])], "gpu-1"))).toContain("The other 2 GPUs");
  });
});

describe("what is known without steps", () => {
  it("promises an alert only if the GPUs wait for each other", () => {
    expect(known(jobOn([nodeWith([94, 98])]))).toMatch(
      /^ok: gpu-1 has no active faults.\nok: All 2 GPUs are at 94 to 98%.\nunknown: An alert fires if one GPU/,
    );
    for (const uses of [[94], [94, null]])
      expect(known(jobOn([nodeWith(uses)]))).toContain("Hang detection for this job requires");
  });

  it("shows only the job's GPUs, and the outlier among 200 nodes first", () => {
    const detail = jobOn(Array.from({ length: 200 }, (_, index) => nodeWith([96, index === 150 ? 30 : 96])));
    const { hosts = [], moreHosts } = detail.withoutSteps ?? {};
    expect([hosts.length, moreHosts]).toEqual([4, 196]);
    expect(hosts[0]).toMatchObject({ id: "gpu-151", model: "2 × H100", gpus: [{ use: 96 }, { use: 30 }] });
    expect(known(detail)).toContain(
      "unknown: 400 GPUs are at 30 to 96%. GPU 1 on gpu-151 has the lowest utilization.",
    );
  });

  it("downloads the module from the agent's listen address", () => {
    const commandWith = (host: string): unknown =>
      jobOn([{ ...nodeWith([96]), endpoint: { host, port: 9000 } }]).withoutSteps?.setup[0]?.command;
    expect(commandWith("10.0.0.7")).toBe("curl -O http://10.0.0.7:9000/ringrift.py");
    expect(commandWith("fd00::7")).toBe("curl -O 'http://[fd00::7]:9000/ringrift.py'");
  });

  it("says why the output gives no progress, from the node that got furthest", () => {
    const because = (noLogReason: NodeRun["noLogReason"]): Partial<NodeReport> => {
      const report = nodeWith([96]);
      return { ...report, runs: report.runs?.map((run) => ({ ...run, noLogReason })) ?? [] };
    };
    const detail = jobOn([because("no_file"), because("no_step"), because(undefined)]);
    expect(detail.withoutSteps?.noLogReason).toBe("no_step");
    expect(known(detail)).toContain("No progress from the job's output: the files that the agent follows");
    expect(known(jobOn([because(undefined)]))).not.toContain("No progress");
  });

  it("names the mount that a container in a Slurm job needs", () => {
    expect(jobOn([nodeWith([96])]).withoutSteps?.setup[3]?.text).toContain("/run/ringrift/runs");
  });

  it("is omitted once the script has imported the module", () => {
    expect(jobOn([nodeWith([96], { isStarting: true })]).withoutSteps).toBeUndefined();
  });
});
