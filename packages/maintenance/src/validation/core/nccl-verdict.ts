import { byteText } from "@ringrift/probe-kit/internal";
import { counted } from "@ringrift/protocol/internal";
import { quotesHardwareError } from "./cuda-error.ts";
import { type NcclReport, parseNcclReport } from "./nccl-report.ts";
import { resultText, textLines } from "./result-text.ts";
import {
  type Finding,
  failed,
  passed,
  type TestedGpu,
  type ToolOutput,
  untested,
  type Verdict,
} from "./verdict.ts";

interface Settings {
  readonly minBusBandwidthGBps?: number | undefined;
  /** Identifies the site's arguments and environment. */
  readonly parameters: string;
}

const exitCodes = { timeout: 4, badResults: 7 };
const kernelCrash =
  /illegal (?:memory access|instruction)|launch failure|hardware stack error|misaligned address/i;
const debugStep =
  "Run all_reduce_perf on the node with NCCL_DEBUG=WARN, and check the kernel log for Xid errors. Set library paths with nccl.env in maintenance.yaml.";
const slowStep =
  "Keep the node drained. Check its links with `nvidia-smi nvlink -s` and `nvidia-smi topo -m`, and check Fabric Manager.";

/** Judges `all_reduce_perf`. It cannot attribute a failure to one GPU. */
export function judgeNccl(output: ToolOutput, gpus: readonly TestedGpu[], settings: Settings): Verdict {
  const report = parseNcclReport(output.stdout);
  const { largest, ranksByHost } = report;
  if (report.hasWrongValues) return failed("The all-reduce produced wrong values.");
  if (largest === null || !report.isComplete || (output.code !== 0 && !report.isTooSlow))
    return judgeError(output, report);
  const covered = ranksByHost.reduce((least, count) => Math.min(least, count), ranksByHost[0] ?? 0);
  if (covered < gpus.length)
    return untested(
      `The all-reduce covered only ${covered} of ${counted(gpus.length, "GPU")}.`,
      "Remove any GPU selection from nccl.args and nccl.env in maintenance.yaml.",
    );
  const unchecked = largest.isChecked
    ? undefined
    : untested(
        "The all-reduce ran, but its results were not checked for errors.",
        "Run it with -c 1: check nccl.args and nccl.path in maintenance.yaml.",
      );
  const ranks = ranksByHost.reduce((sum, count) => sum + count, 0);
  if (ranks === 1)
    return {
      ...(unchecked ?? passed("The all-reduce passed on 1 GPU.")),
      notes: ["A single GPU has no bus bandwidth to measure."],
    };
  const { busBytesPerSecond, sizeBytes } = largest;
  const { minBusBandwidthGBps: minimum = 0, parameters } = settings;
  const measured = `Bus bandwidth is ${Number((busBytesPerSecond / 1e9).toFixed(2))} GB/s across ${ranks} GPUs at ${byteText(sizeBytes)}`;
  const models = resultText([...new Set(gpus.map(({ name }) => name))].sort().join(" + "), 150);
  const rest = {
    bandwidth: {
      busBytesPerSecond,
      setup: `${ranks} x ${models}, ${byteText(sizeBytes)}, ${parameters}`,
      ...((minimum > 0 || report.hasMinimum) && { hasMinimum: true }),
    },
    notes:
      ranksByHost.length > 1
        ? [`The test spanned ${ranksByHost.length} hosts, so its bandwidth also depends on the network.`]
        : [],
  };
  if (busBytesPerSecond < minimum * 1e9)
    return { ...rest, ...failed(`${measured}, below the minimum of ${minimum} GB/s.`, slowStep) };
  if (report.isTooSlow)
    return { ...rest, ...failed(`${measured}, and its average is below NCCL_TESTS_MIN_BW.`, slowStep) };
  if (busBytesPerSecond === 0)
    return untested(
      "The all-reduce moved no measurable data between the GPUs.",
      "Remove NCCL_TESTS_SPLIT_MASK and very small message sizes from nccl.env and nccl.args in maintenance.yaml.",
    );
  return { ...rest, ...(unchecked ?? passed(`${measured}.`)) };
}

function judgeError({ code, stdout, stderr }: ToolOutput, report: NcclReport): Finding {
  const lines = textLines(`${stderr}\n${stdout}`);
  const defect = lines.find(quotesHardwareError);
  if (defect !== undefined) return failed(`The all-reduce hit a GPU error: ${defect}`);
  if (code === exitCodes.badResults && report.ranksByHost.length > 0)
    return failed("all_reduce_perf reported wrong values or low bandwidth.");
  if (code === exitCodes.timeout) return untested("The all-reduce timed out.", debugStep);
  const crash = lines.find((line) => kernelCrash.test(line));
  if (crash !== undefined)
    return untested(
      `The all-reduce crashed with NCCL ${report.version ?? "of an unknown version"}, which can be a software bug: ${crash}`,
      "Upgrade NCCL and validate again. If the same build passes on an identical node, keep this one drained and have it inspected.",
    );
  const message =
    lines.find((line) => /failure|NCCL WARN/.test(line)) ??
    lines
      .filter((line) => !/^[#\d]/.test(line))
      .slice(0, 3)
      .join(" ");
  return untested(
    `all_reduce_perf ${code === 0 ? "printed no complete result" : `exited with code ${code}`}. ${message}`,
    debugStep,
  );
}
