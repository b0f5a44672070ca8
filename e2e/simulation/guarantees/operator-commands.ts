import { now } from "@ringrift/health-server/test-kit";
import type { Host } from "../world/host.ts";
import type { Guarantee } from "./guarantee.ts";

/** The leader cannot see an `scontrol` command that follows its last read of the node. */
const blindSeconds = 0.1;

/** After an operator's drain or cancellation, automation neither reboots, tests nor returns the node. */
export const operatorCommands: Guarantee = (world, { exercised, violated }) => {
  const { holds } = world.commands;
  /** The latest step of each host's repair. */
  const stages = new Map<Host, string>();
  return {
    onEffect: (effect) => {
      if (!("node" in effect)) return;
      const host = world.host(effect.node);
      const hold = holds.get(host);
      if (hold === undefined) stages.set(host, effect.type);
      else if (hold.command === "scontrol" && now() - hold.since < blindSeconds) holds.delete(host);
      else if (["drain", "order", "undrain"].includes(effect.type))
        violated(`Automatic ${effect.type} for ${host.id} after an operator's ${hold.command}.`);
    },
    onSample: () => {
      for (const [host, hold] of holds) {
        exercised(`operator's ${hold.command} after ${stages.get(host) ?? "no action"}`, hold);
        const drain = world.scheduler.drainOf(host);
        if (drain === null || (drain.alert !== null && hold.command !== "abort"))
          violated(`${host.id} has no manual drain after an operator's ${hold.command}.`);
      }
    },
  };
};
