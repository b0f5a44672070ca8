// core: pure

import { nameGpu, noResult, type ProgramRun } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, clip } from "@ringrift/protocol/internal";
import { busIdsIn } from "./bus-id.ts";
import { lostBusIds, type SmiFailure } from "./smi-failure.ts";
import type { SmiReport } from "./smi-parse.ts";

const corruptInforom = /inforom is corrupt/i;
const inforomCode = 14;
/** Other lines beside an answer come from whatever wraps nvidia-smi, and say nothing of a GPU. */
const complaint = /warn|err|fail|lost|unable|corrupt|\bnot\b|cannot|unknown/i;

/** Lines that go on with the reason why a GPU cannot be reached. */
const restOfReason = /^\s*(?:This may be because|attached, or the attached)/i;

/** The lines that tell of a damaged infoROM. */
export function inforomRemarks(output: string): string {
  return output
    .split("\n")
    .filter((line) => corruptInforom.test(line))
    .join("\n");
}

/**
 * Faults for what nvidia-smi says beside a whole answer, by text or exit code. Each is about the GPU that it names: the values of
 * all GPUs hold.
 * @param lost Bus ids of GPUs whose own faults say the same.
 * @param explain What the exit code means.
 */
export function noticeFaults(
  { notices, gpus }: SmiReport,
  run: ProgramRun,
  lost: ReadonlySet<string>,
  explain: () => SmiFailure,
): Fault[] {
  const { code, stderr } = run.kind === "exited" ? run : { code: 0, stderr: "" };
  const lines = `${notices}\n${code === 0 ? "" : stderr}`
    .split("\n")
    .filter(
      (line) =>
        complaint.test(line) &&
        !restOfReason.test(line) &&
        !lostBusIds(line).some((busId) => lost.has(busId)),
    );
  if (code === inforomCode && inforomRemarks(lines.join("\n")) === "") lines.push("infoROM is corrupted");
  // nvidia-smi also fails over a GPU that is lost.
  if (lines.length === 0 && code !== 0 && lost.size === 0) {
    const { reason, shortReason = reason, remedy } = explain();
    const summary = (why: string): string => `GPU data was collected, but ${why}`;
    return [noResult("node", summary(reason), remedy, summary(shortReason))];
  }
  return lines.map((line) => {
    const [busId = gpus.length === 1 ? gpus[0]?.busId : undefined] = busIdsIn(line);
    // One that the document leaves out has only its bus id.
    const gpu =
      busId === undefined ? null : { busId, index: null, ...gpus.find((each) => each.busId === busId) };
    const { subject, name } = gpu === null ? { subject: "node", name: "A GPU" } : nameGpu(gpu);
    return corruptInforom.test(line)
      ? createFault("gpu_inforom_corrupt", subject, `${name} has a corrupted infoROM`)
      : noResult(subject, `nvidia-smi reported: ${clip(line.trim(), 300)}`, [
          advise.task("Run `nvidia-smi -q` on the node.", "nvidia-smi -q"),
        ]);
  });
}
