import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "./host-files.test.kit.ts";

const gibibyte = 1024 ** 3;

function lines(gibibytes: Readonly<Record<string, number>>, before = ""): string {
  return Object.entries(gibibytes)
    .map(([name, size]) => `${before}${name}: ${size * 1024 ** 2} kB`)
    .join("\n");
}

function hostWith(gibibytes: Readonly<Record<string, number>>, more = ""): WatchedHost {
  const host = watchedHost();
  host.write({ "proc/meminfo": `${lines(gibibytes)}\n${more}` });
  return host;
}

/** Gives the host a NUMA node without CPUs. */
function addNode(host: WatchedHost, MemTotal: number, MemFree: number): void {
  const node = "sys/devices/system/node/node2";
  host.write({ [`${node}/cpulist`]: "", [`${node}/meminfo`]: lines({ MemTotal, MemFree }, "Node 2 ") });
}

describe("the memory that programs can get", () => {
  it("is without huge pages, in the fault, the readings and the share that pauses daemons", async () => {
    const { report, resources } = await hostWith({ MemTotal: 1000, MemAvailable: 10, Hugetlb: 960 })
      .start()
      .run("memory");
    expect(report).toMatchObject({ state: "healthy", details: { totalBytes: 1000 * gibibyte } });
    expect(report.readings.map(({ value }) => value)).toEqual([40 * gibibyte, 10 * gibibyte]);
    expect(resources?.memoryUsedRatio).toBe(0.75);
    expect(
      await hostWith({ MemTotal: 1000, MemAvailable: 1, Hugetlb: 960 }).start().find("memory"),
    ).toHaveLength(1);
  });

  it("is without huge pages on kernels that only count them", async () => {
    const host = hostWith({ MemTotal: 1000, MemAvailable: 10, Hugepagesize: 1 }, "HugePages_Total:  960");
    expect(await host.start().find("memory")).toEqual([]);
  });

  it.each([
    [500, "healthy"],
    [32, "unhealthy"],
  ])("has what the cache of ZFS holds above its least size: %i GiB", async (size, state) => {
    const host = hostWith({ MemTotal: 1000, MemAvailable: 10 });
    const arcstats = `name type data\nl2_size 4 ${900 * gibibyte}\nc_min 4 ${32 * gibibyte}\nsize 4 ${size * gibibyte}`;
    host.write({ "proc/spl/kstat/zfs/arcstats": arcstats });
    expect((await host.start().run("memory")).report.state).toBe(state);
  });

  it("is without that of GPUs, whether they are empty or full", async () => {
    const short = hostWith({ MemTotal: 2000, MemAvailable: 1010 });
    addNode(short, 1000, 1000);
    expect(await short.start().find("memory")).toEqual([
      "critical: Memory is low: 10.0 GiB of 1000.0 GiB available (1.0%)",
    ]);
    const busy = hostWith({ MemTotal: 2000, MemAvailable: 90 });
    addNode(busy, 1000, 0);
    expect(await busy.start().find("memory")).toEqual([]);
  });

  it.each([
    ["CXL", "sys/bus/dax/devices/dax0.0/target_node"],
    ["a processor that is offline", "sys/devices/system/node/node2/cpu64/online"],
  ])("has that of %s", async (_, file) => {
    const host = hostWith({ MemTotal: 2000, MemAvailable: 1010 });
    addNode(host, 1000, 1000);
    host.write({ [file]: "2" });
    expect(await host.start().find("memory")).toEqual([]);
  });
});

describe("the size of the memory", () => {
  it("does not change with the driver of the GPUs, also where an older agent has counted them in", async () => {
    const host = hostWith({ MemTotal: 2000 });
    addNode(host, 1000, 1000);
    host
      .start()
      .parts.update("memory", [
        { id: "memory", place: "", name: "memory", model: "", size: 2000 * gibibyte },
      ]);
    const agent = host.start();
    expect(await agent.find("parts")).toEqual([]);
    addNode(host, 0, 0);
    host.write({ "proc/meminfo": lines({ MemTotal: 1000 }) });
    expect(await agent.find("parts")).toEqual([]);
    addNode(host, 1000, 1000);
    host.write({ "proc/meminfo": lines({ MemTotal: 1900 }) });
    expect(await agent.find("parts")).toEqual(["warning: Total memory dropped from 1000.0 GiB to 900.0 GiB"]);
  });
});

describe("swap", () => {
  it.each([
    [50, "healthy"],
    [8, "degraded"],
  ])("that is full hurts only where memory is short: %i %% available", async (MemAvailable, state) => {
    const host = hostWith({ MemTotal: 100, MemAvailable, SwapTotal: 8, SwapFree: 0 });
    expect((await host.start().run("swap")).report.state).toBe(state);
  });

  it.each([
    ["/dev/zram0", "healthy"],
    ["/swap.img", "degraded"],
  ])("may move more pages in zram than on a disk: %s", async (device, state) => {
    const host = hostWith({ MemTotal: 100, MemAvailable: 50, SwapTotal: 8, SwapFree: 4 });
    host.write({
      "proc/vmstat": "pswpin 0\npswpout 0",
      "proc/swaps": `Filename Type Size Used Priority\n${device} partition 800 400 100`,
    });
    const agent = host.start();
    await agent.run("swap");
    host.clock.now += 10;
    host.write({ "proc/vmstat": "pswpin 50000\npswpout 0" });
    expect((await agent.run("swap")).report.state).toBe(state);
  });
});
