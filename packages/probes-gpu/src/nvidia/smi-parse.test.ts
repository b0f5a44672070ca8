import { stateOfFaults } from "@ringrift/probe-kit/internal";
import { bySource, readCapture, smiCaptureNames } from "@ringrift/probe-kit/test-kit";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judgeGpu } from "./gpu.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { gpuMeasures } from "./gpu-measures.ts";
import { parseSmi } from "./smi-parse.ts";
import { absent, flag, quantity, quantityWithin } from "./smi-value.ts";

const xml = (name: string) => readCapture(`xml/${name}`);

function onlyGpu(output: string): GpuFacts {
  const [gpu, ...others] = parseSmi(output).gpus;
  if (gpu === undefined || others.length > 0) throw new Error("expected one GPU");
  return gpu;
}

const noValues = [
  "N/A",
  "[N/A]",
  "Not Supported",
  "[Not Supported]",
  "[Unknown Error]",
  "Unknown Error",
  "[Insufficient Permissions]",
  "[GPU requires reset]",
  "GPU requires reset",
  "ERR!",
  "GPU is lost",
  "Requested functionality has been deprecated",
  "None",
  "",
];

describe("cells of nvidia-smi", () => {
  it.each(noValues)("%j is no number and no flag", (text) => {
    for (const cell of [quantity(text, ["C"]), quantityWithin(text, ["%"], 0, 1), flag(text)]) {
      expect(cell.value).toBeNull();
      expect(["unknown", "not_applicable"]).toContain(cell.absence);
    }
  });

  it("tells what does not exist from what could not be read", () => {
    expect(absent("[N/A]").absence).toBe("not_applicable");
    expect(absent("[Not Supported]").absence).toBe("not_applicable");
    for (const text of ["ERR!", "[Unknown Error]", "", "anything"])
      expect(absent(text).absence).toBe("unknown");
    expect(absent(null).absence).toBe("unknown");
  });

  it("gives base units and refuses another unit", () => {
    expect(quantity("16160 MiB", ["MiB"]).value).toBe(16160 * 1024 ** 2);
    expect(quantity("37 %", ["%"]).value).toBeCloseTo(0.37);
    expect(quantity("1980 MHz", ["MHz"]).value).toBe(1.98e9);
    expect(quantity("-8 C", ["C"]).value).toBe(-8);
    expect(quantity("40 F", ["C"]).value).toBeNull();
    expect(quantity("1,234 MiB", ["MiB"]).value).toBeNull();
  });

  it("any text without digits is no value", async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        if (!/\d/.test(text)) expect(quantity(text, ["", "C", "W", "%"]).value).toBeNull();
      }),
    );
  });
});

