import { conclusionOf, readCapture } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { judgeGpuMemory, type ProcessView } from "./gpu-memory.ts";
import { isFixed, isMobile } from "./gpu-model.ts";
import { judgeHostGpus } from "./host-gpus.ts";
import { parseSmi } from "./smi-parse.ts";

const fixture = (path: string) => new URL(`../../../probes/fixtures/${path}`, import.meta.url);
const { withChanges } = (await import(fixture("capture.mjs").href)) as {
  withChanges(xml: string, changes: readonly (readonly [number | null, string, string | null])[]): string;
};
const xml = (name: string) => readCapture(`xml/${name}`);
const host: ProcessView = { seesAll: true, gone: new Set() };

/** What the checks `gpu` and `gpu-memory` say of the GPUs of a document. */
function checks(stdout: string, view: Partial<ProcessView> = {}) {
  const report = parseSmi(stdout);
  const judged = judgeHostGpus({
    run: { kind: "exited", code: 0, stdout, stderr: "" },
    report,
    fault: null,
    hardware: { pciGpus: null, driverLoaded: false },
    missing: [],
    expectedGpus: null,
    seen: new Map(),
  });
  const gpu = conclusionOf(judged.judgement);
  const memory = conclusionOf(judgeGpuMemory(report.gpus, { ...host, ...view }));
  return {
    states: [gpu.state, memory.state],
    kinds: [...gpu.faults, ...memory.faults].map(({ kind }) => kind),
    gpus: judged.gpus,
    memory,
  };
}

