import { readFileSync } from "node:fs";
import { confirmFaults, heldBefore } from "@ringrift/probe-kit/test-kit";
import type { NodeJob } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { judgeGpu } from "./gpu.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { createOddGpus, type GpuLook } from "./odd-gpus.ts";
import { parseSmi } from "./smi-parse.ts";

type Change = readonly [gpu: number | null, place: string, text: string];

const fixture = (path: string) => new URL(`../../../probes/fixtures/${path}`, import.meta.url);
const { withChanges, withGpus } = (await import(fixture("capture.mjs").href)) as {
  withGpus(xml: string, count: number): string;
  withChanges(xml: string, changes: readonly Change[]): string;
};
const capture = readFileSync(fixture("xml/h100-sxm5-v13.xml"), "utf8").replace(
  /<supported_clocks>[\s\S]*?<\/supported_clocks>/g,
  "",
);
const [clock, power, load] = [
  "clocks/sm_clock",
  "gpu_power_readings/average_power_draw",
  "utilization/gpu_util",
];
const corrected = "ecc_errors/volatile/dram_correctable";

function gpus(changes: readonly Change[], count = 8): readonly GpuFacts[] {
  const usual: Change[] = [
    [null, clock, "1755 MHz"],
    [null, power, "655 W"],
    [null, load, "100 %"],
  ];
  return parseSmi(withChanges(withGpus(capture, count), [...usual, ...changes])).gpus;
}

/** The summaries of the last look. The looks are 30 s apart unless they say otherwise. */
function told(...looks: readonly (Partial<GpuLook> & Pick<GpuLook, "gpus">)[]): string[] {
  const take = createOddGpus();
  const found = looks.map((look, index) =>
    take({ jobs: null, nvlinkSpeed: () => null, now: index * 30, ...look }),
  );
  return [...(found.at(-1)?.values() ?? [])].flat().map(({ summary }) => summary);
}

function job(id: string, indices: readonly number[]): NodeJob {
  const processes = indices.map((pid) => ({ pid, gpu: `0000:0${pid}:00.0`, memoryBytes: null, command: "" }));
  return { kind: "slurm", id, name: "", user: null, startedAt: null, processes, omittedProcesses: 0 };
}

const slow: Change = [5, clock, "735 MHz"];

describe("a GPU beside the others of its job", () => {
  it.each<[string, Change]>([
    ["GPU 5 is running at 735 MHz (peers: 1,755 MHz)", slow],
    ["GPU 5 is running at 1,395 MHz (peers: 1,755 MHz)", [5, clock, "1395 MHz"]],
    ["GPU 5 has a memory clock of 1,593 MHz (peers: 2,619 MHz)", [5, "clocks/mem_clock", "1593 MHz"]],
    ["GPU 5 is drawing 151 W (peers: 655 W)", [5, power, "151.20 W"]],
    ["GPU 5 is at PCIe generation 3 (peers: 5)", [5, "pci/pcie_gen/current_link_gen", "3"]],
  ])("is named with both values: %s", (summary, change) => {
    expect(told({ gpus: gpus([change]) })).toEqual([summary]);
  });

  // Of healthy hosts in public reports; docs/internals/decisions/0029 names them.
  it.each([
    { watts: [353, 308, 318], megahertz: [] },
    { watts: [70, 71, 67], megahertz: [] },
    { watts: [702, 631, 631], megahertz: [1410, 1980, 1980] },
    { watts: [908, 899, 931, 898], megahertz: [2241, 2204, 2201, 2193] },
  ])("is not named on a healthy host: %j", ({ watts, megahertz }) => {
    const changes = [
      ...watts.map((value, index): Change => [index, power, `${value} W`]),
      ...megahertz.map((value, index): Change => [index, clock, `${value} MHz`]),
    ];
    expect(told({ gpus: gpus(changes, Math.max(watts.length, megahertz.length)) })).toEqual([]);
  });

  it("is not named with 80 % of their clock", () => {
    expect(told({ gpus: gpus([[5, clock, "1410 MHz"]]) })).toEqual([]);
  });

  it("is compared only with GPUs of its job, and only at 90 % load or more", () => {
    const all = gpus([slow]);
    expect(told({ gpus: all, jobs: [job("1", [0, 1, 2, 3, 4]), job("2", [5])] })).toEqual([]);
    expect(told({ gpus: all, jobs: [job("1", [0, 1, 2, 3]), job("2", [4, 5])] })).toHaveLength(1);
    expect(told({ gpus: gpus([slow, [5, load, "89 %"]]) })).toEqual([]);
    expect(told({ gpus: gpus([slow, [null, load, "89 %"], [5, load, "100 %"]]) })).toEqual([]);
    expect(told({ gpus: gpus([slow, [null, load, "90 %"]]) })).toHaveLength(1);
  });

  it("is not slow beside one that is faster than all", () => {
    expect(
      told({
        gpus: gpus(
          [
            [null, clock, "1410 MHz"],
            [0, clock, "1980 MHz"],
          ],
          3,
        ),
      }),
    ).toEqual([]);
  });

  it("is not odd in a slot that can do no more", () => {
    const older = ["current", "max"].map((which): Change => [5, `pci/pcie_gen/${which}_link_gen`, "4"]);
    expect(told({ gpus: gpus(older) })).toEqual([]);
  });

  it("is not compared with another model", () => {
    expect(told({ gpus: gpus([slow, [5, "product_name", "NVIDIA L4"]]) })).toEqual([]);
  });

  it("is not slow where it computes at its power limit and the others wait for it", () => {
    const waiting: Change[] = [
      [null, clock, "1980 MHz"],
      [null, power, "121 W"],
      [0, power, "700 W"],
    ];
    expect(told({ gpus: gpus([...waiting, [0, clock, "1395 MHz"]]) })).toEqual([]);
    expect(told({ gpus: gpus([...waiting, [0, clock, "735 MHz"]]) })).toHaveLength(1);
  });

  it("is not odd for its power where a second one draws as little, or only one is beside it", () => {
    const little = (index: number): Change => [index, power, "121 W"];
    expect(told({ gpus: gpus([little(1), little(2)]) })).toEqual([]);
    expect(told({ gpus: gpus([little(1)], 2) })).toEqual([]);
  });

  it("stays odd through a short pause of the job, and not through a long one", () => {
    const [busy, idle] = [gpus([slow]), gpus([[null, load, "0 %"]])];
    expect(told({ gpus: busy }, { gpus: idle, now: 120 })).toHaveLength(1);
    expect(told({ gpus: busy }, { gpus: idle, now: 60 }, { gpus: idle, now: 121 })).toEqual([]);
    expect(told({ gpus: busy }, { gpus: gpus([]) })).toEqual([]);
  });

  it("counts after 5 minutes, and not before", () => {
    const faults = [
      ...createOddGpus()({ gpus: gpus([slow]), jobs: null, nvlinkSpeed: () => null, now: 0 }).values(),
    ].flat();
    let held = heldBefore([]);
    const severities = Array.from({ length: 11 }, (_, index) => {
      const look = { faults, atSeconds: index * 30, isSaidOutright: () => false, isUnread: () => false };
      const next = confirmFaults(held, look);
      held = next.held;
      return next.faults[0]?.severity;
    });
    expect(severities.indexOf("warning") * 30).toBe(300);
  });

  it("has one row where another fault says why it is slow", () => {
    const kinds = (changes: readonly Change[]): string[] => {
      const all = gpus([slow, ...changes]);
      const odd = createOddGpus()({ gpus: all, jobs: null, nvlinkSpeed: () => null, now: 0 });
      const [gpu] = all.slice(5) as [GpuFacts];
      return judgeGpu(gpu, 16, undefined, all, odd.get(gpu.busId)).faults.map(({ kind }) => kind);
    };
    expect(kinds([])).toEqual(["gpu_odd"]);
    expect(kinds([[5, "clocks_event_reason_hw_power_brake_slowdown", "Active"]])).toEqual(["gpu_slowed"]);
  });
});

