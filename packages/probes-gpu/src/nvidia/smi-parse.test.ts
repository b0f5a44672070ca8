import { readdirSync, readFileSync } from "node:fs";
import { stateOfFaults } from "@ringrift/probe-kit/internal";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judgeGpu } from "./gpu.ts";
import type { GpuFacts } from "./gpu-facts.ts";
import { gpuMeasures } from "./gpu-measures.ts";
import { parseSmi } from "./smi-parse.ts";
import { absent, flag, quantity, quantityWithin } from "./smi-value.ts";

const folder = new URL("../../../probes/fixtures/xml/", import.meta.url);
const xml = (name: string) => readFileSync(new URL(name, folder), "utf8");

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

  it("any text without digits is no value", () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        if (!/\d/.test(text)) expect(quantity(text, ["", "C", "W", "%"]).value).toBeNull();
      }),
    );
  });
});

describe("parseSmi", () => {
  it("reads driver 515 (T4), with the older names", () => {
    const gpu = onlyGpu(xml("tesla-t4.xml"));
    expect(gpu).toMatchObject({
      index: 0,
      busId: "0000:00:1e.0",
      uuid: "GPU-00000000-0000-4000-8000-000000000007",
      powerWatts: { value: 26.78 },
      powerLimitWatts: { value: 70 },
      linkWidth: { value: 8 },
      linkWidthMax: { value: 16 },
      retirementPending: { value: false },
      remapPending: { absence: "not_applicable" },
      virtualization: "Pass-Through",
    });
    expect(gpu.temperatures).toMatchObject({
      gpu: { value: 40 },
      slowdown: { value: 93 },
      shutdown: { value: 96 },
    });
    expect(gpu.slowdowns.hw_slowdown.value).toBe(false);
  });

  it("reads driver 535 (A100 with MIG) and keeps utilisation absent", () => {
    const gpu = onlyGpu(xml("a100-sxm4-v12.xml"));
    expect(gpu.migEnabled).toBe(true);
    expect(gpu.migDevices).toHaveLength(4);
    expect(gpu.migDevices[0]?.memoryTotalBytes.value).toBe(19_968 * 1024 ** 2);
    expect(gpu.utilization).toMatchObject({ value: null, absence: "not_applicable" });
    expect(parseSmi(xml("a100-sxm4-v12.xml")).attachedGpus).toBe(4);
  });

  it("reads drivers 590 and 595, where limits are margins", () => {
    const h100 = onlyGpu(xml("h100-mig.xml"));
    expect(h100.temperatures).toMatchObject({
      gpu: { value: 42 },
      limitMargin: { value: 45 },
      slowdownMargin: { value: -2 },
      shutdownMargin: { value: -8 },
      memory: { value: 48 },
    });
    expect(h100.powerWatts.value).toBe(71.27);
    expect(h100.migDevices.map((device) => device.gpuInstance)).toEqual(["2", "3", "9", "10"]);
    const ada = onlyGpu(xml("rtx-4000-sff-ada-v13.xml"));
    expect(ada.powerWatts.value).toBe(8.81);
    expect(ada.ecc.every((counter) => counter.count.absence === "not_applicable")).toBe(true);
    expect(ada.ecc.map(({ location }) => location)).toContain("sram_parity");
    expect(onlyGpu(xml("rtx-3080-v13.xml")).utilization.value).toBeCloseTo(0.65);
  });

  it("reads the few elements of an old GPU and invents none", () => {
    const gpu = onlyGpu(xml("gtx-1070-ti.xml"));
    expect(gpu.temperatures.gpu.value).toBe(39);
    expect(gpu.powerWatts).toMatchObject({ value: null, absence: "not_applicable" });
    expect(gpu.temperatures.slowdown).toMatchObject({ value: null, absence: "unknown" });
    expect(gpu.ecc).toEqual([]);
  });

  it("reads ECC counters of drivers before 440", () => {
    const old = xml("gtx-1070-ti.xml").replace(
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
    const one = xml("rtx-3080-v13.xml");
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
    const text = xml("a10g.xml").replace(/<!DOCTYPE[^>]*>/, definition);
    expect(text).toContain("ELEMENT");
    expect(parseSmi(text).notices).toBe("");
    const complaint = text.replace("<gpu ", "<error_string>Unknown Error</error_string><gpu ");
    expect(parseSmi(complaint).notices).toBe("Unknown Error");
  });

  it("keeps complaints around the document as notices", () => {
    const { gpus, notices } = parseSmi(`GPU is lost\n${xml("a10g.xml")}\ntrailing words`);
    expect(gpus).toHaveLength(1);
    expect(notices).toContain("GPU is lost");
    expect(notices).toContain("trailing words");
  });

  it("says whether the document is missing, cut off or malformed", () => {
    const real = xml("a10g.xml");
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
    const moved = xml("rtx-3080-v13.xml").replace(
      /(<current_power_limit>[\s\S]*?<\/default_power_limit>)/,
      "<gpu_ceiling_power_limit>$1</gpu_ceiling_power_limit>",
    );
    expect(moved).toContain("gpu_ceiling_power_limit");
    const limits = (text: string) =>
      gpuMeasures(onlyGpu(text)).filter(({ name }) => name.startsWith("gpu_power_limit"));
    expect(limits(moved)).toEqual(limits(xml("rtx-3080-v13.xml")));
    expect(limits(moved).some(({ value }) => value === null)).toBe(false);
  });

  it("any damage gives a typed error or finite values, never both a value and a reason for none", () => {
    const files = readdirSync(folder).map((name) =>
      xml(name).replace(/<supported_clocks>[\s\S]*<\/supported_clocks>/, ""),
    );
    const damaged = fc
      .tuple(fc.constantFrom(...files), fc.double({ min: 0, max: 1, noNaN: true }), fc.nat(60), fc.string())
      .map(([file, at, cut, insert]) => {
        const index = Math.floor(at * file.length);
        return file.slice(0, index) + insert + file.slice(index + cut);
      });
    fc.assert(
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
      const blank = xml("tesla-t4.xml").replace(
        /<(\w+)>[^<>\n]+<\/\1>/g,
        (_, name: string) => `<${name}>${text}</${name}>`,
      );
      const gpu = onlyGpu(blank);
      expect(gpuMeasures(gpu).filter(({ value }) => value !== null)).toEqual([]);
      expect(["unknown", "unhealthy"]).toContain(stateOfFaults(judgeGpu(gpu, 16).faults));
    }
  });
});
