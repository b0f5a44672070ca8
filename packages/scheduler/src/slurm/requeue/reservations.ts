import { errorText, SchedulerError } from "@ringrift/protocol/internal";
import { type JobControl, type QueuedJob, reservationSeconds } from "../../job-control.ts";
import { failedWith, isOutage, runSlurm, type SlurmCall } from "../commands.ts";
import { readMajorVersion } from "../queries.ts";
import { meetsReservation, reservedNodes } from "./reserved-nodes.ts";
import type { Placement } from "./spare-node.ts";

/** Version 22.05 does not start a job that is larger than its reservation, and 24.11 does. */
const firstVersionWithPartialReservations = 24;
/** Without the last two flags, its end would kill a running job and hold a waiting one. */
const flags = "Flags=IGNORE_JOBS,FLEX,NO_HOLD_JOBS_AFTER";

export function createReservations(
  call: SlurmCall,
  placementOf: (job: QueuedJob) => Promise<Placement | null>,
): Pick<JobControl, "reserve" | "endReservation"> {
  return {
    async reserve(job, name, faulty) {
      const mayBePartial = (await readMajorVersion(call)) >= firstVersionWithPartialReservations;
      const placement = await placementOf(job);
      const nodes = placement === null ? "occupied" : reservedNodes(placement, job, faulty, mayBePartial);
      if (typeof nodes === "string") return nodes;
      const others = await runSlurm(
        { ...call, timeFormat: "%s" },
        "scontrol",
        "--oneliner",
        "show",
        "reservation",
      ).catch(rethrow);
      if (meetsReservation(others, nodes, job, Date.now() / 1000)) return "reserved";
      const period = ["StartTime=now", `Duration=${reservationSeconds / 60}`];
      const fields = [
        `ReservationName=${name}`,
        ...period,
        `Nodes=${nodes.join()}`,
        `Users=${job.uid}`,
        flags,
      ];
      await runSlurm(call, "scontrol", "create", "reservation", ...fields).catch(rethrow);
      return null;
    },
    async endReservation(name) {
      const target = `ReservationName=${name}`;
      try {
        await runSlurm(call, "scontrol", "delete", target).catch((error: unknown) => {
          // Slurm deletes no reservation that has a job, but purges an expired one.
          if (!failedWith(error, /in use/i)) throw error;
          return runSlurm(call, "scontrol", "update", target, "EndTime=now");
        });
      } catch (error) {
        if (!failedWith(error, /reservation is invalid/i)) rethrow(error);
      }
    },
  };
}

/** Reservations are optional, so every response other than success counts as a rejection. */
function rethrow(error: unknown): never {
  if (isOutage(error)) throw error;
  throw new SchedulerError(errorText(error), { code: "JOB_CHANGE_REJECTED", cause: error });
}
