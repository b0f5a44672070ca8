import { setTimeout as sleep } from "node:timers/promises";
import type { StatusDocument } from "@ringrift/protocol";
import type { HeldGpus } from "./slurm.ts";
import type { Actor, Stage } from "./stage.ts";

const jobSeconds = 5;
const bootSeconds = 8;

/** Plays the hosts' part of every repair, until the signal aborts: jobs finish, the host reboots, and jobs start again. */
export async function simulateRepairedHosts(
  stage: Stage,
  jobs: ReadonlyMap<string, readonly HeldGpus[]>,
  signal: AbortSignal,
): Promise<void> {
  const { slurm } = stage;
  async function step({ host, agent }: Actor, { repairs }: StatusDocument): Promise<void> {
    const node = agent.name;
    const current = repairs?.find((repair) => repair.node === node)?.steps.at(-1);
    if (current?.step === "wait" && Date.now() / 1000 - current.at >= jobSeconds) {
      host.acceptsJobs = false;
      host.endJobs();
      slurm.setJobs(node, []);
    }
    if (slurm.takeRebootRequest(node)) {
      await agent.stop();
      host.reboot();
      await sleep(bootSeconds * 1000, undefined, { signal });
      agent.start();
    }
    if (host.acceptsJobs || slurm.isDrained(node)) return;
    host.acceptsJobs = true;
    host.repair();
    slurm.setJobs(node, jobs.get(node) ?? []);
  }
  for (;;) {
    await sleep(2000, undefined, { signal });
    const status = await stage.status();
    if (status !== null) await Promise.all(stage.actors.map((actor) => step(actor, status)));
  }
}

/** A new fault could make a visitor's repair fail. One that waits for the rate limit does not stop the demo. */
export async function awaitManualRepairs(stage: Stage, signal: AbortSignal): Promise<void> {
  const isActive = async (): Promise<boolean | undefined> =>
    (await stage.status())?.repairs?.some(
      ({ manual, steps }) => manual && Date.now() / 1000 - (steps.at(-1)?.at ?? 0) < 120,
    );
  if (await isActive()) stage.say("Waiting for your repair to finish.");
  while (await isActive()) await sleep(2000, undefined, { signal });
}
