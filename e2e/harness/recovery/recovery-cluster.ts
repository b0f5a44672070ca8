import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { hastyServer, todaysPrograms, waitFor } from "../cluster/program.ts";
import { type Slurm, startSlurm } from "../services/slurm.ts";

/** A real Slurm whose nodes are watched, and drained when they lose a GPU. */
export interface RecoveryCluster {
  readonly slurm: Slurm;
  readonly cluster: Cluster;
  /** "draining|ringrift:k3f9x2m1aa GPU 5 fell off the bus" */
  stateOf(node: string): Promise<string>;
  /** Waits until that text fits. */
  untilState(node: string, state: RegExp): Promise<string>;
  /** A GPU of the node falls off the bus. */
  lose(node: string): void;
  repair(node: string): void;
  stop(): Promise<void>;
}

/**
 * @param count How many nodes; they are called agent-1, agent-2, …
 * @param user Of the servers. With one, Slurm has roles, and each node two GPUs.
 */
export async function startRecoveryCluster(
  servers: number,
  count: number,
  user?: string,
): Promise<RecoveryCluster> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-recovery-"));
  chmodSync(folder, 0o755);
  mkdirSync(join(folder, "slurm"));
  const rules = join(folder, "rules.yaml");
  writeFileSync(rules, "faults:\n  gpu_lost: { recovery: act }\n");
  const nodes = Array.from({ length: count }, (_, index) => `agent-${index + 1}`);
  const slurm = await startSlurm(
    join(folder, "slurm"),
    nodes,
    user === undefined ? {} : { hasAccounting: true, gpus: 2 },
  );
  const hosts = new Map<string, TrainingHost>();
  const cluster = await startCluster({
    servers,
    agents: count,
    serverEnv: {
      ...slurm.env,
      RINGRIFT_RULES_FILE: rules,
      ...(user === undefined ? {} : { HASTY_USER: user }),
    },
    programs: (id) => (id.startsWith("server") ? hastyServer : todaysPrograms),
    hostOf: (id, root) => {
      const host = new TrainingHost(root, { name: id });
      hosts.set(id, host);
      return host;
    },
  });
  const [server] = cluster.servers as [Member];
  await waitFor("a leader that knows all nodes", async () =>
    (await server.status()).counts.takeWork === count ? true : null,
  );
  const stateOf = async (node: string): Promise<string> =>
    (await slurm.ask("sinfo", "--noheader", `--nodes=${node}`, "--format=%T|%E")).trim();
  return {
    slurm,
    cluster,
    stateOf,
    untilState: (node, state) => {
      let now = "";
      const look = async (): Promise<string | null> => {
        now = await stateOf(node);
        return state.test(now) ? now : null;
      };
      return waitFor(`${node} in the state ${state}`, look, () => now);
    },
    lose: (node) => hosts.get(node)?.begin("lost", [5]),
    repair: (node) => hosts.get(node)?.repair(),
    stop: async () => {
      await slurm.endJobs();
      await cluster.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
