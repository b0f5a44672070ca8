import { chmodSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ProbeOutcome, runProbe, watchedProbe } from "@ringrift/probe-kit";
import { hostFolder, startCheck } from "@ringrift/probe-kit/test-kit";
import { createFault, type Fault, faultCatalog } from "@ringrift/protocol";
import { blocksUndrain } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { type BmcOptions, bmcCheck } from "./bmc-probe.ts";
import type { BmcState } from "./bmc-state.ts";

const supply = (state: string): string => `PSU1             | 01h | ok  | 10.1 | ${state}`;
const trip = "   1 | 01/05/27 | 12:00:00 | Processor #0x06 | Thermal Trip | Asserted";
/** Prints the file that is named after the second word of the command, then runs the script `after`. */
const program = `#!/bin/sh\ncd "\${0%/usr/*}"\necho "$*" >>calls\ncat "$4"\n. ./after`;

function bmcHost() {
  const folder = hostFolder();
  const hostRoot = dirname(folder.procRoot);
  folder.write({
    "sys/class/ipmi/ipmi0/dev": "",
    "dev/ipmi0": "",
    "usr/bin/ipmitool": program,
    "proc/uptime": "60.00 1.00",
    "proc/sys/kernel/random/boot_id": "a",
    elist: supply("Presence detected"),
    info: "Entries : 0",
    list: "",
    after: "",
    calls: "",
  });
  chmodSync(join(hostRoot, "usr/bin/ipmitool"), 0o755);
  let saved: BmcState | null = null;
  const save = (state: BmcState): void => {
    saved = state;
  };
  const nowSeconds = (): number => 1000;
  const probe = (options: Partial<BmcOptions> = {}) =>
    startCheck(bmcCheck, {
      ...folder,
      hostRoot,
      nowSeconds,
      timeoutScale: 1,
      isSingleRun: false,
      bmcStateFile: { load: () => saved, save },
      ...options,
    });
  return {
    ...folder,
    hostRoot,
    probe,
    calls: (): string[] => readFileSync(join(hostRoot, "calls"), "utf8").split("\n").filter(Boolean),
    /** Starts the check as an agent does. */
    start(openBefore: readonly Fault[] = []): () => Promise<ProbeOutcome> {
      return watchedProbe(probe(), { nowSeconds, openBefore }).run;
    },
  };
}

it.each([
  ["sys/class/ipmi", "bmc"],
  ["dev/ipmi0", "device"],
  ["usr/bin/ipmitool", "ipmitool"],
])("is not applicable without %s, and never runs this machine's ipmitool", async (path, missing) => {
  const [host, machine] = [bmcHost(), bmcHost()];
  vi.stubEnv("PATH", `${join(machine.hostRoot, "usr/bin")}:${process.env.PATH}`);
  host.remove(path);
  const run = host.start();
  await run();
  expect(await run()).toMatchObject({
    faults: [],
    report: { state: "not_applicable", details: { missing } },
  });
  expect([...host.calls(), ...machine.calls()]).toEqual([]);
});

it("uses only read-only arguments, and lists an unchanged log once", async () => {
  const host = bmcHost();
  const run = host.start();
  for (let count = 0; count < 3; count += 1) await run();
  expect(host.calls()).toEqual(
    ["sel info", "sel list last 256", "sdr elist", "sel info", "sdr elist"].map((args) => `-I open ${args}`),
  );
});

it("keeps an open fault through a first run that does not wait for the BMC", async () => {
  const host = bmcHost();
  const fault = createFault("fan_failed", "node", "Fan fault");
  expect(await host.start()()).toMatchObject({ faults: [], report: { state: "not_applicable" } });
  const run = host.start([fault]);
  const first = await run();
  expect(first).toMatchObject({ faults: [fault], report: { state: "degraded" }, lookAgainSeconds: 0.1 });
  expect(first.unseenFaults).toBeUndefined();
  expect(host.calls()).toEqual([]);
  expect(await run()).toMatchObject({ faults: [], report: { state: "healthy" } });
});

it.each([
  ["hangs", { after: "exec sleep 60" }],
  ["fails", { elist: "", after: "exit 1" }],
])("is unknown, without an alert, if ipmitool %s", async (_, files) => {
  const host = bmcHost();
  host.write(files);
  const probe = host.probe({ timeoutScale: 0.003 });
  await runProbe(probe);
  expect(await runProbe(probe)).toMatchObject({
    report: { state: "unknown" },
    faults: [{ severity: "info" }],
  });
});

