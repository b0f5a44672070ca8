// core: pure
import { createFault } from "@ringrift/protocol";
import { composeMessage } from "./message.ts";

/** 02:14 of some day in UTC. */
const night = 2 * 3600 + 14 * 60;

/** What people read of a lost GPU, made as each real message is. */
export function exampleLines(): readonly string[] {
  const { title, lines } = composeMessage(
    {
      ...createFault("gpu_lost", "gpu:0000:65:00.0", "GPU 5 fell off the bus (Xid 79)"),
      action: "Drain the node, then reboot it.",
      ...{ id: "example", node: "gpu-37", nodes: 1, names: ["gpu-37"], isOver: false, deliveries: [] },
      ...{ since: night, ageSeconds: 0, grownAt: 0, lastedSeconds: 0 },
    },
    "new",
    {
      ...{ cluster: "example", pageUrl: null, timeZone: "UTC", wallSeconds: night, isRepeat: false },
      effects: ["The node is unhealthy.", "Job 4711 lost 8 ranks."],
      command: null,
    },
  );
  return [title, ...lines];
}
