import { stateText, unmonitoredSources } from "@ringrift/presentation/internal";
import type { CheckReport, Fault } from "@ringrift/protocol";
import { signalOrder } from "../scan/checks.ts";
import type { MachineFacts } from "../scan/machine-facts.ts";
import { scanExitCode } from "../scan/plugin-check.ts";
import { checkStateWord, isUnmonitored, setupNoteBlocks } from "./setup-note.ts";
import { stateWord, table, tint, wrap } from "./table.ts";

/** What `ringrift scan` found on this host, the worst first. */
export interface Scan {
  readonly host: string;
  readonly machine: MachineFacts;
  readonly checks: readonly CheckReport[];
  readonly faults: readonly Fault[];
}

/** The whole screen: first the line that monitoring systems read, then what people do. */
export function scanScreen({ host, machine, checks, faults }: Scan): string {
  const blocks = [
    scanSummary(checks),
    [["host", host], ...machineLines(machine)]
      .map(([name = "", text = ""]) => `${tint(name.padEnd(8), "dim")}${text}`)
      .join("\n"),
    table(
      ["CHECK", "STATE", "DURATION", "REASON"],
      checks.map((check) => [
        check.check,
        checkStateWord(check),
        `${Math.round(check.durationSeconds * 1000)} ms`,
        check.reason,
      ]),
    ),
  ];
  if (faults.length > 0) blocks.push(["Faults", ...faults.flatMap(faultLines)].join("\n"));
  return [...blocks, ...setupNoteBlocks([unmonitoredSources(checks)])].join("\n\n");
}

/** The fault, and under it what to do: once for faults in a row that need the same. */
function faultLines({ severity, summary, action }: Fault, index: number, all: readonly Fault[]): string[] {
  const isLast = all[index + 1]?.action !== action;
  return [`  ${stateWord(severity)}  ${summary}`, ...(action !== "" && isLast ? [wrap(action, 4)] : [])];
}

function machineLines(machine: MachineFacts): string[][] {
  const { vendor, model, os, kernel, architecture, cpuModel, cpuSockets, cpuCores, memoryBytes } = machine;
  const { gpus, gpuDriver } = machine;
  const perModel = gpus?.map(({ name, count }) => `${count} x ${name}`).join(", ");
  const driver = gpuDriver === undefined ? undefined : `driver ${gpuDriver}`;
  const lines: readonly (readonly [string, readonly (string | undefined)[], string])[] = [
    ["machine", [vendor, model], " "],
    ["system", [os, kernel === undefined ? undefined : `kernel ${kernel}`, architecture], ", "],
    [
      "cpu",
      [
        (cpuSockets ?? 1) > 1 ? `${cpuSockets} x ${cpuModel ?? "?"}` : cpuModel,
        cpuCores === undefined ? undefined : `${cpuCores} cores`,
      ],
      ", ",
    ],
    ["memory", [memoryBytes === undefined ? undefined : `${(memoryBytes / 1024 ** 3).toFixed(1)} GiB`], ""],
    ["gpus", [gpus === undefined ? "unknown" : perModel === "" ? "none" : perModel, driver], ", "],
  ];
  return lines.flatMap(([name, parts, joint]) => {
    const known = parts.filter((part) => part !== undefined);
    return known.length === 0 ? [] : [[name, known.join(joint)]];
  });
}

/** One line with performance data, as the monitoring plugins' convention has it. */
function scanSummary(checks: readonly CheckReport[]): string {
  const word = (["OK", "WARNING", "CRITICAL", "UNKNOWN"] as const)[
    scanExitCode(checks.map(({ state }) => state))
  ];
  const counts = signalOrder.map(
    (state) => [state, checks.filter((check) => check.state === state).length] as const,
  );
  const unmonitored = checks.filter(isUnmonitored).length;
  const text = [
    ...counts.map(
      ([state, count]) => [state, state === "not_applicable" ? count - unmonitored : count] as const,
    ),
    ["not monitored", unmonitored] as const,
  ]
    .filter(([, count]) => count > 0)
    .map(([state, count]) => `${count} ${stateText(state)}`)
    .join(", ");
  const perfdata = counts.map(([state, count]) => `${state}=${count}`).join(" ");
  return `SCAN ${word} - ${checks.length} checks: ${text || "none"} | ${perfdata}`;
}
