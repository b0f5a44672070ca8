import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { conclusionOf, startCheck } from "@ringrift/probe-kit/test-kit";
import type { CheckReport } from "@ringrift/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { type InfinibandPort, judgeInfiniband, parsePortState, partOfPort } from "./infiniband.ts";
import { infinibandCheck } from "./infiniband-probe.ts";

describe("InfiniBand ports", () => {
  const port = (fields: Partial<InfinibandPort> = {}): InfinibandPort => ({
    name: "mlx5_0/1",
    model: "MT4129 InfiniBand",
    state: "ACTIVE",
    physicalState: "LinkUp",
    gigabitsPerSecond: 400,
    faults: { symbol_error: 0, link_downed: 0 },
    withoutCounters: [],
    problem: null,
    ...fields,
  });
  const then = (first: InfinibandPort[], second: InfinibandPort[]) => {
    const parts = createHostParts();
    parts.update("infiniband", first.map(partOfPort));
    return conclusionOf(judgeInfiniband(second, parts.update("infiniband", second.map(partOfPort)), first));
  };
  const once = (ports: InfinibandPort[]) => then([], ports);

  it("that never were active may have no cable", () => {
    expect(once([port({ state: "DOWN" })])).toMatchObject({
      state: "healthy",
      reason: "0 of 1 ports active",
    });
  });

  it("that were active must stay so", () => {
    expect(then([port()], [port({ state: "DOWN", physicalState: "Polling" })])).toMatchObject({
      state: "unhealthy",
      faults: [{ kind: "port_down", subject: "port:mlx5_0", severity: "critical" }],
      reason: "InfiniBand port mlx5_0 is down (DOWN, Polling)",
    });
    expect(then([port()], []).state).toBe("unhealthy");
  });

  it("that all wait for the subnet manager have one cause and one fault", () => {
    const ports = [0, 1, 2, 3].map((index) => port({ name: `mlx5_${index}/1`, state: "INIT" }));
    expect(once(ports).faults).toMatchObject([
      {
        kind: "port_not_ready",
        subject: "node",
        summary: expect.stringContaining("4 InfiniBand ports are waiting"),
      },
    ]);
  });

  it("that wait for a subnet manager, became slow or count new errors are degraded", () => {
    expect(once([port({ state: "INIT" })]).state).toBe("degraded");
    expect(then([port()], [port({ gigabitsPerSecond: 100 })]).state).toBe("degraded");
    expect(then([port()], [port({ faults: { link_downed: 1 } })]).state).toBe("degraded");
    expect(then([port()], [port({ faults: { symbol_error: 99 } })]).state).toBe("healthy");
    expect(then([port()], [port({ faults: { symbol_error: 100 } })]).state).toBe("degraded");
  });

  it("whose state cannot be read are unknown, and without any port the check does not apply", () => {
    expect(once([port({ state: null })]).state).toBe("unknown");
    expect(once([]).state).toBe("not_applicable");
  });
});

