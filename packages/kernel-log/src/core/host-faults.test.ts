import { describe, expect, it } from "vitest";
import { createHostFaults } from "./host-faults.ts";
import { kernelLogSchema } from "./kernel-memory.ts";
import { reportedHostFault } from "./reported-fault.ts";
import { createTextReader } from "./text-reader.ts";

const now = 1_800_000_000;

function after(...texts: readonly string[]) {
  const faults = createHostFaults(null, true);
  for (const line of createTextReader(false).read(texts, { wall: now, monotonic: 100 }, now))
    faults.take({ ...line, position: `${line.index}`, bootId: "boot" }, now);
  return faults;
}

const counts = (...texts: readonly string[]) =>
  after(...texts)
    .current(now)
    .map(({ count }) => count);

describe("a later line says more of an error", () => {
  const reported = (...texts: readonly string[]) =>
    after(...texts)
      .current(now)
      .map(reportedHostFault);

  it("that access control has caused it", () => {
    expect(
      reported(
        "kernel: pcieport 0000:00:1b.0: PCIe Bus Error: severity=Uncorrected (Non-Fatal), type=Transaction Layer",
        "kernel: pcieport 0000:00:1b.0:    [21] ACSViol                (First)",
        "kernel: pcieport 0000:00:1b.0: AER: device recovery failed",
      ),
    ).toMatchObject([{ severity: "critical", action: expect.stringContaining("ACSCtl") }]);
  });

  it("that it is none of memory or a processor", () => {
    expect(
      reported(
        "kernel: {2}[Hardware Error]: event severity: recoverable",
        "kernel: {2}[Hardware Error]:   section type: unknown, c8b328a8-9917-4af6-9a13-2e08ab2e7586",
      ),
    ).toMatchObject([{ summary: "The firmware reported an uncorrectable hardware error" }]);
  });
});

describe("events are counted, not lines", () => {
  it("where a line has their number", () => {
    const faults = after("EDAC MC1: 262 CE memory read error on DIMM_A1 (channel:1 slot:0)");
    expect(faults.current(now)).toMatchObject([{ count: 262 }]);
    expect(faults.kindCounts()).toMatchObject({ memory_corrected: 262 });
    expect(faults.changes).toBe(1);
  });

  it("where syslog wrote equal lines once", () => {
    expect(counts("kernel: message repeated 9 times: [ EDAC MC1: 2 CE memory read error]")).toEqual([18]);
  });
});

describe("a summary", () => {
  const summaries = (text: string) =>
    after(text)
      .current(now)
      .map((fault) => reportedHostFault(fault).summary);

  it("keeps its end where a name is long", () => {
    expect(summaries(`nfs: server ${"a".repeat(60)} not responding, still trying`)).toEqual([
      expect.stringMatching(/a… is unresponsive or denying access$/),
    ]);
  });

  it.each(["host", "$&"])("names a program that is called %s", (name) => {
    expect(summaries(`Out of memory: Killed process 7 (${name}) total-vm:1kB`)).toEqual([
      `Process ${name} was OOM-killed: the node ran out of memory`,
    ]);
  });
});

it("A line that proves less does not end a fault", () => {
  const [fault] = after(
    "Lustre: fs-OST0001-osc-ffff8820: Connection to fs-OST0001 (at 1@o2ib) was lost; in progress operations will wait",
    "Lustre: 7:0:(client.c:1:ptlrpc_expire_one_request()) @@@ Request sent has failed due to network error: o8->fs-OST0001-osc-ffff8820@1@o2ib:28/4",
  ).current(now);
  expect(fault).toMatchObject({ count: 2, needed: 1 });
});

it("Each limit keeps its own words over a restart of the agent", () => {
  const saved = after(
    "neighbour: arp_cache: neighbor table overflow!",
    "TCP: too many orphaned sockets",
  ).memory();
  const rest = { bootId: "boot", gpuFaults: [], errors: [], errorCounts: [], recurring: [] };
  const { faults } = kernelLogSchema.parse({ version: 1, cursor: null, faults: { ...rest, ...saved } });
  expect(createHostFaults(faults, true).current(now).map(reportedHostFault)).toMatchObject([
    { summary: expect.stringContaining("neighbor table"), action: expect.stringContaining("gc_thresh3") },
    { summary: expect.stringContaining("TIME_WAIT"), action: expect.stringContaining("tcp_max_orphans") },
  ]);
});

it("Errors of a disk long after a broken connection are the disk's", () => {
  const faults = createHostFaults(null, true);
  const take = (message: string, at: number) =>
    faults.take({ position: "", bootId: "boot", at, message }, at);
  take("connection1:0: detected conn error (1020)", now);
  take("I/O error, dev sdb, sector 8", now + 301);
  expect(faults.current(now + 301)).toMatchObject([{ key: "io_error/sdb" }]);
});
