// core: pure

import {
  briefAdvice,
  planAdvice,
  schedulingText,
  stateText,
  withoutRepeats,
} from "@ringrift/presentation/internal";
import type { AdviceStep, OpenFault, SignalState, StatusDocument } from "@ringrift/protocol";
import { isDrill, joinGpuFaults, type StatusNode } from "@ringrift/protocol/internal";
import { clusterStateOf } from "../screens/cluster-state.ts";

/** The answer of a monitoring plugin: one line with performance data, and an exit code. */
export interface PluginAnswer {
  readonly exitCode: 0 | 1 | 2 | 3;
  readonly subject: "CLUSTER" | "NODE" | "RINGRIFT";
  readonly text: string;
  /** Empty where nothing was measured. */
  readonly perfdata: string;
}

const words = ["OK", "WARNING", "CRITICAL", "UNKNOWN"] as const;

/** The answer as monitoring systems read it: text, a bar, performance data. */
export function pluginLine({ exitCode, subject, text, perfdata }: PluginAnswer): string {
  const line = `${subject} ${words[exitCode]} - ${text.replaceAll("|", "/")}`;
  return perfdata === "" ? line : `${line} | ${perfdata}`;
}

/** The answer for scripts that read JSON. */
export function pluginJson({ exitCode, subject, text, perfdata }: PluginAnswer): object {
  return {
    schema: "ringrift.check/1",
    subject: subject.toLowerCase(),
    state: words[exitCode],
    exitCode,
    text,
    perfdata,
  };
}

const exitCodes = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

/** The cluster, as the first line of every screen has it. */
export function checkCluster(status: StatusDocument): PluginAnswer {
  const { headline, cluster, counts, score } = status;
  const { alive, suspect, down } = cluster.counts;
  const retired = status.nodes.filter((node) => node.retired != null).length;
  return {
    exitCode: exitCodes[headline.severity],
    subject: "CLUSTER",
    text: `${headline.text.replace(/\.$/, "")}. Score ${score ?? "unknown"}${electionText(cluster)}`,
    perfdata: `score=${score ?? "U"};80:;60:;0;100 nodes=${counts.total} working=${counts.takeWork} gpus=${counts.gpus} usable_gpus=${counts.usableGpus} alive=${alive} suspect=${suspect} down=${down} retired=${retired} voters=${cluster.quorum.have};;${cluster.quorum.need}:`,
  };
}

function electionText({ election }: StatusDocument["cluster"]): string {
  const { summary, detail, problem } = election;
  return problem === null ? `; ${summary}` : `. ${detail} ${problem.impact}`;
}

/** One node; null when the cluster does not know it. */
export function checkNode(status: StatusDocument, id: string): PluginAnswer | null {
  const node = status.nodes.find((candidate) => candidate.id === id);
  if (node === undefined) return null;
  const { state, link, score, reasons, gpus } = node;
  const faults = joinGpuFaults(node.faults, gpus?.total ?? null);
  const cluster = clusterStateOf(status);
  const shown: AdviceStep[] = [];
  const describe = (fault: OpenFault): string => {
    const steps = withoutRepeats(planAdvice(fault, [id], cluster), shown);
    shown.push(...steps);
    return `${fault.summary}. ${briefAdvice(steps)}`.trim().replace(/\.?$/, ".");
  };
  const why = [
    ...(faults.length > 0 ? faults.map(describe) : reasons),
    schedulingText([id], status, (seconds) => new Date(seconds * 1000).toISOString()),
  ].filter((text) => text !== "");
  return {
    exitCode: exitCodeOfNode(node),
    subject: "NODE",
    text: `${id} is ${stateText(state)}, connection ${link}${why.length > 0 ? `: ${why.join(" ")}` : ""}`,
    perfdata: `score=${score ?? "U"};;;0;100`,
  };
}

/** A critical fault needs a person now, whether or not the node still takes work. */
function exitCodeOfNode({ state, faults }: StatusNode): PluginAnswer["exitCode"] {
  if (state === "retired") return 0;
  if (faults.some((fault) => fault.severity === "critical" && !isDrill(fault))) return 2;
  if (state === "healthy" && faults.some(({ kind }) => kind === "node_out_of_service")) return 1;
  const codes = {
    healthy: 0,
    degraded: 1,
    unhealthy: 2,
    evicted: 2,
    offline: 2,
    provider_down: 2,
    unknown: 3,
  } as const;
  return codes[state];
}

/** Worst first: a known fault is worse than a check without a result. */
export function scanExitCode(states: readonly SignalState[]): PluginAnswer["exitCode"] {
  if (states.includes("unhealthy")) return 2;
  if (states.includes("degraded")) return 1;
  if (states.includes("unknown") || states.length === 0) return 3;
  return 0;
}

/** Combines the answers for several nodes: the worst state, the first problems, and a count per state. */
export function worstAnswer(answers: readonly PluginAnswer[]): PluginAnswer {
  const [first] = answers;
  if (first !== undefined && answers.length === 1) return first;
  const withCode = (code: number): readonly PluginAnswer[] =>
    answers.filter(({ exitCode }) => exitCode === code);
  const problems = [exitCodes.critical, exitCodes.warning, exitCodes.unknown].flatMap(withCode);
  const summary = `${answers.length - problems.length} of ${answers.length} nodes OK`;
  return {
    exitCode: problems[0]?.exitCode ?? exitCodes.ok,
    subject: "NODE",
    text: [summary, ...problems.slice(0, 5).map(({ text }) => text.replace(/\.$/, ""))].join("; "),
    perfdata: Object.entries(exitCodes)
      .map(([state, code]) => `${state}=${withCode(code).length}`)
      .join(" "),
  };
}
