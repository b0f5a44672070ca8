import { isDeepStrictEqual } from "node:util";
import { type Condition, TrainingHost } from "@ringrift/local/training-host";
import type { NodeHealth } from "@ringrift/protocol";
import { nodeDetailSchema } from "@ringrift/protocol/internal";
import { afterEach, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

/** Beside those of the GPUs. */
const brokenParts = [
  "kernel_fault node",
  "port_down node",
  ...["docker", "munge", "nvidia-dcgm", "slurmd"].map((name) => `service_down service:${name}.service`),
];
const faultsOfGpu = {
  well: [],
  lost: ["gpu_lost"],
  hot: ["gpu_overheating"],
  many: ["gpu_overheating", "gpu_repair_pending"],
} as const satisfies Record<Condition | "well", readonly string[]>;
const conditions = ["well", "lost", "hot", "many"] as const;

interface WatchedHost {
  readonly files: TrainingHost;
  readonly condition: (typeof conditions)[number];
}

let cluster: Cluster | null = null;
afterEach(async () => {
  await cluster?.stop();
  cluster = null;
});

/** Every fault that the host of an agent has, by kind and subject. */
function expectedFaults(
  condition: (typeof conditions)[number],
  gpus: TrainingHost["gpus"],
): readonly string[] {
  const ofGpus = gpus.flatMap(({ busId }) => faultsOfGpu[condition].map((kind) => `${kind} gpu:${busId}`));
  return [...ofGpus, ...(condition === "many" ? brokenParts : [])].sort();
}

async function nodeOf(server: string, id: string): Promise<NodeHealth> {
  const answer = await fetch(`${server}/v1/nodes/${id}`, { signal: AbortSignal.timeout(30_000) });
  return nodeDetailSchema.parse(await answer.json()).node;
}

/** Leaves out the faults of the machine that runs the tests, such as a full disk. */
const namedFaults = ({ faults }: NodeHealth): readonly string[] => [
  ...new Set(
    faults
      .filter(({ kind }) => /^(gpu|port|service|kernel|report)_/.test(kind))
      .map(({ kind, subject }) => `${kind} ${subject}`)
      .sort(),
  ),
];

/** Values that its checks have measured. */
const readingsOf = ({ checks }: NodeHealth): number => checks.flatMap(({ readings }) => readings).length;

/** @returns null once the server knows all readings and faults of the host */
async function missingAt(server: Member, agent: Member, host: WatchedHost): Promise<object | null> {
  const [known, own] = await Promise.all([server, agent].map(({ url }) => nodeOf(url, agent.id)));
  if (known === undefined || own === undefined) return {};
  const found = { gpus: known.gpus?.length, faults: namedFaults(known), readings: readingsOf(known) };
  const { gpus } = host.files;
  const expected = {
    gpus: gpus.length,
    faults: expectedFaults(host.condition, gpus),
    readings: readingsOf(own),
  };
  const isKnown = known.state !== "unknown" && isDeepStrictEqual(found, expected);
  return isKnown ? null : { condition: host.condition, state: known.state, found, expected };
}

it("servers know all GPUs, readings and faults of training hosts soon after they connect", async () => {
  const hosts: WatchedHost[] = [];
  cluster = await startCluster({
    servers: 3,
    agents: conditions.length,
    hostOf: (id, folder) => {
      const files = new TrainingHost(folder, { name: id, gpus: hosts.length % 2 === 0 ? 8 : 16 });
      const condition = conditions[hosts.length] ?? "well";
      if (condition !== "well") files.begin(condition);
      hosts.push({ files, condition });
      return files;
    },
  });
  const { agents, servers } = cluster;
  const server = servers.at(-1);
  if (server === undefined) throw new Error("there is no server");
  let missing: readonly (object | null)[] = [];
  await waitFor(
    "all hosts to be known",
    async () => {
      missing = await Promise.all(
        hosts.map((host, index) => missingAt(server, agents[index] ?? server, host)),
      );
      return missing.every((each) => each === null) ? true : null;
    },
    () => JSON.stringify(missing),
  );
});
