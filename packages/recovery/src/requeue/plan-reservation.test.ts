import type { QueuedJob } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { planReservation } from "./plan-reservation.ts";

it.each([
  [true, 1, true],
  [false, 0, true],
  [false, 1, false],
])(
  "with a complete history (%s) and %i unrecorded requeues, nodes are reserved: %s",
  (isHistoryComplete, restarts, isReserved) => {
    const queued = { id: "7", restarts, startedAt: 900, endedAt: null, timeLimitSeconds: 3600 } as QueuedJob;
    const facts = { queued, names: new Map(), missingNodes: [], restarts: [], isHistoryComplete, limit: 3 };
    expect(planReservation(facts, true, 1000).reservation).toBe(isReserved ? "ringrift-7-1000" : undefined);
  },
);
