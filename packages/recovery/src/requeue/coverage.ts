// core: pure
import type { JobAdvice, RequeueCoverage, RequeuePolicy } from "@ringrift/protocol/internal";
import { allowedRestarts } from "./consent.ts";
import {
  jobObstacles,
  lacksNewCheckpoint,
  type ObservedAttempt,
  type RequeueFacts,
  usedRestarts,
  withdrawalAdvice,
} from "./eligibility.ts";
import { type Obstacle, obstacleAdvice, obstacleText } from "./obstacles.ts";

/** Whether a running job would be restarted, and what its owner can change. */
export function describeCoverage(
  attempt: ObservedAttempt & { readonly isInstrumented: boolean },
  facts: RequeueFacts,
  cluster: Pick<RequeuePolicy, "mode" | "warnings"> & { readonly obstacle: Obstacle | null },
): RequeueCoverage {
  const { queued } = facts;
  const [missing] = facts.missingNodes;
  const obstacles: Obstacle[] = [...jobObstacles(attempt, facts)];
  if (obstacles.length === 0 && lacksNewCheckpoint(attempt, facts))
    obstacles.push({ reason: "no_checkpoint" });
  if (cluster.obstacle !== null) obstacles.push(cluster.obstacle);
  const reasons = [
    ...(cluster.mode === "advise" ? ["this cluster only advises restarts"] : []),
    ...obstacles.map(obstacleText),
  ];
  const consent: JobAdvice = {
    text: "If the job resumes from its checkpoints, add `#SBATCH --comment=ringrift:requeue=3`.",
    command:
      obstacles.length === 1 && missing === undefined
        ? `scontrol update job=${queued.target} Comment=ringrift:requeue=3`
        : null,
  };
  if (reasons.length > 0)
    return {
      state: "not_covered",
      text: `Not covered: ${reasons.join("; ")}.`,
      advice: obstacles.flatMap((each) => (each.reason === "no_consent" ? consent : obstacleAdvice(each))),
    };
  const { warnings = [] } = cluster;
  if (warnings.length > 0)
    return {
      state: "not_covered",
      text: `Not reliably covered. ${warnings.join(" ")}`,
      advice: [{ text: "Ask an operator to change that setting.", command: null }, withdrawalAdvice(facts)],
    };
  const instrument = {
    text: "To restart hangs without waiting for that timeout, instrument the script.",
    command: "ringrift manual training",
  };
  const limit = allowedRestarts(queued.comment, facts.limit);
  const text = [
    `Covered: the job is restarted after a GPU or node fault, or a hang${attempt.isInstrumented ? "" : " that ends in a collective timeout"}, unless it has queued its own successor.`,
    `Restarts used: ${usedRestarts(facts)} of ${limit}${limit === allowedRestarts(queued.comment) ? "" : ", the cluster's limit"}.`,
    missing !== undefined &&
      `Its node lists name ${missing}, which Slurm no longer lists, so a restart may take 2 minutes longer and return to a faulty node.`,
  ];
  return {
    state: "covered",
    text: text.filter(Boolean).join(" "),
    advice: [...(attempt.isInstrumented ? [] : [instrument]), withdrawalAdvice(facts)],
  };
}
