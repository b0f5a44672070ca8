import { describe, expect, it } from "vitest";
import { Controller } from "./slurm/controller.test.kit.ts";
import { countWorkerJobs } from "./worker-jobs.ts";

describe.each(["fresh", "cached"] as const)("in a %s read", (freshness) => {
  it.each([
    ["absent", null, false, null],
    ["absent", [], false, 0],
    ["absent", [], true, null],
    ["absent", ["7"], true, 1],
    ["unreachable", null, false, null],
    ["unreachable", [], false, 0],
    ["empty", null, false, 0],
    ["empty", ["7"], false, 1],
    ["empty", [], true, null],
    ["suspended", [], false, 1],
    ["undrained", [], false, null],
  ])("Slurm %s, agent %j and active %s give %s jobs", async (inSlurm, onHost, isActive, jobs) => {
    const controller = new Controller();
    controller.nodes.n1.state = inSlurm === "undrained" ? "IDLE" : "IDLE+DRAIN";
    if (inSlurm === "suspended") controller.start(7, { state: "SUSPENDED" });
    if (inSlurm === "unreachable") controller.onQuery = () => Promise.reject(new Error("timed out"));
    const sources = {
      slurm: inSlurm === "absent" ? undefined : controller.slurm,
      agentJobs: async () => onHost,
    };
    const worker = { node: "host", slurmName: "n1", isActive };
    expect(await countWorkerJobs(sources, worker, freshness)).toMatchObject({ jobs });
  });
});