describe("parseSmi", () => {
  it("reads schema v11, with the older names", () => {
    const gpu = onlyGpu(xml("v11-retired-pages.xml"));
    expect(gpu).toMatchObject({
      index: 0,
      busId: "0000:00:1e.0",
      uuid: bySource({
        synthetic: "GPU-5eed0000-0000-4000-8000-0000000000a2",
        thirdParty: "GPU-00000000-0000-4000-8000-000000000007",
      }),
      powerWatts: { value: bySource({ synthetic: 61.5, thirdParty: 26.78 }) },
      powerLimitWatts: { value: bySource({ synthetic: 250, thirdParty: 70 }) },
      linkWidth: { value: 8 },
      linkWidthMax: { value: 16 },
      retirementPending: { value: false },
      remapPending: { absence: "not_applicable" },
      virtualization: "Pass-Through",
    });
    expect(gpu.temperatures).toMatchObject({
      gpu: { value: bySource({ synthetic: 55, thirdParty: 40 }) },
      slowdown: { value: 93 },
      shutdown: { value: 96 },
    });
    expect(gpu.slowdowns.hw_slowdown.value).toBe(false);
  });

  it("reads schema v12 with MIG and keeps utilisation absent", () => {
    const gpu = onlyGpu(xml("v12-mig.xml"));
    expect(gpu.migEnabled).toBe(true);
    expect(gpu.migDevices).toHaveLength(bySource({ synthetic: 2, thirdParty: 4 }));
    expect(gpu.migDevices[0]?.memoryTotalBytes.value).toBe(
      bySource({ synthetic: 40_000, thirdParty: 19_968 }) * 1024 ** 2,
    );
    expect(gpu.utilization).toMatchObject({ value: null, absence: "not_applicable" });
    expect(parseSmi(xml("v12-mig.xml")).attachedGpus).toBe(bySource({ synthetic: 2, thirdParty: 4 }));
  });

  it("reads schema v13, where limits are margins", () => {
    const mig = onlyGpu(xml("v13-mig.xml"));
    expect(mig.temperatures).toMatchObject({
      gpu: { value: bySource({ synthetic: 35, thirdParty: 42 }) },
      limitMargin: { value: bySource({ synthetic: 52, thirdParty: 45 }) },
      slowdownMargin: { value: -2 },
      shutdownMargin: { value: -8 },
      memory: { value: bySource({ synthetic: 39, thirdParty: 48 }) },
    });
    expect(mig.powerWatts.value).toBe(bySource({ synthetic: 110.5, thirdParty: 71.27 }));
    expect(mig.migDevices.map((device) => device.gpuInstance)).toEqual(
      bySource({ synthetic: ["1", "5", "13"], thirdParty: ["2", "3", "9", "10"] }),
    );
    const ada = onlyGpu(xml("v13-ecc-disabled.xml"));
    expect(ada.powerWatts.value).toBe(bySource({ synthetic: 24.5, thirdParty: 8.81 }));
    expect(ada.ecc.every((counter) => counter.count.absence === "not_applicable")).toBe(true);
    expect(ada.ecc.map(({ location }) => location)).toContain("sram_parity");
    expect(onlyGpu(xml("v13-consumer.xml")).utilization.value).toBeCloseTo(
      bySource({ synthetic: 0.82, thirdParty: 0.65 }),
    );
  });

  it("reads the few elements of an old GPU and invents none", () => {
    const gpu = onlyGpu(xml("v10-sparse.xml"));
    expect(gpu.temperatures.gpu.value).toBe(bySource({ synthetic: 51, thirdParty: 39 }));
    expect(gpu.powerWatts).toMatchObject({ value: null, absence: "not_applicable" });
    expect(gpu.temperatures.slowdown).toMatchObject({ value: null, absence: "unknown" });
    expect(gpu.ecc).toEqual([]);
  });

  it("reads ECC counters of drivers before 440", () => {
    const old = xml("v10-sparse.xml").replace(
      "<compute_mode>",
      "<ecc_errors><volatile><single_bit><total>2</total></single_bit><double_bit><total>1</total></double_bit>" +
        "</volatile></ecc_errors><compute_mode>",
    );
    const gpu = onlyGpu(old);
    expect(gpu.ecc).toEqual([
      { kind: "corrected", scope: "volatile", location: "all", count: { value: 2 } },
      { kind: "uncorrected", scope: "volatile", location: "all", count: { value: 1 } },
    ]);
    expect(stateOfFaults(judgeGpu(gpu, null).faults)).toBe("unhealthy");
  });

  it("reads every GPU, Windows line ends and process names without escapes", () => {
    const one = xml("v13-consumer.xml");
    const start = one.indexOf("<gpu id");
    const end = one.indexOf("</gpu>") + "</gpu>".length;
    const block = one
      .slice(start, end)
      .replace(
        /<processes>\s*<\/processes>/,
        "<processes><process_name>a < b & c</process_name></processes>",
      );
    const blocks = Array.from({ length: 8 }, (_, index) => block.replace("0C:00.0", `0${index}:00.0`));
    const output = `${one.slice(0, start)}${blocks.join("\n")}${one.slice(end)}`.replaceAll("\n", "\r\n");
    const { gpus } = parseSmi(output);
    expect(gpus.map(({ index, busId }) => [index, busId])).toEqual(
      blocks.map((_, index) => [index, `0000:0${index}:00.0`]),
    );
  });

  it("takes the definition of the document for no complaint, and reads that of the driver in it", () => {
    const definition = "<!DOCTYPE nvidia_smi_log [\n<!-- v7 -->\n<!ELEMENT nvidia_smi_log (gpu*)>\n]>";
    const text = xml("v11-remapped-rows.xml").replace(/<!DOCTYPE[^>]*>/, definition);
    expect(text).toContain("ELEMENT");
    expect(parseSmi(text).notices).toBe("");
    const complaint = text.replace("<gpu ", "<error_string>Unknown Error</error_string><gpu ");
    expect(parseSmi(complaint).notices).toBe("Unknown Error");
  });

  it("keeps complaints around the document as notices", () => {
    const { gpus, notices } = parseSmi(`GPU is lost\n${xml("v11-remapped-rows.xml")}\ntrailing words`);
    expect(gpus).toHaveLength(1);
    expect(notices).toContain("GPU is lost");
    expect(notices).toContain("trailing words");
  });

  it("says whether the document is missing, cut off or malformed", () => {
    const real = xml("v11-remapped-rows.xml");
    expect(() => parseSmi("")).toThrowError(/no XML/);
    expect(() => parseSmi(real.slice(0, real.length / 2))).toThrowError(/truncated/);
    expect(() => parseSmi("<nvidia_smi_log><gpu></nvidia_smi_log>")).toThrowError(/malformed/);
    const deep = `${"<a>".repeat(50)}${"</a>".repeat(50)}`;
    expect(() => parseSmi(`<nvidia_smi_log>${deep}</nvidia_smi_log>`)).toThrowError(/nesting exceeds/);
    const bottomless = `${"<a>".repeat(100_000)}${"</a>".repeat(100_000)}`;
    expect(() => parseSmi(`<nvidia_smi_log>${bottomless}</nvidia_smi_log>`)).toThrowError();
  });

  it("never expands entities", () => {
    const bomb = '<!DOCTYPE x [<!ENTITY a "40 C">]><nvidia_smi_log><gpu>&a;</gpu></nvidia_smi_log>';
    expect(() => parseSmi(bomb)).toThrowError(/malformed/);
  });

  it("finds the limits of power where driver 610 has moved them", () => {
    const moved = xml("v13-consumer.xml").replace(
      /(<current_power_limit>[\s\S]*?<\/default_power_limit>)/,
      "<gpu_ceiling_power_limit>$1</gpu_ceiling_power_limit>",
    );
    expect(moved).toContain("gpu_ceiling_power_limit");
    const limits = (text: string) =>
      gpuMeasures(onlyGpu(text)).filter(({ name }) => name.startsWith("gpu_power_limit"));
    expect(limits(moved)).toEqual(limits(xml("v13-consumer.xml")));
    expect(limits(moved).some(({ value }) => value === null)).toBe(false);
  });

  it("any damage gives a typed error or finite values, never both a value and a reason for none", async () => {
    const files = smiCaptureNames().map((name) =>
      readCapture(name).replace(/<supported_clocks>[\s\S]*<\/supported_clocks>/, ""),
    );
    const damaged = fc
      .tuple(fc.constantFrom(...files), fc.double({ min: 0, max: 1, noNaN: true }), fc.nat(60), fc.string())
      .map(([file, at, cut, insert]) => {
        const index = Math.floor(at * file.length);
        return file.slice(0, index) + insert + file.slice(index + cut);
      });
    await fc.assert(
      fc.property(fc.oneof(fc.string(), damaged), (output) => {
        let gpus: readonly GpuFacts[];
        try {
          gpus = parseSmi(output).gpus;
        } catch (error) {
          expect(error).toMatchObject({ name: "ProbeError", code: "PROBE_BAD_INPUT" });
          return;
        }
        for (const gpu of gpus) {
          judgeGpu(gpu, 16);
          for (const { value, absence } of gpuMeasures(gpu)) {
            if (value !== null) {
              expect(Number.isFinite(value)).toBe(true);
              expect(absence).toBeUndefined();
            }
          }
        }
      }),
      { numRuns: 300 },
    );
  });

  it("a GPU whose every cell says no value has no reading with a value", () => {
    for (const text of noValues) {
      const blank = xml("v11-retired-pages.xml").replace(
        /<(\w+)>[^<>\n]+<\/\1>/g,
        (_, name: string) => `<${name}>${text}</${name}>`,
      );
      const gpu = onlyGpu(blank);
      expect(gpuMeasures(gpu).filter(({ value }) => value !== null)).toEqual([]);
      expect(["unknown", "unhealthy"]).toContain(stateOfFaults(judgeGpu(gpu, 16).faults));
    }
  });
});
