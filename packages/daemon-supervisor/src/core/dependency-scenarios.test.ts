import { describe, expect, it } from "vitest";
import { pass, useVirtualTime, VirtualDaemons } from "../virtual.test.kit.ts";

useVirtualTime();

/** Three daemons in one group, all up. */
async function groupOfThree(strategy: Parameters<VirtualDaemons["group"]>[1]): Promise<{
  virtual: VirtualDaemons;
  crash(name: "a" | "b" | "c"): Promise<string[]>;
}> {
  const virtual = new VirtualDaemons();
  const services = { a: virtual.add("a"), b: virtual.add("b"), c: virtual.add("c") };
  virtual.group("g", strategy);
  await virtual.start();
  await pass(60_000);
  return {
    virtual,
    crash: async (name) => {
      virtual.trace.length = 0;
      services[name].crash();
      await pass(10_000);
      return virtual.trace;
    },
  };
}

describe("a group", () => {
  it("starts its members in order, each when the one before is ready", async () => {
    const virtual = new VirtualDaemons();
    virtual.add("a").startMs = 1_000;
    virtual.add("b").startMs = 1_000;
    virtual.add("c");
    virtual.group("g", "one_for_one");
    await virtual.start();
    expect(virtual.trace).toEqual(["start a"]);
    await pass(1_000);
    expect(virtual.trace).toEqual(["start a", "start b"]);
    await pass(1_000);
    expect(virtual.trace).toEqual(["start a", "start b", "start c"]);
  });

  it("one_for_one restarts the member that crashed", async () => {
    const { crash } = await groupOfThree("one_for_one");
    expect(await crash("b")).toEqual(["crash b", "stop b", "start b"]);
  });

  it("rest_for_one stops those after it in reverse and starts them again in order", async () => {
    const { crash } = await groupOfThree("rest_for_one");
    const trace = await crash("b");
    expect(trace[0]).toBe("crash b");
    expect(trace.toSorted()).toEqual(["crash b", "start b", "start c", "stop b", "stop c"]);
    expect(trace.slice(-2)).toEqual(["start b", "start c"]);
  });

  it("one_for_all stops all others in reverse and starts all again in order", async () => {
    const { crash } = await groupOfThree("one_for_all");
    const trace = await crash("b");
    expect(trace.indexOf("stop c")).toBeLessThan(trace.indexOf("stop a"));
    expect(trace.slice(-3)).toEqual(["start a", "start b", "start c"]);
    expect(trace).toHaveLength(7);
  });

  it("takes down a member that is never restarted, and leaves it down", async () => {
    const virtual = new VirtualDaemons();
    const a = virtual.add("a");
    const once = virtual.add("once", { restart: { mode: "never" } });
    virtual.group("g", "one_for_all");
    await virtual.start();
    await pass(60_000);
    a.crash();
    await pass(3_600_000);
    expect(a.starts).toHaveLength(2);
    expect(once.starts).toHaveLength(1);
    expect(virtual.state("once")).toBe("stopped");
  });

  it("does not count it as a crash to be taken down by another", async () => {
    const { virtual, crash } = await groupOfThree("one_for_all");
    for (let i = 0; i < 4; i += 1) {
      await crash("a");
      await pass(60_000);
    }
    expect(virtual.manager.memories().get("c")?.deathAgesMs).toEqual([]);
    expect(virtual.manager.memories().get("a")?.deathAgesMs).toHaveLength(4);
  });
});

