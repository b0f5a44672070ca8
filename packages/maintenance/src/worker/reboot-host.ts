import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createProgramRunner, type ProgramRun } from "@ringrift/probe-kit/internal";
import { RingRiftError } from "@ringrift/protocol";
import { loadMaintenanceConfig } from "../config/maintenance-config.ts";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { hostCommand } from "../host/host-command.ts";
import { inspectHost } from "../host/inspect-host.ts";
import { serverUnknown } from "../host-actions.ts";
import { resultText } from "../validation/core/result-text.ts";

const manualStep = "Reboot the node manually when that is safe, then validate it.";
const configStep = "Check rebootCommand in the node's maintenance.yaml.";
/** A shell reports a child that SIGTERM has killed with this code. */
const terminatedCode = 143;

interface RebootRequest {
  readonly bootId: string;
  readonly onStart: () => void;
  /** Prevents the command from starting, but does not interrupt it: the shutdown itself stops the agent. */
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

/**
 * Runs the configured reboot command once. One that hangs is killed, so that it cannot reboot the host later, under a job.
 *
 * @throws RingRiftError `NODE_BUSY`, `REBOOT_REFUSED`, `REBOOT_FAILED` or `MAINTENANCE_CONFIG_INVALID`
 */
export async function rebootHost(
  options: MaintenanceOptions,
  { bootId, onStart, signal, timeoutMs = 60_000 }: RebootRequest,
): Promise<void> {
  const [program = "", ...args] = rebootCommand(options);
  const { occupied, hostsServer } = await inspectHost(options);
  if (hostsServer) throw refused("The node hosts a RingRift server.");
  if (occupied !== null || hostsServer === null)
    throw new RingRiftError(`Not rebooted. ${occupied ?? serverUnknown}`, {
      code: "NODE_BUSY",
      nextStep: "",
    });
  if (readBootId(options.hostRoot) !== bootId)
    throw refused("The node has rebooted since the request.", "Validate the node.");
  if (signal.aborted) throw refused("The request was canceled.");
  onStart();
  const run = createProgramRunner({
    program,
    processName: null,
    timeoutMs,
    nowSeconds: () => performance.now() / 1000,
  });
  const problem = problemOf(await run(args, new AbortController().signal), timeoutMs);
  if (problem !== null)
    throw new RingRiftError(`The reboot command ${problem}.`, {
      code: "REBOOT_FAILED",
      nextStep: `${configStep} ${manualStep}`,
    });
}

function rebootCommand(options: MaintenanceOptions): readonly string[] {
  const [program, ...args] = loadMaintenanceConfig(options).rebootCommand ?? [];
  if (program === undefined) throw refused("No reboot command is configured.", configStep);
  const command = hostCommand(options.hostRoot, program);
  if (command === null) throw refused(`${program} was not found.`, configStep);
  return [...command, ...args];
}

function readBootId(hostRoot: string): string {
  try {
    return readFileSync(join(hostRoot, "proc/sys/kernel/random/boot_id"), "utf8").trim();
  } catch {
    throw refused("The boot ID is unreadable.");
  }
}

/** A shutdown sends SIGTERM to every process, including the command that requested it. */
function problemOf(run: ProgramRun, timeoutMs: number): string | null {
  switch (run.kind) {
    case "exited": {
      if (run.code === 0 || run.code === terminatedCode) return null;
      const lastLine = (run.stderr.trim() || run.stdout.trim()).split("\n").at(-1);
      return `exited with code ${run.code}${lastLine ? ` (${resultText(lastLine, 120)})` : ""}`;
    }
    case "failed":
      return run.signal === "SIGTERM" ? null : `failed (${run.reason})`;
    case "missing":
      return "or its interpreter was not found";
    case "too_long":
      return "printed too much output and was killed";
    case "timed_out":
      return `did not exit within ${timeoutMs / 1000} s and was killed`;
    case "hung":
      return "is hung in the kernel and cannot be killed";
  }
}

function refused(reason: string, nextStep = manualStep): RingRiftError {
  return new RingRiftError(`Not rebooted. ${reason}`, { code: "REBOOT_REFUSED", nextStep });
}
