import { createOperatedCluster, type OperatedCluster } from "./operated-cluster.ts";

// The changes of the list that must cost the cluster no leader. Each begins with the agreed value "kept".

const three = ["v1", "v2", "v3"];

function running(seed: number, commands: Record<string, string[]>, ids: readonly string[]): OperatedCluster {
  const cluster = createOperatedCluster(seed, commands);
  cluster.start(...ids);
  cluster.run(8_000 + cluster.random.between(0, 1_000));
  cluster.decide("kept");
  return cluster;
}

export function growOneToThree(seed: number): OperatedCluster {
  const cluster = running(seed, { v1: ["v1"], v2: ["v1", "v2"], v3: ["v3"] }, ["v1"]);
  for (const id of ["v2", "v3"]) {
    cluster.start(id);
    cluster.add(id);
  }
  cluster.watch(2_000);
  return cluster;
}

/** The dead server did not lead. A leader's death costs a failover, with or without a change. */
function replaceDeadServer(seed: number): OperatedCluster {
  const cluster = running(seed, { v1: three, v2: three, v3: three, v4: three }, three);
  const dead = cluster.random.pick(three.filter((id) => id !== cluster.leader()?.id));
  cluster.stop(dead, "wiped");
  cluster.start("v4");
  cluster.remove(dead);
  cluster.add("v4");
  cluster.watch(2_000);
  return cluster;
}

/** The leader is removed, twice. */
function shrinkThreeToOne(seed: number): OperatedCluster {
  const cluster = running(seed, { v1: three, v2: three, v3: three }, three);
  for (let round = 0; round < 2; round += 1) cluster.remove(cluster.leader()?.id ?? "");
  cluster.watch(2_000);
  return cluster;
}

export const operations: readonly (readonly [string, (seed: number) => OperatedCluster, servers: number])[] =
  [
    ["one server grows to three", growOneToThree, 3],
    ["a dead server is replaced", replaceDeadServer, 3],
    ["three servers shrink to one", shrinkThreeToOne, 1],
  ];