describe("a dependency", () => {
  const whenLost = async (reaction: string): Promise<VirtualDaemons & { loseStore(): Promise<void> }> => {
    const virtual = new VirtualDaemons();
    const store = virtual.add("store");
    virtual.add("worker", { dependsOn: [{ name: "store", whenLost: reaction }] });
    await virtual.start();
    await pass(60_000);
    return Object.assign(virtual, {
      loseStore: async (): Promise<void> => {
        virtual.trace.length = 0;
        store.startMs = 2_000;
        store.crash();
        await pass(10_000);
      },
    });
  };

  it("that crashes leaves its dependents running, unless they ask otherwise", async () => {
    const virtual = await whenLost("keep");
    await virtual.loseStore();
    expect(virtual.trace).toEqual(["crash store", "stop store", "start store"]);
    expect(virtual.state("worker")).toBe("running");
  });

  it("that crashes restarts the dependents that ask for it, as soon as it is ready again", async () => {
    const virtual = await whenLost("restart");
    await virtual.loseStore();
    expect(virtual.trace.slice(-2)).toEqual(["start store", "start worker"]);
    expect(virtual.trace).toContain("stop worker");
    expect(virtual.state("worker")).toBe("running");
  });

  it("that crashes stops the dependents that ask for it, until they are started by name", async () => {
    const virtual = await whenLost("stop");
    await virtual.loseStore();
    await pass(3_600_000);
    expect(virtual.state("worker")).toBe("stopped");
    await virtual.manager.startDaemon("worker");
    await pass(1);
    expect(virtual.state("worker")).toBe("running");
  });

  it("that says it is ready and never is fails its start at the time-out, and its dependents never start", async () => {
    const virtual = new VirtualDaemons();
    const silent = virtual.add("silent", { readiness: { withinSeconds: 30 }, stop: { graceSeconds: 1 } });
    silent.startMs = Number.POSITIVE_INFINITY;
    const worker = virtual.add("worker", { dependsOn: ["silent"] });
    await virtual.start();
    await pass(29_999);
    expect(virtual.state("silent")).toBe("starting");
    await pass(1);
    const health = virtual.manager.daemons().find((daemon) => daemon.name === "silent");
    expect(health?.lastExit).toBe("not ready within 30 s of starting");
    await pass(600_000);
    expect(virtual.manager.unready()).toContain("worker (initializing)");
    expect(worker.starts).toEqual([]);
    expect(virtual.manager.daemons().find((daemon) => daemon.name === "worker")?.reason).toBe(
      "waiting for silent to be ready",
    );
  });

  it("on completion is met by a success and by nothing else", async () => {
    const virtual = new VirtualDaemons();
    const migrate = virtual.add("migrate", { restart: { mode: "on-failure" } });
    const worker = virtual.add("worker", { dependsOn: [{ name: "migrate", condition: "completed" }] });
    await virtual.start();
    await pass(1_000);
    expect(worker.starts).toEqual([]);
    migrate.crash();
    await pass(60_000);
    expect(migrate.starts).toHaveLength(2);
    expect(worker.starts).toEqual([]);
  });
});

describe("a diamond of fifty", () => {
  it("starts in parallel waves, along its critical path, and stops in exact reverse", async () => {
    const virtual = new VirtualDaemons();
    virtual.add("top").startMs = 1_000;
    for (let i = 0; i < 48; i += 1) virtual.add(`m${i}`, { dependsOn: ["top"] }).startMs = 1_000;
    const bottom = virtual.add("bottom", { dependsOn: Array.from({ length: 48 }, (_, i) => `m${i}`) });
    bottom.startMs = 1_000;
    await virtual.start();
    await pass(2_000);
    expect(virtual.trace).toHaveLength(50);
    expect(virtual.trace.at(-1)).toBe("start bottom");
    await pass(1_000);
    expect(virtual.manager.readinessProbe()).toBe(true);
    virtual.trace.length = 0;
    await virtual.manager.stop();
    expect(virtual.trace[0]).toBe("stop bottom");
    expect(virtual.trace.at(-1)).toBe("stop top");
    expect(virtual.trace).toHaveLength(50);
  });
});

describe("a stop of all within a time", () => {
  it("shares the time among those that stop one after another, and cuts no grace longer than it needs to be", async () => {
    const virtual = new VirtualDaemons();
    const chain = [
      virtual.add("a"),
      virtual.add("b", { dependsOn: ["a"] }),
      virtual.add("c", { dependsOn: ["b"] }),
    ];
    const quick = virtual.add("quick");
    for (const service of chain) service.stopMs = Number.POSITIVE_INFINITY;
    quick.stopMs = 1_000;
    await virtual.start();
    const from = performance.now();
    let tookMs: number | null = null;
    const stop = virtual.manager.stop(6_000).then(() => {
      tookMs = performance.now() - from;
    });
    await pass(1_999);
    expect([virtual.state("c"), virtual.state("quick")]).toEqual(["stopping", "stopped"]);
    await pass(1);
    expect([virtual.state("c"), virtual.state("b")]).toEqual(["stuck", "stopping"]);
    await pass(4_000);
    await stop;
    expect(tookMs).toBe(6_000);
  });
});