/** A Jetson: nvidia-smi lists its GPU, without any value and on no bus. */
const jetson = xml("v13-consumer.xml")
  .replace(/(<gpu id="[\s\S]*<\/gpu>)/, (gpu) => gpu.replace(/>[^<>\n]+<\//g, ">N/A</"))
  .replace(/<gpu id="[^"]*">/, '<gpu id="N/A">')
  .replace(/(<product_name>)[^<]*/, "$1Orin (nvgpu)");

describe("what a GPU does not have", () => {
  it("is no fault where the GPU is part of the main chip: it is listed, and the checks do not apply", () => {
    const { states, kinds, gpus } = checks(jetson);
    expect([states, kinds]).toEqual([["not_applicable", "not_applicable"], []]);
    expect(gpus).toMatchObject([{ index: 0, busId: "integrated", name: "Orin (nvgpu)", state: "healthy" }]);
  });

  it("is not taken for an error, nor an error for it", () => {
    const broken = jetson.replace(/(<gpu_temp>)N\/A/, "$1ERR!");
    expect(checks(broken).states).toEqual(["unknown", "not_applicable"]);
    const card = jetson
      .replace('<gpu id="N/A">', '<gpu id="00000000:0C:00.0">')
      .replace("Orin (nvgpu)", "A card");
    expect(checks(card).states[0]).toBe("unknown");
  });

  it("is memory of its own, where it uses that of the host", () => {
    const spark = withChanges(xml("v13-consumer.xml"), [
      [0, "fb_memory_usage/total", "N/A"],
      [0, "fb_memory_usage/used", "N/A"],
    ]);
    expect(checks(spark)).toMatchObject({ states: ["healthy", "not_applicable"], kinds: [] });
  });

  it("is a list of all that uses its memory, under WSL, and where the kernel keeps files in it", () => {
    const busy = withChanges(xml("v13-consumer.xml"), [
      [0, "fb_memory_usage/used", "9000 MiB"],
      [0, "processes", ""],
    ]);
    expect(checks(busy).states[1]).toBe("degraded");
    expect(checks(busy, { isForeignDriver: true }).states[1]).toBe("not_applicable");
    expect(checks(withChanges(busy, [[0, "addressing_mode", "ATS"]])).states[1]).toBe("not_applicable");
  });
});

describe("one cause", () => {
  it("is one fault: a lost GPU is not also without a fabric and without memory", () => {
    const lost = withChanges(xml("h100-sxm5-v13.xml"), [
      [0, "fabric/state", "GPU is lost"],
      [0, "fb_memory_usage/used", "GPU is lost"],
    ]);
    expect(checks(lost)).toMatchObject({ states: ["unhealthy", "unknown"], kinds: ["gpu_lost"] });
  });
});

it("A GPU that the fabric manager answered with an error has not joined its fabric", () => {
  const refused = withChanges(xml("h100-sxm5-v13.xml"), [
    [0, "fabric/state", "Completed"],
    [0, "fabric/status", "Unknown Error"],
  ]);
  expect(checks(refused).kinds).toContain("nvlink_fabric_error");
});

describe("a virtual GPU", () => {
  const license = (status: string, mode = "VGPU") =>
    checks(
      xml("v11-retired-pages.xml")
        .replace(/(<virtualization_mode>)[^<]*/, `$1${mode}`)
        .replace(/(<gpu_temp>)[^<]*/, mode === "VGPU" ? "$10 C" : "$140 C")
        .replace(
          "</gpu>",
          `<vgpu_software_licensed_product><license_status>${status}</license_status></vgpu_software_licensed_product></gpu>`,
        ),
    );

  it.each([
    ["Licensed", "healthy", []],
    ["Licensed (Expiry: 2027-7-7 16:1:44 GMT)", "healthy", []],
    ["N/A", "healthy", []],
    ["Unlicensed", "degraded", ["gpu_unlicensed"]],
    ["Unlicensed (Restricted)", "degraded", ["gpu_unlicensed"]],
    // So it is at each boot, for the first minutes.
    ["Unlicensed (Unrestricted)", "healthy", ["gpu_unlicensed"]],
  ])("whose licence is %s is %s", (status, state, kinds) => {
    const found = license(status);
    expect([found.states[0], found.kinds]).toEqual([state, kinds]);
  });

  it("may have memory in use by its host, and more than that is a fault", () => {
    const state = (used: string) => {
      const [first] = parseSmi(
        withChanges(xml("v13-consumer.xml"), [
          [0, "gpu_virtualization_mode/virtualization_mode", "VGPU"],
          [0, "fb_memory_usage/total", "24576 MiB"],
          [0, "fb_memory_usage/used", used],
          [0, "processes", ""],
        ]),
      ).gpus;
      return first && conclusionOf(judgeGpuMemory([first], host)).state;
    };
    expect([state("2134 MiB"), state("9000 MiB")]).toEqual(["healthy", "degraded"]);
  });

  it("is what needs a licence, not a card that a virtual machine has as a whole", () => {
    expect(license("Unlicensed", "Pass-Through").kinds).toEqual([]);
  });
});

describe("the model of a GPU", () => {
  it("says whether it can be reseated", () => {
    const cards = ["NVIDIA H100 PCIe", "NVIDIA H200 NVL", "Tesla T4", "NVIDIA A100-PCIE-40GB", "NVIDIA L40S"];
    const fixed = [
      "NVIDIA H100 80GB HBM3",
      "NVIDIA A100-SXM4-80GB",
      "NVIDIA H200",
      "NVIDIA B300 SXM6 AC",
      "NVIDIA B200",
      "NVIDIA GB200",
      "NVIDIA GH200 480GB",
      "NVIDIA GB10",
      "NVIDIA GeForce RTX 4090 Laptop GPU",
    ];
    const busId = "0000:3b:00.0";
    expect([...cards, ...fixed].filter((name) => isFixed({ name, busId }))).toEqual(fixed);
  });

  it("says whether it is a laptop's", () => {
    const laptops = [
      "NVIDIA GeForce RTX 4060 Laptop GPU",
      "GeForce GTX 1060 with Max-Q Design",
      "GeForce GTX 960M",
      "NVIDIA GeForce MX450",
    ];
    const others = [
      "NVIDIA RTX PRO 6000 Blackwell Max-Q Workstation Edition",
      "Tesla M40",
      "NVIDIA GeForce RTX 5090",
    ];
    expect([...laptops, ...others].filter((name) => isMobile({ name, busId: "" }))).toEqual(laptops);
  });
});
