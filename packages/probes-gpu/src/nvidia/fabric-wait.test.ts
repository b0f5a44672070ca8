import { chmodSync } from "node:fs";
import { dirname, join } from "node:path";
import { createHostParts, watchedProbe } from "@ringrift/probe-kit";
import { hostFolder, readCapture, startCheck } from "@ringrift/probe-kit/test-kit";
import type { Fault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { gpuCheck } from "./gpu-probe.ts";
import { createGpuRoster } from "./gpu-roster.ts";
import { createLatestGpuReport } from "./latest-gpu-report.ts";

/** The fabric faults after two runs, which confirm a change. A null state is a failure of nvidia-smi. */
type FaultsAt = (seconds: number, state: string | null) => Promise<readonly Fault[]>;

function startAgent(openBefore: readonly Fault[] = []): FaultsAt {
  const host = hostFolder();
  const hostRoot = dirname(host.procRoot);
  const nvidiaSmi = join(hostRoot, "smi");
  host.write({ smi: '#!/bin/sh\n[ "$1" != -q ] || exec cat "$0.xml"', "proc/uptime": "90000.00 9.00" });
  chmodSync(nvidiaSmi, 0o755);
  let now = 0;
  const nowSeconds = (): number => now;
  const probe = startCheck(gpuCheck, {
    nvidiaSmi,
    expectedGpus: null,
    hostRoot,
    procRoot: host.procRoot,
    sysRoot: join(hostRoot, "sys"),
    parts: createHostParts(),
    roster: createGpuRoster(),
    latest: createLatestGpuReport(),
    nowSeconds,
  });
  const watched = watchedProbe(probe, { nowSeconds, openBefore });
  const capture = readCapture("xml/h100-sxm5-v13.xml");
  return async (seconds, state) => {
    host.write({ "smi.xml": state === null ? "" : capture.replace(/(?<=<fabric>\s*<state>)[^<]*/, state) });
    now = seconds;
    await watched.run();
    return (await watched.run()).faults.filter(({ kind }) => kind === "nvlink_fabric_error");
  };
}

const warning = [{ severity: "warning" }];
const critical = [{ severity: "critical" }];

it.each(["In Progress", "Not Started", "Standby"])(
  "a fabric that stays %s for 10 minutes is critical",
  async (state) => {
    const faultsAt = startAgent();
    expect(await faultsAt(0, state)).toMatchObject(warning);
    expect(await faultsAt(599, state)).toMatchObject(warning);
    expect(await faultsAt(600, state)).toMatchObject(critical);
    expect(await faultsAt(630, "Completed")).toEqual([]);
  },
);

it.each([
  ["a completed registration", "Completed"],
  ["a GPU reset", null],
])("the wait starts again after %s", async (_, state) => {
  const faultsAt = startAgent();
  await faultsAt(0, "In Progress");
  await faultsAt(300, state);
  expect(await faultsAt(900, "In Progress")).toMatchObject(warning);
});

it("a critical fault stays critical across an agent restart, until the fabric is ready", async () => {
  const first = startAgent();
  await first(0, "In Progress");
  const second = startAgent(await first(600, "In Progress"));
  expect(await second(700, "In Progress")).toMatchObject(critical);
  expect(await second(730, "Completed")).toEqual([]);
});
