import { createHostParts, watchedProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import type { Fault } from "@ringrift/protocol";
import { asksForDrain } from "@ringrift/protocol/internal";
import { checkReportSchema } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { told, watchedHost } from "./host-files.test.kit.ts";
import { infinibandCheck } from "./infiniband-probe.ts";
import { nextTrends, type TransportTrends, transportFaults } from "./transport-errors.ts";
import { transportLimits } from "./transport-limits.ts";

function rdmaHost(layer: string, counter: string, devices = 1) {
  const host = watchedHost();
  const paths = Array.from({ length: devices }, (_, index) => `sys/class/infiniband/rdma${index}`);
  const set = (file: string, value: number | string): void =>
    host.write(Object.fromEntries(paths.map((path) => [`${path}/ports/1/${file}`, String(value)])));
  const files = {
    state: "4: ACTIVE",
    phys_state: "5: LinkUp",
    rate: "400 Gb/sec (4X NDR)",
    link_layer: layer,
  };
  for (const [file, text] of Object.entries(files)) set(file, text);
  if (layer === "Unknown") for (const path of paths) host.link(`${path}/device/driver`, "../drivers/efa");
  const nowSeconds = (): number => host.clock.now;
  let total = 1_000_000;
  function start(openBefore: readonly Fault[] = []) {
    const check = startCheck(infinibandCheck, {
      sysRoot: host.sysRoot,
      parts: createHostParts(),
      nowSeconds,
    });
    const { run } = watchedProbe(check, { nowSeconds, openBefore });
    /** The faults after each run, before which the counter grows by the given amount. */
    async function grow(amounts: readonly number[], seconds = 30): Promise<(readonly Fault[])[]> {
      const faults = [];
      for (const amount of amounts) {
        host.clock.now += seconds;
        total += amount;
        set(`hw_counters/${counter}`, total);
        faults.push((await run()).faults);
      }
      return faults;
    }
    return { run, grow };
  }
  return { set, start };
}
const times = (count: number, amount: number): number[] => Array<number>(count).fill(amount);
const timeouts = "local_ack_timeout_err";

describe("RDMA transport errors", () => {
  it.each([
    ["InfiniBand", timeouts, 1, "InfiniBand port rdma0 has"],
    ["Ethernet", "roce_slow_restart", 1, "RoCE port rdma0 has"],
    ["Unknown", "unresponsive_remote_events", 4, "4 EFA ports have"],
  ])(
    "are one warning without drain advice while they last (%s, %s)",
    async (layer, counter, devices, who) => {
      const { grow } = rdmaHost(layer, counter, devices).start();
      const faults = (await grow(times(6, 600))).at(-1) ?? [];
      expect(told(faults)).toEqual([`warning: ${who} sustained transport errors`]);
      expect(faults[0]?.evidence).toContain(`rdma0: ${counter} +600 in 30 s`);
      expect(faults.some(asksForDrain)).toBe(false);
      expect(faults[0]?.action).not.toMatch(/drain|ringrift accept/i);
      expect((await grow(times(5, 0))).map(({ length }) => length)).toEqual([1, 1, 1, 1, 0]);
    },
  );

  it.each([
    ["an old total", timeouts, times(6, 0), 30],
    ["slow growth", timeouts, times(6, 30), 30],
    ["bursts", timeouts, [0, 1e6, 1e6, 1e6, 0, 1e6, 1e6, 0], 30],
    ["a burst during frequent runs", timeouts, times(12, 1e6), 5],
    ["a reset", timeouts, [0, 600, 600, -1_001_200, 600, 0], 30],
    ["a receiver that is not ready", "rnr_nak_retry_err", times(6, 1e6), 30],
  ])("are not reported for %s", async (_, counter, amounts, seconds) => {
    expect((await rdmaHost("InfiniBand", counter).start().grow(amounts, seconds)).flat()).toEqual([]);
  });

  it("stay open across an agent restart only if they continue", async () => {
    const { start } = rdmaHost("InfiniBand", timeouts);
    const open = (await start().grow(times(6, 600))).at(-1) ?? [];
    for (const faults of await start(open).grow(times(6, 600))) expect(told(faults)).toEqual(told(open));
    expect((await start(open).grow(times(6, 0))).at(-1)).toEqual([]);
  });

  it("are exported for 32 devices, with malformed values as unknown", async () => {
    const { set, start } = rdmaHost("Unknown", "rx_drops", 32);
    for (const counter of transportLimits.keys()) set(`hw_counters/${counter}`, 7);
    set("hw_counters/rx_drops", "N/A");
    const { report, faults } = await start().run();
    const values = (counter: string) =>
      report.readings.filter(({ labels }) => labels.counter === counter).map(({ value }) => value);
    expect(values("retrans_pkts")).toEqual(times(32, 7));
    expect(values("rx_drops")).toEqual(Array(32).fill(null));
    expect(faults).toEqual([]);
    expect(checkReportSchema.safeParse(report).success).toBe(true);
  });

  it("from one dead peer are reported on all nodes within the minute in which alerts share a notification", () => {
    const reportedAt = Array.from({ length: 90 }, (_, node) => {
      let trends: TransportTrends = new Map();
      for (let now = node % 30; now < 1000; now += 30) {
        const count = Math.max(0, now - 100) * (2 + Math.floor(node / 30) * 50);
        const ports = [{ name: "mlx5_0/1", model: "", transport: { [timeouts]: count } }];
        trends = nextTrends(trends, ports, now);
        if (transportFaults(trends, ports).length > 0) return now;
      }
      return Number.NaN;
    });
    expect(Math.max(...reportedAt) - Math.min(...reportedAt)).toBeLessThan(60);
  });
});
