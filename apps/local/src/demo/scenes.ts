import { rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { requestService } from "@ringrift/installer/internal";
import { repairScene } from "./repair-scene.ts";
import { restartScene } from "./restart-scene.ts";
import { slowScene } from "./slow-scene.ts";
import { actor, type Scene, type Stage } from "./stage.ts";

let lastJobId = 88_122;

/** Runs a job on gpu-12 for long enough that its agent sees it. Returns a function that lets a rank raise an error. */
async function startShortJob(stage: Stage, name: string): Promise<(rank: number, error: string) => void> {
  const { host } = actor(stage, 12);
  lastJobId += 1;
  const id = lastJobId;
  host.submit({ id, name });
  await sleep(12_000, undefined, { ref: false });
  return (rank, error) => host.crash(id, rank, error);
}

/** By the name that `demo --scene` accepts, in the order in which they are played. */
export const scenes: Readonly<Record<string, Scene>> = {
  gpu: {
    title: "gpu-03: GPU 5 falls off the bus (Xid 79)",
    watch:
      "the dashboard shows gpu-03 as critical with a recommended action; 8 of the 64 ranks of job 88121 exit",
    seconds: 900,
    over: "host rebooted and marked as repaired",
    follow: async ({ say, slurm }, signal) => {
      say("  to handle this incident yourself, drain gpu-03 within 45 s");
      await sleep(45_000, undefined, { signal });
      if (slurm.isDrained("gpu-03")) say("  waiting up to 15 minutes until gpu-03 is back in service");
      while (slurm.isDrained("gpu-03")) await sleep(1000, undefined, { signal });
    },
    begin: (stage) => {
      const { host } = actor(stage, 3);
      host.begin("lost", [5]);
      return () => host.repair();
    },
  },
  slow: slowScene,
  repair: repairScene,
  restart: restartScene,
  hang: {
    title: "Job 88121: rank 37 on gpu-05 stalls in the data loader, blocking 63 ranks",
    watch: "after 1 minute, the dashboard reports the job as stuck and identifies rank 37",
    seconds: 90,
    over: "data loader recovered; training resumed",
    begin: ({ run }) => {
      run.holdUp(37);
      return () => run.goOn();
    },
  },
  oom: {
    title: "gpu-12: rank 2 of job finetune runs out of GPU memory",
    watch: "after 30 s, `jobs --ended` shows the verdict job and rank 2; no alert fires",
    seconds: 25,
    over: "the node stayed healthy",
    begin: async (stage) => {
      const fail = await startShortJob(stage, "finetune");
      fail(2, "torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 2.00 GiB.");
      return () => undefined;
    },
  },
  ecc: {
    title: "gpu-12: an uncorrectable ECC error on GPU 5 (Xid 48) kills job ablation",
    watch: "after 30 s, `job ablation` shows the verdict node and recommends --exclude=gpu-12",
    seconds: 25,
    over: "GPU reset",
    begin: async (stage) => {
      const { host } = actor(stage, 12);
      const fail = await startShortJob(stage, "ablation");
      const gpu = host.gpus[5]?.busId.slice(0, -2);
      host.log(
        `NVRM: Xid (PCI:${gpu}): 48, An uncorrectable double bit error (DBE) has been detected on GPU.`,
      );
      fail(1, "RuntimeError: CUDA error: uncorrectable ECC error encountered");
      return () => host.repair();
    },
  },
  rack: {
    title: "Rack r2: an InfiniBand leaf switch fails",
    watch: "one alert reports that mlx5_0 is down on 4 of 4 nodes in rack r2",
    seconds: 60,
    over: "leaf switch restored",
    begin: (stage) => {
      const hosts = [5, 6, 7, 8].map((number) => actor(stage, number).host);
      for (const host of hosts) host.setFirstPort(false);
      return () => {
        for (const host of hosts) host.setFirstPort(true);
      };
    },
  },
  "nvidia-smi": {
    title: "gpu-04: nvidia-smi hangs",
    watch: "GPU metrics on gpu-04 are shown as unknown, not 0%",
    seconds: 45,
    over: "nvidia-smi is responding again",
    begin: (stage) => {
      const { host } = actor(stage, 4);
      host.hang(true);
      return () => host.hang(false);
    },
  },
  agent: {
    title: "gpu-05: the agent freezes (SIGSTOP)",
    watch: "gpu-05 is marked suspect after 3 s and down after 4.5 s, then recovers when the agent resumes",
    seconds: 15,
    over: "agent resumed",
    begin: (stage) => {
      const { agent } = actor(stage, 5);
      agent.signal("SIGSTOP");
      return () => agent.signal("SIGCONT");
    },
  },
  leader: {
    title: "The leader is killed (SIGKILL)",
    watch: "a new leader is elected within 0.5 s; quorum holds with 2 of 3 servers",
    seconds: 20,
    over: "server restarted",
    begin: async (stage) => {
      const leader = await stage.leader();
      await leader?.kill();
      return () => leader?.start();
    },
  },
  "crash-loop": {
    title: "gpu-01: the trainer enters a crash loop",
    watch:
      "restart count and backoff increase; after 5 crashes in 2 minutes, the daemon is degraded and the pipeline pauses",
    seconds: 40,
    over: "trainer recovered",
    begin: (stage) => {
      const { trainerFails, agentUrl } = actor(stage, 1);
      writeFileSync(trainerFails, "");
      // Screens tell of a pause only where a trainer asks.
      requestService(`${agentUrl}/v1/pipeline/gate`, 60_000).catch(() => undefined);
      return async () => {
        rmSync(trainerFails, { force: true });
        // It would be tried again by itself, but only minutes later.
        await requestService(`${agentUrl}/v1/daemons/trainer/restart`, 300_000, {});
      };
    },
  },
  overheat: {
    title: "gpu-06: GPU 2 overheats",
    watch: "the dashboard shows gpu-06 with its GPU temperature and throttling threshold",
    seconds: 80,
    over: "GPU temperature back to normal",
    begin: (stage) => {
      const { host } = actor(stage, 6);
      host.begin("hot", [2]);
      return () => host.repair();
    },
  },
  "many-faults": {
    title: "gpu-11: cooling and InfiniBand switch failures cause 22 simultaneous faults",
    watch: "the dashboard shows the most severe fault first; open gpu-11 to see all 22",
    seconds: 60,
    over: "host repaired",
    begin: (stage) => {
      const { host } = actor(stage, 11);
      host.begin("many");
      return () => host.repair();
    },
  },
  partition: {
    title: "gpu-07 to gpu-10: a switch failure disconnects 4 nodes",
    watch: "the status reports that 4 of 12 agents stopped responding together; no node is marked down",
    seconds: 20,
    over: "switch restored",
    begin: (stage) => {
      const vanished = [7, 8, 9, 10].map((number) => actor(stage, number).agent);
      for (const agent of vanished) agent.signal("SIGSTOP");
      return () => {
        for (const agent of vanished) agent.signal("SIGCONT");
      };
    },
  },
  quorum: {
    title: "Two of three servers are killed",
    watch: "the remaining server reports quorum loss and no leader, and marks no nodes as down",
    seconds: 20,
    over: "servers restarted",
    begin: async ({ servers }) => {
      const killed = servers.slice(1);
      await Promise.all(killed.map((server) => server.kill()));
      return () => {
        for (const server of killed) server.start();
      };
    },
  },
};
