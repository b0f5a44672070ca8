import { setTimeout as sleep } from "node:timers/promises";
import { repairStepLabels } from "@ringrift/presentation/internal";
import type { RepairStep } from "@ringrift/protocol/internal";
import { actor, type Scene } from "./stage.ts";

const node = "gpu-10";
/** They share the node's GPUs. The first survives the loss of a GPU, so the repair has to wait for it. */
export const repairedNodeJobs = [
  { id: 88_119, name: "sweep-a", gpus: 4, loggedStepSeconds: 1.2 },
  { id: 88_120, name: "sweep-b", gpus: 4, loggedStepSeconds: 1.6 },
] as const;

let rounds = 0;

/** Simulates only the host and Slurm. The servers and the agent perform the repair. */
export const repairScene: Scene = {
  title: `${node}: a GPU falls off the bus, this time with automatic repair enabled`,
  watch: `the page of ${node} shows each step: drain, wait, save evidence, reboot, validate, return to service`,
  seconds: 300,
  over: `automatic repair disabled again; jobs restarted on ${node}`,
  begin: (stage) => {
    const { host } = actor(stage, 10);
    stage.setRules({ faults: { gpu_lost: { recovery: "repair" } } });
    // The same GPU could reopen the previous round's alert, which has used its only reboot.
    host.begin("lost", [4 + (rounds % 4)]);
    stage.slurm.setJobs(node, repairedNodeJobs.slice(0, 1));
    rounds += 1;
    return () => {
      stage.setRules({});
      // A visitor may have stopped the repair, which leaves the node drained.
      stage.slurm.resume(node);
      stage.slurm.setJobs(node, repairedNodeJobs);
      host.repair();
    };
  },
  follow: async (stage, signal) => {
    const earlier = (await stage.repairOf(node))?.alert;
    const announced = new Set<RepairStep["step"]>();
    for (;;) {
      await sleep(1000, undefined, { signal });
      const repair = await stage.repairOf(node);
      if (repair === undefined || repair.alert === earlier) continue;
      for (const { step, state } of repair.steps) {
        if (state === "waiting" || state === "running" || announced.has(step)) continue;
        announced.add(step);
        stage.say(`  ${repairStepLabels[step]}: ${state}`);
      }
      if (repair.state !== "running") return stage.say(`  repair ${repair.state}`);
    }
  },
};