describe("the ports of sysfs", () => {
  const nowSeconds = () => 1000;

  /** A tree as the kernel shows it, with what an operator would see change. */
  function sysfs() {
    const root = mkdtempSync(join(tmpdir(), "infiniband-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const counters = ["symbol_error", "link_error_recovery", "link_downed", "port_rcv_errors"];
    const write = (device: string, files: Readonly<Record<string, string>>): void => {
      const port = join(root, "class/infiniband", device, "ports/1");
      for (const folder of ["counters", "hw_counters"]) mkdirSync(join(port, folder), { recursive: true });
      for (const [file, text] of Object.entries(files)) writeFileSync(join(port, file), `${text}\n`);
    };
    const up = { state: "4: ACTIVE", phys_state: "5: LinkUp", rate: "400 Gb/sec (4X NDR)" };
    const polling = { state: "1: DOWN", phys_state: "2: Polling", rate: "2.5 Gb/sec (1X SDR)" };
    const zero = Object.fromEntries(counters.map((name) => [`counters/${name}`, "0"]));
    const probe = startCheck(infinibandCheck, { sysRoot: root, parts: createHostParts(), nowSeconds });
    const report = async () => (await runProbe(probe, nowSeconds)).report;
    return { root, write, up, polling, zero, report };
  }

  it("tell of a port that was active and polls for its peer, and of one that flapped between two runs", async () => {
    const { write, up, polling, zero, report } = sysfs();
    write("mlx5_0", { ...up, ...zero });
    write("mlx5_1", { ...polling, ...zero });
    expect(await report()).toMatchObject({ state: "healthy", reason: "1 of 2 ports active" });
    write("mlx5_0", { ...polling, "counters/link_downed": "1" });
    expect(await report()).toMatchObject({
      state: "unhealthy",
      reason: "InfiniBand port mlx5_0 is down (DOWN, Polling)",
    });
    write("mlx5_0", up);
    expect(await report()).toMatchObject({ state: "healthy" });
    write("mlx5_0", { "counters/link_downed": "2" });
    const flapped = await report();
    expect(flapped).toMatchObject({
      state: "degraded",
      reason: "InfiniBand port mlx5_0 has 1 new link_downed",
    });
    expect(flapped.readings).toContainEqual(
      expect.objectContaining({
        name: "infiniband_link_downs_total",
        labels: { port: "mlx5_0/1" },
        value: 2,
      }),
    );
  });

  it("tell of a device that vanished, as when its driver gave it up", async () => {
    const { root, write, up, zero, report } = sysfs();
    write("mlx5_0", { ...up, ...zero });
    await report();
    rmSync(join(root, "class/infiniband/mlx5_0"), { recursive: true });
    expect(await report()).toMatchObject({
      state: "unhealthy",
      reason: "InfiniBand port mlx5_0 is missing: the driver no longer lists it",
    });
  });

  it("that are lent to containers and virtual machines come and go", async () => {
    const { root, write, up, zero, report } = sysfs();
    write("mlx5_0", { ...up, ...zero });
    for (const [device, place] of [
      ["mlx5_2", "0000:19:00.1"],
      ["mlx5_3", "mlx5_core.sf.4"],
    ] as const) {
      write(device, up);
      mkdirSync(join(root, "devices", place), { recursive: true });
      symlinkSync(join(root, "devices", place), join(root, "class/infiniband", device, "device"));
    }
    mkdirSync(join(root, "devices/0000:19:00.1/physfn"));
    expect(await report()).toMatchObject({ reason: "1 of 1 ports active" });
  });

  describe("have their traffic", () => {
    const bytes = ({ readings }: CheckReport): readonly string[] =>
      readings
        .filter(({ name }) => name === "infiniband_bytes_total")
        .map(({ labels, value, absence }) => `${labels.port} ${labels.direction} ${value ?? absence}`);

    it("in bytes, from counters of 4 bytes and from those of EFA", async () => {
      const { write, up, report } = sysfs();
      write("mlx5_0", { ...up, "counters/port_rcv_data": "10", "counters/port_xmit_data": "5000000000" });
      write("rdmap0s6", { ...up, "hw_counters/rx_bytes": "7", "hw_counters/tx_bytes": "9" });
      await report();
      write("rdmap0s6", { "hw_counters/rx_bytes": "8" });
      expect(bytes(await report()).toSorted()).toEqual([
        "mlx5_0/1 receive 40",
        "mlx5_0/1 transmit 20000000000",
        "rdmap0s6/1 receive 8",
        "rdmap0s6/1 transmit 9",
      ]);
    });

    it("unknown where a counter is full or cannot be read, which is no fault", async () => {
      const { root, write, up, report } = sysfs();
      write("mlx4_0", { ...up, "counters/port_xmit_data": "4294967295" });
      mkdirSync(join(root, "class/infiniband/mlx4_0/ports/1/counters/port_rcv_data"));
      const found = await report();
      expect(found.state).toBe("healthy");
      expect(bytes(found)).toEqual(["mlx4_0/1 receive unknown", "mlx4_0/1 transmit unknown"]);
    });

    it("not read again where there are no counters, until the state of the port changes", async () => {
      const { write, up, polling, report } = sysfs();
      write("mlx5_0", polling);
      await report();
      write("mlx5_0", { "counters/port_rcv_data": "1", "counters/port_xmit_data": "2" });
      expect(bytes(await report())[0]).toBe("mlx5_0/1 receive not_applicable");
      write("mlx5_0", up);
      expect(bytes(await report())[0]).toBe("mlx5_0/1 receive 4");
    });
  });

  describe("with counters that cannot be read", () => {
    /** What sysfs answers with "Invalid argument": the speed of an interface that has none. */
    const refused = "/sys/class/net/lo/speed";
    const downs = (report: Awaited<ReturnType<ReturnType<typeof sysfs>["report"]>>) =>
      report.readings
        .filter(({ name }) => name === "infiniband_link_downs_total")
        .map(({ value, absence }) => value ?? absence);
    const place = (root: string, device: string): string =>
      join(root, "class/infiniband", device, "ports/1/counters/link_downed");

    it("because the port has none, are healthy, and such a counter is not read again", async () => {
      const { root, write, up, zero, report } = sysfs();
      write("mlx5_0", { ...up, ...zero });
      write("mlx5_12", up);
      symlinkSync(refused, place(root, "mlx5_12"));
      const first = await report();
      expect(first).toMatchObject({ state: "healthy", reason: "2 of 2 ports active" });
      expect(downs(first)).toEqual([0, "not_applicable"]);
      rmSync(place(root, "mlx5_12"));
      write("mlx5_12", { "counters/link_downed": "7" });
      expect(downs(await report())).toEqual([0, "not_applicable"]);
      write("mlx5_12", { state: "1: DOWN" });
      expect(downs(await report())).toEqual([0, 7]);
    });

    it("for another reason, are unknown, and hide neither the port's state nor another port", async () => {
      const { root, write, up, polling, zero, report } = sysfs();
      write("mlx5_0", { ...up, ...zero });
      write("mlx5_1", up);
      mkdirSync(place(root, "mlx5_1"));
      const first = await report();
      expect(first).toMatchObject({
        state: "unknown",
        reason: "Failed to read an attribute of InfiniBand port mlx5_1",
      });
      expect(downs(first)).toEqual([0, "unknown"]);
      write("mlx5_0", polling);
      expect(await report()).toMatchObject({
        state: "unhealthy",
        reason: expect.stringContaining("InfiniBand port mlx5_0 is down"),
      });
    });
  });

  it("name states of more than one word", () => {
    expect(["5: ACTIVE_DEFER", "7: Phy Test", "3: Disabled", "DOWN"].map(parsePortState)).toEqual([
      "ACTIVE_DEFER",
      "Phy Test",
      "Disabled",
      null,
    ]);
  });
});
