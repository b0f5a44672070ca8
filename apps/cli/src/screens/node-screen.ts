import {
  groupInventory,
  inventoryGroupText,
  labelTexts,
  runText,
  schedulingText,
  unmonitoredSources,
  withoutRepeats,
} from "@ringrift/presentation/internal";
import type { AdviceStep, Drain, NodeHealth, OpenFault } from "@ringrift/protocol";
import {
  durationText,
  gpuNumbers,
  jobText,
  jobUser,
  joinGpuFaults,
  type NodeDetail,
  shellWord,
  shownFault,
} from "@ringrift/protocol/internal";
import { worstFirst } from "../scan/checks.ts";
import { adviceLines } from "./advice-lines.ts";
import { faultTone } from "./fault-tone.ts";
import { gpuCells, gpuHeading, gpuName, powerText, renumberingNote, withStableIndices } from "./gpu-cells.ts";
import { latestValidationScreen, repairScreen } from "./maintenance-screen.ts";
import { checkStateWord, isUnmonitored, setupNoteBlocks } from "./setup-note.ts";
import { age, dateTime, glyphs, megabytes, stateWord, table, tint, wrap } from "./table.ts";

/**
 * The screen of `ringrift node ID`: what is wrong and what to do, its GPUs with their work, and the checks that found something, the worst first.
 *
 * @param all Also the other checks, each process on a GPU, and the GPUs' bus ids and names.
 * @param runbooks Addresses. They are not wrapped, so that a terminal can open them.
 */
export function nodeScreen(
  detail: Pick<NodeDetail, "advice" | "inventory" | "node" | "drain" | "repair" | "schedulable">,
  all: boolean,
  runbooks: readonly string[] = [],
): string {
  const { node, drain, repair, schedulable } = detail;
  const isAway = isDisconnected(node);
  const others = node.checks.filter(
    (one) => isAway || one.state === "healthy" || (one.state === "not_applicable" && !isUnmonitored(one)),
  );
  const checks = all ? node.checks : node.checks.filter((check) => !others.includes(check));
  const scheduling = schedulingText(
    [node.id],
    { drains: drain === null ? [] : [drain], schedulable },
    dateTime,
  );
  const blocks = [
    headText(node),
    wrap(scheduling + (drain !== null && node.link === "alive" ? backText(drain) : ""), 0),
    faultsText(joinGpuFaults(node.faults, node.gpus?.length ?? null), (fault) => stepsOf(fault, detail)),
    runbooks.map((address) => `Runbook: ${address}`).join("\n"),
    repair === undefined ? "" : repairScreen(repair),
    latestValidationScreen(node, all),
    ...setupNoteBlocks([unmonitoredSources(node.checks)]),
    gpusText(node, all),
    wrap(renumberingNote(node.gpus ?? []), 0),
    serialsText(node),
    all ? inventoryText(detail.inventory) : "",
    workText(node, all),
    checksText(checks),
    all || others.length === 0
      ? ""
      : `${others.length} ${others.length === 1 ? "check" : "checks"} with no ${isAway ? "recent results" : "findings"} hidden (use --all to show)`,
  ];
  return blocks.filter((text) => text !== "").join("\n\n");
}

function stepsOf(fault: OpenFault, { advice }: Pick<NodeDetail, "advice">): readonly AdviceStep[] {
  return advice.find(({ kind, subject }) => kind === fault.kind && subject === fault.subject)?.steps ?? [];
}

function isDisconnected({ link }: NodeHealth): boolean {
  return link === "down" || link === "left";
}

function backText({ node, state }: Drain): string {
  return state === undefined
    ? ""
    : ` No jobs can be scheduled on it. To return it to service: ringrift undrain ${shellWord(node)}`;
}

function headText({
  id,
  state,
  link,
  reportAgeSeconds,
  labels,
  labelSources,
  reasons,
  faults,
}: NodeHealth): string {
  const named = labelTexts({ labels, labelSources }, "=");
  const lines = [
    wrap(`${id}  ${stateWord(state)}  connection ${stateWord(link)}  reported ${age(reportAgeSeconds)}`, 0),
  ];
  if (named.length > 0) lines.push(tint(wrap(`labels ${named.join(" ")}`, 0), "dim"));
  const others = reasons.filter((reason) => !faults.some(({ summary }) => summary === reason));
  if (state === "retired" || state === "unknown") lines.push(...others.map((reason) => wrap(reason, 0)));
  return lines.join("\n");
}