it("does not change the result of a single run if the BMC is slow", async () => {
  const host = bmcHost();
  host.write({ after: "exec sleep 60" });
  const outcome = await runProbe(host.probe({ isSingleRun: true, timeoutScale: 0.02 }));
  expect(outcome).toMatchObject({
    report: { state: "not_applicable", reason: expect.stringContaining("not read") },
  });
});

it("uses the output of a failed command only if it has every known sensor", async () => {
  const host = bmcHost();
  host.write({ after: "exit 1" });
  const run = host.start();
  await run();
  expect((await run()).report.state).toBe("healthy");
  host.write({ elist: "FAN1             | 02h | ok  | 29.1 | 900 RPM" });
  expect((await run()).report.state).toBe("unknown");
});

it("remembers a removed supply across an agent restart, but not across a reboot", async () => {
  const host = bmcHost();
  async function restart(): Promise<readonly Fault[]> {
    const run = host.start();
    await run();
    return (await run()).faults;
  }
  await restart();
  host.write({ elist: supply("") });
  expect(await restart()).toMatchObject([{ kind: "power_supply_failed" }]);
  host.write({ "proc/sys/kernel/random/boot_id": "b" });
  expect(await restart()).toEqual([]);
});

it("retries a truncated log, and reports the cause before it reads the sensors", async () => {
  const host = bmcHost();
  const before = host.start();
  await before().then(before);
  host.write({ "proc/sys/kernel/random/boot_id": "b", info: "Entries : 1" });
  const run = host.start();
  expect((await run().then(run)).report.details).toEqual({});
  host.write({ list: trip });
  const details = { rebootCause: { bootId: "a", type: "thermal_trip" } };
  expect((await run()).report.details).toMatchObject(details);
  expect(host.calls().at(-1)).toContain("sel list");
  expect((await run()).report).toMatchObject({ state: "healthy", details });
});

it.each(bmcCheck.faults)("%s neither drains a node nor explains a failed job", (kind) => {
  expect(blocksUndrain(createFault(kind, "node", ""))).toBe(false);
  expect(faultCatalog[kind].jobEffect).toBe("none");
});

it("reads healthy sensors with cached definitions, and trusts them for nothing else", async () => {
  const host = bmcHost();
  let now = 0;
  const probe = host.probe({ bmcCacheFile: "cache", nowSeconds: () => now });
  async function read(files: Record<string, string>): Promise<readonly unknown[]> {
    host.write({ calls: "", dump: "", ...files });
    const { faults } = await runProbe(probe);
    return [faults.length, ...host.calls().flatMap((call) => (call.includes("sdr") ? call.slice(8) : []))];
  }
  const [cached, full] = ["-S cache sdr elist", "sdr elist"];
  const [healthy, failed] = [supply("Presence detected"), supply("Presence detected, Failure detected")];
  await read({});
  expect(await read({})).toEqual([0, full, "sdr dump cache"]);
  expect(await read({ cache: healthy })).toEqual([0, cached]);
  expect(await read({ cache: failed })).toEqual([0, cached, full]);
  now += 1800;
  expect(await read({})).toEqual([0, full, "sdr dump cache"]);
  expect(await read({ cache: healthy.replace("PSU1", "PSU2"), elist: failed })).toEqual([1, cached, full]);
});

it("ignores an unused fan header, but not a fan that has stopped, even after reboots", async () => {
  const host = bmcHost();
  const fans = (first: string): string =>
    `FAN1 | 41h | ${first}\nFAN6 | 46h | lnr | 29.6 | 0 RPM\n${supply("")}`;
  const summaries = async (elist: string, bootId: string): Promise<readonly string[]> => {
    host.write({ elist, "proc/sys/kernel/random/boot_id": bootId });
    const probe = host.probe();
    await runProbe(probe);
    return (await runProbe(probe)).faults.map(({ summary }) => summary);
  };
  expect(await summaries(fans("ok  | 29.1 | 8400 RPM"), "a")).toEqual([]);
  for (const bootId of ["a", "b", "c"])
    expect(await summaries(fans("lnr | 29.1 | 0 RPM"), bootId)).toEqual(["Fan fault: FAN1 (0 RPM)"]);
});
