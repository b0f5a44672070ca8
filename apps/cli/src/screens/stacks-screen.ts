import { counted, type JobStacks, jobText } from "@ringrift/protocol/internal";
import { tint } from "./table.ts";

type Group = JobStacks["groups"][number];
type Process = Group["processes"][number];

const shortListLength = 8;

/** @param all Lists every rank and node of a large group. */
export function stacksScreen(stacks: JobStacks, all: boolean): string {
  const { job, groups, failures, missingNodes, omittedProcesses } = stacks;
  const list = (items: readonly string[]): string => listText(items, all ? items.length : shortListLength);
  const problems = [
    // Every missing node is named: the stalled rank is likely to be on one of them.
    ...[...Map.groupBy(missingNodes, ({ reason }) => reason)].map(
      ([reason, nodes]) => `No stacks from ${nodes.map(({ node }) => node).join(", ")}: ${reason}`,
    ),
    ...[...Map.groupBy(failures, ({ reason }) => reason)].map(
      ([reason, processes]) => `No stack for ${processesText(processes, list)}: ${reason}`,
    ),
    ...(omittedProcesses === 0
      ? []
      : [
          `Truncated: ${counted(omittedProcesses, "process", "processes")} omitted because of the size limit.`,
        ]),
  ];
  return [
    ...(groups.length === 0 ? [] : [`Stacks of ${jobText(job)}: main threads, innermost frame first`]),
    ...groups.map((group) => [processesText(group.processes, list), ...frameLines(group)].join("\n")),
    ...(problems.length === 0 ? [] : [problems.map((text) => tint(text, "warn")).join("\n")]),
  ].join("\n\n");
}

function frameLines({ frames, omittedFrames }: Group): readonly string[] {
  return [
    ...frames.map((frame) => `  ${frame.function} ${tint(`(${frame.file}:${frame.line})`, "dim")}`),
    ...(omittedFrames === 0 ? [] : [`  ${counted(omittedFrames, "outer frame", "outer frames")} omitted`]),
  ];
}

/** "ranks 0, 2-7 on gpu-1", or "1 worker of rank 1 on gpu-1 (PID 4242)". */
function processesText(processes: readonly Process[], list: (items: readonly string[]) => string): string {
  return [...Map.groupBy(processes, ({ isWorker }) => isWorker)]
    .map(([isWorker, members]) => {
      const numbers = [...new Set(members.flatMap(({ rank }) => rank ?? []))];
      const isNumbered = members.every(({ rank }) => rank !== null);
      const ranks = `${numbers.length === 1 ? "rank" : "ranks"} ${list(ranges(numbers))}`;
      const workers = counted(members.length, "worker", "workers") + (isNumbered ? ` of ${ranks}` : "");
      const who = isWorker ? workers : isNumbered ? ranks : counted(members.length, "process", "processes");
      const pids =
        members.length === 1 || !isNumbered ? ` (PID ${list(members.map(({ pid }) => String(pid)))})` : "";
      return `${who} on ${list([...new Set(members.map(({ node }) => node))])}${pids}`;
    })
    .join("; ");
}

function ranges(numbers: readonly number[]): readonly string[] {
  const found: [first: number, last: number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const open = found.at(-1);
    if (open?.[1] === number - 1) open[1] = number;
    else found.push([number, number]);
  }
  return found.map(([first, last]) => (first === last ? String(first) : `${first}-${last}`));
}

function listText(items: readonly string[], limit: number): string {
  const more = items.length - limit;
  return items.slice(0, limit).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
