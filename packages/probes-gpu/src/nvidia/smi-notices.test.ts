import { readFileSync } from "node:fs";
import { conclusionOf } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { judgeHostGpus } from "./host-gpus.ts";
import { parseSmi } from "./smi-parse.ts";

const fixture = (name: string) => new URL(`../../../probes/fixtures/${name}`, import.meta.url);
const { withGpus } = (await import(fixture("capture.mjs").href)) as {
  withGpus(xml: string, count: number): string;
};
const capture = readFileSync(fixture("xml/h100-sxm5-v13.xml"), "utf8");
const xml = withGpus(capture, 8);
const [, second = "", , fourth = ""] = parseSmi(xml).gpus.map(({ busId }) => busId);

/** What is said of eight good GPUs, for which nvidia-smi prints `text` too and ends with `code`. */
function judge(text: string, code: number, { stderr = "", gpus = xml } = {}) {
  const stdout = `${gpus}\n${text}\n`;
  const judged = judgeHostGpus({
    run: { kind: "exited", code, stdout, stderr },
    report: parseSmi(stdout),
    fault: null,
    hardware: { pciGpus: null, driverLoaded: true },
    missing: [],
    expectedGpus: null,
    seen: new Map(),
  });
  const { state, faults } = conclusionOf(judged.judgement);
  return {
    state,
    read: judged.gpus?.length,
    faults: faults.map(({ kind, subject }) => `${kind} ${subject}`),
  };
}

describe("a remark of nvidia-smi beside a whole answer", () => {
  it("about a damaged infoROM concerns the GPU that it names, wherever it is printed", () => {
    const warning = (busId: string) => `WARNING: infoROM is corrupted at gpu 0000${busId.toUpperCase()}`;
    const one = { state: "degraded", read: 8, faults: [`gpu_inforom_corrupt gpu:${second}`] };
    expect(judge(warning(second), 14)).toEqual(one);
    expect(judge(warning(second), 0)).toEqual(one);
    expect(judge("", 14, { stderr: warning(second) })).toEqual(one);
    expect(judge(`${warning(second)}\n${warning(fourth)}`, 14).faults).toEqual([
      `gpu_inforom_corrupt gpu:${second}`,
      `gpu_inforom_corrupt gpu:${fourth}`,
    ]);
  });

  it("names a GPU by its bus id where the answer leaves it out", () => {
    expect(judge("WARNING: infoROM is corrupted at gpu 0000:9B:00.0", 14).faults).toEqual([
      "gpu_inforom_corrupt gpu:0000:9b:00.0",
    ]);
  });

  it("is about the only GPU, and about the node where nothing names one of many", () => {
    const alone = judge("", 14, { gpus: capture });
    expect(alone.faults).toEqual([`gpu_inforom_corrupt gpu:${parseSmi(capture).gpus[0]?.busId}`]);
    expect(judge("", 14).faults).toEqual(["gpu_inforom_corrupt node"]);
  });

  it("of a program that wraps it is no complaint", () => {
    expect(judge("[core Msg(15:libvgpu.c:836)]: Initializing.....", 0)).toMatchObject({ state: "healthy" });
  });

  it("that is not known is one fault, not also one of the whole check", () => {
    const unknown = (subject: string) => ({
      state: "unknown",
      read: 8,
      faults: [`check_gave_no_result ${subject}`],
    });
    expect(judge(`WARNING: the fan of gpu 0000${second} sings`, 77)).toEqual(unknown(`gpu:${second}`));
    expect(judge("WARNING: something sings", 77)).toEqual(unknown("node"));
    expect(judge("", 77)).toEqual(unknown("node"));
  });
});
