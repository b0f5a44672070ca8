import { SchedulerError } from "@ringrift/protocol/internal";
import type { WorkScheduler } from "@ringrift/scheduler/internal";
import { findSchedulers } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { findNode } from "./index.ts";

/** A job scheduler with these nodes; null for one that does not answer. */
function scheduler(nodes: readonly string[] | null): WorkScheduler {
  const unused = async (): Promise<never> => {
    throw new Error("This is not asked here.");
  };
  return {
    scheduler: "slurm",
    ...{ access: unused, drains: unused, drain: unused, undrain: unused },
    look: async (name) => {
      if (nodes === null) throw new SchedulerError("No answer.", { code: "SCHEDULER_FAILED" });
      return nodes.includes(name) ? { name, drain: null, isDown: false } : null;
    },
  };
}

it("a host without Slurm and Kubernetes has no job scheduler, and KUBECONFIG names one", () => {
  expect(findSchedulers({ PATH: "/nowhere" })).toEqual([]);
  const found = findSchedulers({ PATH: "/nowhere", KUBECONFIG: "/nowhere" });
  expect(found.map((each) => each.scheduler)).toEqual(["kubernetes"]);
});

it("a node is found by its short name too, and in one job scheduler while another fails", async () => {
  const [failing, other] = [scheduler(null), scheduler(["gpu-1"])];
  expect(await findNode([failing, other], "gpu-1.example")).toMatchObject({ name: "gpu-1", in: other });
  expect(await findNode([other], "gpu-2")).toBeNull();
  await expect(findNode([other, failing], "gpu-2")).rejects.toThrow(SchedulerError);
});
