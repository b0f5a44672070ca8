import type { Drain } from "@ringrift/protocol";
import { type NodeRef, SchedulerConnection, type SchedulerReader } from "@ringrift/scheduler/internal";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";

/** The nodes that a backend must have. Each has at least 4 GPUs. */
export const contractNodes: readonly string[] = ["n1", "n2"];

/** A scheduler under test, and what its users and administrators do without RingRift. */
export interface ContractBackend {
  connect(
    agentIds: readonly string[],
  ): Promise<Pick<SchedulerConnection, "inventory"> & Partial<SchedulerConnection>>;
  /** @returns the ID by which a drain lists the job */
  startJob(node: string, gpus: number): Promise<string>;
  /** Stops a job without releasing its node: a suspension in Slurm, or a pod that is still terminating. */
  pauseJob?(id: string): Promise<unknown>;
  endJobs(): Promise<unknown>;
  setDrained(node: string, isDrained: boolean): Promise<unknown>;
}

/** A server's connection for the current test. Its clock runs 50 times faster, so that polls are due sooner. */
export async function connectForTest(
  env: NodeJS.ProcessEnv,
  agentIds: readonly string[],
): Promise<SchedulerConnection> {
  const connection = new SchedulerConnection({
    env,
    nowSeconds: () => performance.now() / 20,
    intervalSeconds: 10,
    readsAllocations: true,
    jobLabels: [],
    workerLabels: [],
    agentIds: () => agentIds,
    agentJobs: async () => null,
  });
  onTestFinished(() => connection.close());
  await connection.detectSlurm();
  return connection;
}

const patient = { timeout: 30_000, interval: 250 };
const repair = {
  alert: "k3f9x2m1aa",
  repairBoot: "0badcafe",
  by: "",
  reason: "Xid 79 | State=IDLE [ada@1] Comment=x",
};

/** What every feature sees of one agent's node. */
async function observe(backend: ContractBackend, id: string, otherIds: readonly string[] = []) {
  const connection = await backend.connect([id, ...otherIds, "n2"]);
  const { inventory } = connection;
  const scheduler = inventory.schedulers[0] as SchedulerReader;
  const own = (drains: readonly Drain[]): Drain | null => drains.find(({ node }) => node === id) ?? null;
  const view = async (): Promise<object> => {
    const allocated = (await connection.allocations?.([id]))?.nodes.get(id);
    return {
      fresh: (await inventory.read(id))?.drain ?? null,
      polled: own(await inventory.drains(scheduler)),
      rechecked: own(await inventory.drains(scheduler, { recheck: [id] })),
      isInService: (await inventory.inService([id], [scheduler])).has(id),
      usage: allocated && { ...allocated, jobs: allocated.jobs.map(({ gpus }) => gpus) },
    };
  };
  return {
    inventory,
    scheduler,
    view,
    read: async (): Promise<NodeRef> => (await inventory.read(id)) ?? expect.fail(`${id} was not found`),
    /** @param gpus Of each job. */
    agreesOn: async (drain: Partial<Drain> | null, gpus: readonly number[] = []): Promise<void> => {
      const usage = connection.allocations && { jobs: gpus, isComplete: true, outage: drain && "drained" };
      await expect
        .poll(view, patient)
        .toMatchObject({ fresh: drain, polled: drain, rechecked: drain, isInService: drain === null, usage });
    },
  };
}

/** The tests that every scheduler must pass: draining, validation, departures and usage all see the same node. */
export function schedulerContract(backend: ContractBackend): void {
  describe("scheduler contract", () => {
    afterEach(async () => {
      await backend.endJobs();
      await backend.setDrained("n1", false);
    });

    it("a drain keeps its mark, and the node is empty only after its last job", async () => {
      const { inventory, read, agreesOn } = await observe(backend, "n1");
      await agreesOn(null);
      const job = await backend.startJob("n1", 2);
      await backend.startJob("n2", 1);
      await agreesOn(null, [2]);
      await inventory.drain(await read(), repair);
      const { by: _, ...mark } = repair;
      await agreesOn({ ...mark, since: expect.closeTo(Date.now() / 1000, -2), jobs: 1, jobIds: [job] }, [2]);
      await backend.pauseJob?.(job);
      await agreesOn({ jobs: 1, jobIds: [job] }, [2]);
      await expect(inventory.reboot(await read())).rejects.toMatchObject({ code: "NODE_CHANGED" });
      await backend.endJobs();
      await agreesOn({ ...mark, jobs: 0 });
      await inventory.undrain(await read());
      await agreesOn(null);
    });

    it.each(["N1", "n1.example"])(
      "the agent %s is the node n1, and its own changes are listed at once",
      async (id) => {
        const { inventory, scheduler, read, agreesOn } = await observe(backend, id);
        await agreesOn(null);
        await inventory.drain(await read(), { alert: null, by: "ops", reason: "fans" });
        expect(await inventory.drains(scheduler)).toMatchObject([{ node: id }]);
        await agreesOn({ alert: null, by: "ops", reason: "fans" });
        await inventory.undrain(await read());
        expect(await inventory.drains(scheduler)).toEqual([]);
      },
    );

    it.each([
      ["n1.lab", ["n1"]],
      ["n1.east", ["n1.west"]],
      ["n[1-2]", []],
    ])("the agent %s beside %j is no node", async (id, others) => {
      const { inventory, view } = await observe(backend, id, others);
      for (const isDrained of [false, true]) {
        await backend.setDrained("n1", isDrained);
        expect(await view()).toEqual({ fresh: null, polled: null, rechecked: null, isInService: false });
        expect(await inventory.read(id)).toBeNull();
      }
    });

    it("an administrator's drain is read at once, and is not overwritten from an earlier read", async () => {
      const { inventory, read, agreesOn } = await observe(backend, "n1");
      const earlier = await read();
      await new Promise((resolve) => setTimeout(resolve, 1100));
      await agreesOn(null);
      await backend.setDrained("n1", true);
      expect((await read()).drain).toMatchObject({ alert: null });
      await expect(inventory.drain(earlier, repair)).rejects.toMatchObject({ code: "NODE_CHANGED" });
      await agreesOn({ alert: null });
      await backend.setDrained("n1", false);
      await agreesOn(null);
    });

    it("an operator's drain replaces a repair's mark", async () => {
      const { inventory, read, agreesOn } = await observe(backend, "n1");
      await inventory.drain(await read(), repair);
      await inventory.drain(await read(), { alert: null, by: "ops", reason: "hold" });
      await agreesOn({ alert: null, by: "ops", reason: "hold" });
      expect((await read()).drain?.repairBoot).toBeUndefined();
    });

    it("a drained node is present, and an unknown one is deleted", async () => {
      const { scheduler } = await observe(backend, "n1");
      await backend.setDrained("n1", true);
      expect(await scheduler.nodeNames?.()).toEqual(contractNodes);
      expect(Object.fromEntries((await scheduler.presence?.(["n1", "n3"])) ?? [])).toEqual({
        n1: "present",
        n3: "deleted",
      });
    });
  });
}
