import type { ServerList } from "@ringrift/protocol";
import { isLed, names } from "../src/core/server-list.ts";
import type { FaultTargets } from "./faults.ts";
import type { SimulatedVoter } from "./simulated-voter.ts";

// Which damage to disks the election promises to outlast. Schedules do no more than that.

type DiskLimits = Pick<FaultTargets, "mayTear" | "mayWipe">;

/** A majority must stay able to run, and joining voters must reach those that they wait for. */
export function limitsOfFixedList(voters: readonly SimulatedVoter[]): DiskLimits {
  const broken = (): number => voters.filter((voter) => voter.broken()).length;
  return {
    mayTear: () => broken() + 1 <= (voters.length - 1) / 2 && !voters.some((voter) => voter.empty()),
    mayWipe: () => broken() === 0,
  };
}

/**
 * One disk at a time, once the founders are one cluster. A server that is half of a list, or all of it, may be the only one of that
 * list that knows what came next. So no server may still have such a list, and no start command may be one of a single server.
 * No file is torn, since any server may become one that a majority needs.
 */
export function limitsOfChangingList(
  voters: readonly SimulatedVoter[],
  founders: readonly string[],
): DiskLimits {
  const needed = new Set(voters.filter(({ id }) => founders.includes(id)));
  const isOneCluster = (): boolean => {
    const lists = [...needed].map((voter) => voter.disk()?.list);
    return lists.every((list) => list !== undefined && isLed(list) && list.origin === lists[0]?.origin);
  };
  return {
    mayTear: () => false,
    mayWipe: ({ id }) => {
      for (const voter of voters) if (!voter.empty()) needed.add(voter);
      if (!isOneCluster() || founders.join() === id) return false;
      const isSmall = (list: ServerList | undefined): boolean =>
        list !== undefined && isLed(list) && list.servers.length < 3 && names(list, id);
      return !voters.some((voter) => isSmall(voter.disk()?.list) || isSmall(voter.list()));
    },
  };
}
