import { createHostParts, type ProbeOutcome, watchedProbe } from "@ringrift/probe-kit";
import { createBootCheck } from "@ringrift/probe-kit/internal";
import type { Fault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { type WatchedHost, watchedHost } from "../host/host-files.test.kit.ts";
import { createHostProbes } from "../host-probes.ts";

const rootMount = "20 1 8:1 / / rw - ext4 /dev/sda1 rw";
const port = { "sys/class/net/eth0/operstate": "up" };
const portDown = { "sys/class/net/eth0/operstate": "down" };
const rdma = "sys/class/infiniband/mlx5_0/ports/1";

/** Starts an agent. The result runs its check at an uptime. */
function boot(host: WatchedHost, check: string, openBefore: readonly Fault[] = []) {
  const nowSeconds = (): number => host.clock.now;
  const probes = createHostProbes({
    hostRoot: host.root,
    parts: createHostParts(host.partsFile()),
    nowSeconds,
  });
  const probe = probes.find(({ name }) => name === check);
  if (probe === undefined) throw new Error(`Unknown check ${check}.`);
  const watched = watchedProbe(probe, { nowSeconds, openBefore, isBooting: createBootCheck(host.procRoot) });
  return (uptime: number): Promise<ProbeOutcome> => {
    host.clock.now += 30;
    host.write({ "proc/uptime": `${uptime}.00 1.00` });
    return watched.run();
  };
}

function verdict({ faults, isPending, report }: ProbeOutcome): string {
  if (faults.some(({ severity }) => severity !== "info")) return "faulty";
  return isPending === true && report.state === "unknown" ? "pending" : report.state;
}

type Files = Record<string, string>;

describe.each<[string, string, Files, Files]>([
  ["an Ethernet port", "parts", port, portDown],
  ["a bond member", "parts", { ...port, "sys/class/net/eth0/bonding_slave/state": "active" }, portDown],
  [
    "a bonded RDMA port",
    "parts",
    {
      ...port,
      "sys/class/net/eth0/bonding_slave/state": "active",
      "sys/devices/0000:05:00.0/infiniband/mlx5_bond_0/uevent": "",
    },
    portDown,
  ],
  [
    "a mount",
    "parts",
    { "proc/self/mountinfo": `${rootMount}\n22 20 0:50 / /data rw - nfs4 store:/data rw` },
    { "proc/self/mountinfo": rootMount },
  ],
  [
    "an InfiniBand port",
    "infiniband",
    {
      [`${rdma}/state`]: "4: ACTIVE",
      [`${rdma}/phys_state`]: "5: LinkUp",
      [`${rdma}/rate`]: "400 Gb/sec (4X NDR)",
      [`${rdma}/link_layer`]: "InfiniBand",
    },
    { [`${rdma}/state`]: "1: DOWN", [`${rdma}/phys_state`]: "2: Polling" },
  ],
])("%s that is down after a reboot", (_, check, up, down) => {
  async function learnedHost(): Promise<WatchedHost> {
    const host = watchedHost();
    host.write({ ...port, "sys/class/net/eth0/speed": "25000", "sys/class/net/eth0/type": "1" });
    host.write({ "sys/devices/0000:05:00.0/vendor": "0x15b3", ...up });
    host.link("sys/class/net/eth0/device", "../../../devices/0000:05:00.0");
    expect(verdict(await boot(host, check)(9000))).toBe("healthy");
    host.write(down);
    return host;
  }

  it("is pending until it comes up", async () => {
    const host = await learnedHost();
    const runAt = boot(host, check);
    for (const uptime of [10, 40, 70, 100]) expect(verdict(await runAt(uptime))).toBe("pending");
    host.write(up);
    expect(verdict(await runAt(130))).toBe("healthy");
  });

  it("becomes a fault after 5 minutes without ever passing, and remains one during the next boot", async () => {
    const host = await learnedHost();
    const runAt = boot(host, check);
    for (const uptime of [290, 320, 350]) expect(verdict(await runAt(uptime))).not.toBe("healthy");
    const last = await runAt(380);
    expect([verdict(last), last.isPending ?? false]).toEqual(["faulty", false]);
    const nextBoot = boot(host, check, last.faults);
    for (const uptime of [10, 40]) expect(verdict(await nextBoot(uptime))).toBe("faulty");
  });
});

it("reports missing memory during the boot", async () => {
  const host = watchedHost();
  await boot(host, "parts")(9000);
  host.write({ "proc/meminfo": "MemTotal: 33554432 kB" });
  const runAt = boot(host, "parts");
  await runAt(10);
  expect(verdict(await runAt(40))).toBe("faulty");
});