/** Each fault of a node with its age, its evidence and its steps. A step is shown only once. */
export function faultsText(
  faults: readonly OpenFault[],
  plan: (fault: OpenFault) => readonly AdviceStep[],
  width?: number,
): string {
  const shown: AdviceStep[] = [];
  return faults
    .map((fault) => {
      const steps = withoutRepeats(plan(fault), shown);
      shown.push(...steps);
      return faultText(fault, steps, width);
    })
    .join("\n");
}

function faultText(fault: OpenFault, steps: readonly AdviceStep[], width?: number): string {
  const { summary, evidence = "", ageSeconds, backSeconds } = shownFault(fault);
  const tone = faultTone(fault);
  const since = backSeconds === undefined ? `, for ${durationText(ageSeconds)}` : "";
  const what = wrap(`${tint(summary, tone)}${since}`, 2, width).trimStart();
  const lines = [
    `${tint(glyphs[tone], tone)} ${what}`,
    ...(evidence === "" ? [] : [wrap(evidence, 2, width)]),
    ...adviceLines(steps, 2, width),
  ];
  return lines.join("\n");
}

function gpusText({ gpus, jobs }: NodeHealth, all: boolean): string {
  if (gpus === null || gpus.length === 0) return "";
  const sorted = worstFirst(withStableIndices(gpus));
  const ownersOn = (busId: string) =>
    jobs?.filter(({ processes }) => processes.some(({ gpu }) => gpu === busId)) ?? null;
  const short = table(
    gpuHeading,
    sorted.map((gpu) => gpuCells(gpu, ownersOn(gpu.busId))),
  );
  if (!all) return short;
  const parts = table(
    ["GPU", "BUS", "POWER", "NAME", "REASON"],
    sorted.map((gpu) => [gpuName(gpu), gpu.busId, powerText(gpu), gpu.name, gpu.reason]),
  );
  return `${short}\n\n${parts}`;
}

function inventoryText(inventory: NodeDetail["inventory"]): string {
  const rows = groupInventory([{ id: "", inventory }], "all").map((group) => [
    group.attribute,
    inventoryGroupText(group) + (group.lastKnown.length > 0 ? ", last known" : ""),
  ]);
  return rows.length === 0 ? "" : table(["INVENTORY", "VALUE"], rows);
}

function serialsText({ gpus }: NodeHealth): string {
  const rows = worstFirst(withStableIndices(gpus ?? [])).map((gpu) => [
    gpuName(gpu),
    gpu.serial ?? "unknown",
    gpu.uuid || "unknown",
  ]);
  return rows.length === 0 ? "" : table(["GPU", "SERIAL", "UUID"], rows);
}

/** Whose work is on the GPUs: a line a job, or a line for each process on each GPU. */
function workText(node: NodeHealth, all: boolean): string {
  const { jobs, gpus } = node;
  const runs = isDisconnected(node) ? [] : node.runs;
  const groups = (jobs ?? []).flatMap((job) =>
    (all ? job.processes.map((one) => [one]) : [job.processes]).map((processes) => ({ job, processes })),
  );
  if (groups.length === 0) return "";
  const numbers = gpuNumbers(gpus ?? []);
  const nameOf = (busId: string): string => String(numbers.get(busId) ?? busId);
  const once = (values: readonly string[]): readonly string[] => [...new Set(values)];
  const saysSteps = groups.some(({ job }) => runText(runs, job) !== "");
  return table(
    ["JOB", "USER", "GPU", "PID", "MEMORY", "COMMAND", ...(saysSteps ? ["PROGRESS"] : [])],
    groups.map(({ job, processes }) => {
      const pids = once(processes.map(({ pid }) => String(pid)));
      const memory = processes.map(({ memoryBytes }) => memoryBytes);
      return [
        jobText(job),
        jobUser(job) ?? "?",
        once(processes.map(({ gpu }) => nameOf(gpu))).join(","),
        pids.length > 1 ? `${pids.length} processes` : pids.join(),
        memory.includes(null) ? "?" : megabytes(memory.reduce<number>((sum, one) => sum + (one ?? 0), 0)),
        once(processes.map(({ command }) => command)).join(", "),
        ...(saysSteps ? [runText(runs, job)] : []),
      ];
    }),
  );
}

function checksText(checks: NodeHealth["checks"]): string {
  if (checks.length === 0) return "";
  return table(
    ["CHECK", "STATE", "REASON"],
    worstFirst(checks).map((one) => [one.check, checkStateWord(one), one.reason]),
  );
}
