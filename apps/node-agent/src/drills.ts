import { randomUUID } from "node:crypto";
import { createDrill, type DrillGpu } from "@ringrift/probes/internal";
import { type Fault, RingRiftError } from "@ringrift/protocol";
import type { DrillAnswer, DrillOrder } from "@ringrift/protocol/internal";

export interface DrillOptions {
  readonly nodeId: string;
  readonly gpus: () => readonly DrillGpu[];
  readonly nowSeconds: () => number;
  /** Takes over the faults of drills: one or none. */
  readonly setFaults: (faults: readonly Fault[]) => void;
}

export interface Drills {
  /** @throws RingRiftError `DRILL_RUNS` while the one before goes on */
  begin(order: DrillOrder): DrillAnswer;
  /** Ends a drill whose time is over; to be called about once a second. */
  tick(): void;
}

/** The drills of a node, one at a time. None is saved, so a restart of the agent ends it. */
export function createDrills({ nodeId, gpus, nowSeconds, setFaults }: DrillOptions): Drills {
  let endsAt: number | null = null;
  function tick(): void {
    if (endsAt === null || nowSeconds() < endsAt) return;
    endsAt = null;
    setFaults([]);
  }
  return {
    tick,
    begin: ({ drill, seconds }) => {
      tick();
      if (endsAt !== null)
        throw new RingRiftError(`A drill is already running on ${nodeId}.`, {
          code: "DRILL_RUNS",
          nextStep: `It ends in ${Math.ceil(endsAt - nowSeconds())} s.`,
        });
      const { fault, kernelLine } = createDrill(
        drill,
        gpus()[0] ?? null,
        randomUUID().slice(0, 8),
        nowSeconds(),
      );
      endsAt = nowSeconds() + seconds;
      setFaults([fault]);
      const { subject, summary } = fault;
      return { schema: "ringrift.drill/1", drill, node: nodeId, subject, summary, kernelLine, seconds };
    },
  };
}
