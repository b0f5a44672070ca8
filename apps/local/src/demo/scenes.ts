import { rmSync, writeFileSync } from "node:fs";
import { askOwn } from "../ask-own.ts";
import type { Program } from "../program.ts";
import type { TrainingHost } from "../training-host/training-host.ts";
import type { TrainingRun } from "../training-host/training-run.ts";

/** A host that can be played with: its agent, and what the agent sees. */
export interface Actor {
  readonly agent: Program;
  readonly host: TrainingHost;
  readonly agentUrl: string;
  /** While this file exists, the host's trainer fails. */
  readonly trainerFails: string;
}

export interface Stage {
  readonly servers: readonly Program[];
  /** At least ten. */
  readonly actors: readonly Actor[];
  /** That of job 88121. */
  readonly run: TrainingRun;
  /** The leader; null without one, or when no server answers. */
  leader(): Promise<Program | null>;
}

/** One fault and its end. */
export interface Scene {
  readonly title: string;
  /** What to look for, in the words of the page. */
  readonly watch: string;
  readonly seconds: number;
  /** How it ends. */
  readonly over: string;
  /** Makes the fault; returns how to end it. */
  begin(stage: Stage): Promise<() => Promise<void> | void> | (() => Promise<void> | void);
}

function actor({ actors }: Stage, number: number): Actor {
  const found = actors[number - 1];
  if (found === undefined) throw new RangeError(`there is no host ${number}`);
  return found;
}

/** In the order in which they are played, over and over. */
export const scenes: readonly Scene[] = [
  {
    title: "gpu-03: GPU 5 falls off the bus (Xid 79)",
    watch: "the page names gpu-03, in red, and says what to do; job 88121 ended there",
    seconds: 45,
    over: "the host is rebooted, and an operator notes that it is repaired",
    begin: (stage) => {
      const { host } = actor(stage, 3);
      host.begin("lost", [5]);
      return () => host.repair();
    },
  },
  {
    title: "Job 88121: rank 37 on gpu-05 gets no data, and 63 ranks wait for it",
    watch: "after a minute the page says that the job is stuck, names rank 37, and leads to the job",
    seconds: 90,
    over: "the data comes, and all go on",
    begin: ({ run }) => {
      run.holdUp(37);
      return () => run.goOn();
    },
  },
  {
    title: "gpu-04: nvidia-smi hangs",
    watch: "gpu-04's GPUs turn unknown, never 0 %",
    seconds: 45,
    over: "nvidia-smi answers again",
    begin: (stage) => {
      const { host } = actor(stage, 4);
      host.hang(true);
      return () => host.hang(false);
    },
  },
  {
    title: "gpu-05: the agent freezes (SIGSTOP)",
    watch: "gpu-05 is suspect after 3 s, down after 4.5 s, and back when it wakes",
    seconds: 15,
    over: "it goes on",
    begin: (stage) => {
      const { agent } = actor(stage, 5);
      agent.signal("SIGSTOP");
      return () => agent.signal("SIGCONT");
    },
  },
  {
    title: "The leader is killed (SIGKILL)",
    watch: "another server leads within half a second; the quorum holds, 2 of 3",
    seconds: 20,
    over: "it is started again",
    begin: async (stage) => {
      const leader = await stage.leader();
      await leader?.kill();
      return () => leader?.start();
    },
  },
  {
    title: "gpu-01: its trainer crash-loops",
    watch:
      "the daemon's restarts grow, its delays too; five crashes in two minutes make it degraded, and the pipeline pauses",
    seconds: 40,
    over: "the trainer runs again",
    begin: (stage) => {
      const { trainerFails, agentUrl } = actor(stage, 1);
      writeFileSync(trainerFails, "");
      // Screens tell of a pause only where a trainer asks.
      askOwn(`${agentUrl}/v1/pipeline/gate`, 60_000).catch(() => undefined);
      return async () => {
        rmSync(trainerFails, { force: true });
        // It would be tried again by itself, but only minutes later.
        await askOwn(`${agentUrl}/v1/daemons/trainer/restart`, 300_000, {});
      };
    },
  },
  {
    title: "gpu-06: GPU 2 overheats",
    watch: "the page names gpu-06, with the temperature of its GPU and the one at which it runs slower",
    seconds: 30,
    over: "it cools down",
    begin: (stage) => {
      const { host } = actor(stage, 6);
      host.begin("hot", [2]);
      return () => host.repair();
    },
  },
  {
    title: "gpu-11: its cooling and its InfiniBand switch fail, 22 faults at once",
    watch: "the page says the worst first, and all 22 where gpu-11 is opened",
    seconds: 30,
    over: "the host is repaired",
    begin: (stage) => {
      const { host } = actor(stage, 11);
      host.begin("many");
      return () => host.repair();
    },
  },
  {
    title: "gpu-07 to gpu-10 vanish at once, as with a switch",
    watch: "A third of the agents stop answering at once. The status shows it, and no node counts as down.",
    seconds: 20,
    over: "the switch is back",
    begin: (stage) => {
      const vanished = [7, 8, 9, 10].map((number) => actor(stage, number).agent);
      for (const agent of vanished) agent.signal("SIGSTOP");
      return () => {
        for (const agent of vanished) agent.signal("SIGCONT");
      };
    },
  },
  {
    title: "Two of three servers are killed",
    watch: "the quorum is lost: the last server says so, names no leader and declares no node down",
    seconds: 20,
    over: "they are started again",
    begin: async ({ servers }) => {
      const killed = servers.slice(1);
      await Promise.all(killed.map((server) => server.kill()));
      return () => {
        for (const server of killed) server.start();
      };
    },
  },
];
