import { now } from "@ringrift/health-server/test-kit";
import type { Guarantee } from "./guarantee.ts";

const cooldownSeconds = 600;
const dueSeconds = 60;
/** A change of a disk can go unnoticed for this long. */
const evidenceSeconds = 20;

/** A leader that cannot store hands over, but only to a server that can, and at most once in 10 minutes. */
export const handover: Guarantee = ({ servers }, { exercised, violated }) => {
  let previousAt = Number.NEGATIVE_INFINITY;
  return {
    onEffect: (effect) => {
      if (effect.type !== "handover") return;
      const { from, to } = effect;
      exercised("handovers", now());
      if (now() - previousAt < cooldownSeconds)
        violated(`${from} hands over ${now() - previousAt} s after the last handover.`);
      previousAt = now();
      if (servers.disk(from).fullUntil < now() - evidenceSeconds)
        violated(`${from} hands over although it can store.`);
      if (servers.disk(to).isFull && servers.disk(to).fullSince < now() - evidenceSeconds)
        violated(`${from} hands over to ${to}, whose disk is full.`);
    },
    onSample: () => {
      const { leaderId, leaderSince, running } = servers;
      if (leaderId === null || !servers.disk(leaderId).isFull) return;
      const { fullSince } = servers.disk(leaderId);
      const readySince = Math.min(
        ...running.map(({ id, startedAt }) => Math.max(startedAt + 60, servers.disk(id).fullUntil)),
      );
      if (readySince > now()) exercised("full disks without a successor", fullSince);
      // An attempt that a failure or a recovery interrupted counts toward the limit.
      const attemptAt = Math.max(previousAt, servers.disturbedAt);
      if (now() - Math.max(fullSince, leaderSince, readySince, attemptAt + cooldownSeconds) > dueSeconds)
        violated(`${leaderId} keeps leading with a full disk.`);
    },
  };
};
