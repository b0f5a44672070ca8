// core: pure
import {
  maxAnswerBytes,
  type NodeStacks,
  type StackFrame,
  type StackProcess,
  singleLine,
  stackLimits,
} from "@ringrift/protocol/internal";
import type { DumpFailure } from "./py-spy-output.ts";
import { fingerprintOf, type StackSample } from "./rank-stack.ts";

export interface ProcessDump {
  readonly target: StackProcess;
  readonly result: StackSample | DumpFailure;
}

export const noStacks: NodeStacks = {
  schema: "ringrift.node-stacks/1",
  groups: [],
  failures: [],
  omittedProcesses: 0,
};

export const failureReasons: Readonly<Record<DumpFailure, string>> = {
  denied:
    "py-spy was denied access to the process. Run the agent with CAP_SYS_PTRACE, as the bundled systemd unit does.",
  not_python: "py-spy found no Python interpreter in the process.",
  exited: "The process has exited.",
  timeout: "py-spy timed out. The process may be blocked on a file system or driver.",
  failed:
    "py-spy failed to read the stack. Try again, and check that py-spy supports the job's Python version.",
};

/**
 * Groups the dumps by stack, in a response that fits into one mesh frame.
 *
 * @param dumps Ranks first: the last groups are dropped if the response is too large.
 */
export function composeNodeStacks(dumps: readonly ProcessDump[], salt: string, omitted: number): NodeStacks {
  // A rank's children include shells and compilers.
  const failures = dumps.flatMap(({ target, result }) =>
    typeof result !== "string" || (target.isWorker && (result === "not_python" || result === "exited"))
      ? []
      : { ...target, reason: failureReasons[result] },
  );
  const read = dumps.flatMap(({ target, result }) =>
    typeof result === "string" ? [] : { target, ...result },
  );
  const groups: NodeStacks["groups"][number][] = [];
  let omittedProcesses = omitted;
  // The margin is for the digits of `omittedProcesses`.
  let room = maxAnswerBytes - bytesOf({ ...noStacks, failures }) - 16;
  for (const [fingerprint, members] of Map.groupBy(read, ({ frames }) => fingerprintOf(frames, salt))) {
    const frames = members[0]?.frames ?? [];
    const group = {
      fingerprint,
      frames: frames.slice(0, stackLimits.frames).map(printable),
      omittedFrames: Math.max(0, frames.length - stackLimits.frames),
      processes: members.map(({ target }) => target),
    };
    room -= bytesOf(group) + 1;
    if (room >= 0) groups.push(group);
    else omittedProcesses += members.length;
  }
  return { ...noStacks, groups, failures, omittedProcesses };
}

function printable(frame: StackFrame): StackFrame {
  const clean = (text: string): string => singleLine(text.slice(-stackLimits.nameLength));
  return { function: clean(frame.function), file: clean(frame.file), line: frame.line };
}

function bytesOf(value: unknown): number {
  return new TextEncoder().encode(JSON.stringify(value)).length;
}