describe("errors of a GPU", () => {
  const counts = (place: string, ...values: readonly (readonly [gpu: number | null, count: number])[]) =>
    values.map(([index, count]) => ({ gpus: gpus([[index, place, String(count)]]) }));

  it("are named where they grow, at any load", () => {
    const looks = [9_600_000_000, 9_600_531_000].map((count) => ({
      gpus: gpus([
        [null, load, "0 %"],
        [2, corrected, String(count)],
      ]),
    }));
    expect(told(...looks)).toEqual(["GPU 2 had 531,000 correctable ECC errors in 30 s (peers: 0)"]);
    expect(told(...counts("pci/replay_counter", [3, 0], [3, 50]))).toEqual([
      "GPU 3 had 50 PCIe replays in 30 s (peers: 0)",
    ]);
  });

  it("are no fault where they are old, few, or were reset", () => {
    expect(told(...counts(corrected, [2, 50_000], [2, 50_000]))).toEqual([]);
    expect(told(...counts(corrected, [2, 0], [2, 29]))).toEqual([]);
    expect(told(...counts(corrected, [2, 50_000], [2, 100]))).toEqual([]);
    expect(told(...counts(corrected, [2, 0], [2, 50_000], [2, 50_000]))).toEqual([]);
  });

  it.each([
    [corrected, "correctable ECC errors"],
    ["pci/replay_counter", "PCIe replays"],
  ])("in recurring bursts of %s stay a fault between them", (place, unit) => {
    const samples = [0, 500, 1000, 1500].flatMap((count) =>
      Array(20).fill({ gpus: gpus([[0, place, String(count)]], 2) }),
    );
    expect(told(...samples.slice(0, 60))).toEqual([]);
    expect(told(...samples)).toEqual([`GPU 0 had 3 bursts of ${unit} in 6 hours`]);
  });

  it("that all GPUs have count only where they are very many", () => {
    expect(told(...counts("pci/replay_counter", [null, 0], [null, 4999]))).toEqual([]);
    expect(told(...counts("pci/replay_counter", [null, 0], [null, 5000]))).toHaveLength(8);
  });

  it("are counted over half a minute, also where the agent looks more often or more seldom", () => {
    const at = (now: number, count: number) => ({ gpus: gpus([[0, corrected, String(count)]], 1), now });
    expect(told(at(0, 0), at(10, 20), at(20, 40), at(30, 60), at(31, 60))).toEqual([
      "GPU 0 had 60 correctable ECC errors in 31 s",
    ]);
    expect(told(at(0, 0), at(600, 599))).toEqual([]);
  });
});

it("a GPU with an NVLink at half the speed is named", () => {
  const nvlinkSpeed = (uuid: string) => (uuid.startsWith("GPU-03") ? 13.281e9 : 26.562e9);
  expect(told({ gpus: gpus([]), nvlinkSpeed })).toEqual([
    "GPU 3 has an NVLink at 13.3 GB/s (peers: 26.6 GB/s)",
  ]);
});

it("compares errors but not speeds during a validation", () => {
  const uneven = gpus([
    [3, clock, "600 MHz"],
    [5, corrected, "5000"],
  ]);
  expect(told({ gpus: gpus([]) }, { gpus: uneven, isUnderTest: true })).toEqual([
    expect.stringContaining("ECC errors"),
  ]);
});
