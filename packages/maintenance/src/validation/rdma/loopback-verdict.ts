// core: pure
import { gigabitText } from "@ringrift/presentation/internal";
import { counted, minPeerRatio, type PortMeasurement } from "@ringrift/protocol/internal";
import { referenceSpeed } from "../core/gpu-speed.ts";
import { failed, passed, untested, type Verdict } from "../core/verdict.ts";

export interface LoopbackResult {
  readonly name: string;
  /** Only ports of the same model and rate are compared. */
  readonly kind: string;
  readonly measurement: PortMeasurement;
}

/** Why the port is too slow, if it is. */
export function slowness(
  { name, kind, measurement }: LoopbackResult,
  all: readonly LoopbackResult[],
): string | null {
  const reference = referenceOf(kind, all);
  if ("problem" in measurement || reference === undefined) return null;
  const own = measurement.bytesPerSecond;
  if (own >= minPeerRatio * reference) return null;
  return `${name} has ${gigabitText(own)} in loopback, ${Math.floor((100 * own) / reference)}% of its peers' ${gigabitText(reference)}.`;
}

/** @param isRequired Whether a port that could not be tested prevents a pass. */
export function judgeLoopback(all: readonly LoopbackResult[], isRequired: boolean): Verdict {
  const slow = all.flatMap((result) => slowness(result, all) ?? []);
  // Without a peer that works, a hang may be a wrong setting.
  const problems = all.flatMap(({ name, kind, measurement: own }) => {
    if ("problem" in own) return `${name}: ${own.problem}`;
    return own.bytesPerSecond === 0 && referenceOf(kind, all) === undefined
      ? `${name}: No data was transferred.`
      : [];
  });
  if (slow.length > 0)
    return {
      ...failed(
        `${slow.join(" ")} The minimum is ${minPeerRatio * 100}%.`,
        "Keep the node drained. Loopback does not use the cable, so check the adapter's PCIe link, slot and firmware.",
      ),
      notes: problems,
    };
  const working = all.filter(({ measurement }) => speedOf(measurement) > 0);
  if (working.length === 0 || (isRequired && problems.length > 0)) {
    const nextStep = "Check the rdma settings in maintenance.yaml, and try ib_write_bw on the node.";
    return { ...untested(problems[0] ?? "", nextStep), notes: problems.slice(1) };
  }
  const slowest = Math.min(...working.map(({ measurement }) => speedOf(measurement)));
  const unjudged = working.filter(({ kind }) => referenceOf(kind, all) === undefined).map(({ name }) => name);
  const remark =
    unjudged.length > 0 ? ` Not judged, for lack of an identical port: ${unjudged.join(", ")}.` : "";
  return {
    ...passed(
      `${counted(working.length, "port")} in loopback, at ${gigabitText(slowest)} or more. Cables were not tested.${remark}`,
    ),
    notes: problems.map((problem) => `Not tested: ${problem}`),
  };
}

function referenceOf(kind: string, all: readonly LoopbackResult[]): number | undefined {
  const peers = all.filter((result) => result.kind === kind && !("problem" in result.measurement));
  return referenceSpeed(peers.map(({ measurement }) => speedOf(measurement)));
}

function speedOf(measurement: PortMeasurement): number {
  return "problem" in measurement ? 0 : measurement.bytesPerSecond;
}
