import { describe, expect, test } from "vitest";
import { resetList } from "../src/core/server-list.ts";
import { serversOf } from "./lists.ts";
import { createOperatedCluster, type OperatedCluster } from "./operated-cluster.ts";
import { growOneToThree, operations } from "./operations.ts";

const seeds = [1, 2, 3, 4];
const three = ["v1", "v2", "v3"];

/** All these servers follow one lease holder, and have this list and this value. */
function expectOneCluster(cluster: OperatedCluster, ids: readonly string[], voters: string[], value: string) {
  const leaderId = cluster.leader()?.id ?? "no leader";
  for (const id of ids)
    expect(cluster.server(id).state()).toMatchObject({ leaderId, voters, copy: { value } });
}

function settledThree(seed: number, spares: Record<string, string[]> = {}): OperatedCluster {
  const cluster = createOperatedCluster(seed, { v1: three, v2: three, v3: three, ...spares });
  cluster.start(...three);
  cluster.run(8_000);
  cluster.decide("kept");
  return cluster;
}

describe.each(operations)("%s", (_name, operate, servers) => {
  test.each(seeds)("with one leader, at most 0.5 s without any, and the value kept (seed %i)", (seed) => {
    const cluster = operate(seed);
    const voters = [...(cluster.leader()?.state()?.voters ?? [])];
    expect(voters).toHaveLength(servers);
    expectOneCluster(cluster, voters, voters, "kept");
    expect(cluster.seen.mostLeaseHolders).toBe(1);
    expect(cluster.seen.longestLeaderlessMs).toBeLessThanOrEqual(500);
  });
});

describe.each(seeds)("seed %i", (seed) => {
  test("a data folder of the time when its server was alone brings back neither list nor value", () => {
    const cluster = createOperatedCluster(seed, { v1: ["v1"], v2: ["v1", "v2"], v3: three });
    cluster.start(...three);
    cluster.run(2_000);
    cluster.decide("old");
    const backup = cluster.server("v1").disk();
    for (const id of ["v2", "v3"]) cluster.add(id);
    cluster.run(1_000);
    cluster.decide("new");
    cluster.stop("v1");
    if (backup !== null) cluster.server("v1").setDisk(backup);
    cluster.start("v1");
    cluster.watch(8_000);
    expectOneCluster(cluster, three, three, "new");
    expect(cluster.seen.mostLeaseHolders).toBe(1);
  });

  test("a founder that lost its disk joins again, although its start command names only itself", () => {
    const cluster = growOneToThree(seed);
    cluster.stop("v1", "wiped");
    cluster.start("v1");
    cluster.watch(8_000);
    expectOneCluster(cluster, three, three, "kept");
    expect(cluster.seen.mostLeaseHolders).toBe(1);
  });

  test("if that founder reaches nobody, it begins a cluster, and gives it up once it reaches the others", () => {
    const cluster = growOneToThree(seed);
    cluster.stop("v1", "wiped");
    cluster.server("v1").start();
    for (const id of ["v2", "v3"]) cluster.network.cut(id, "v1");
    cluster.watch(5_000);
    expect(cluster.seen.mostLeaseHolders).toBe(2);
    cluster.network.heal();
    cluster.run(8_000);
    expectOneCluster(cluster, three, three, "kept");
  });

  test("a lost disk is not outlasted while its former partner in a list of two still has that list", () => {
    const cluster = createOperatedCluster(seed, {
      v1: ["v1", "v2"],
      v2: ["v1", "v2"],
      v3: three,
      v4: three.slice(1),
    });
    cluster.start("v1", "v2", "v3", "v4");
    cluster.run(8_000);
    const first = cluster.leader()?.id ?? "";
    const partner = first === "v1" ? "v2" : "v1";
    cluster.network.cut(first, partner);
    for (const id of ["v3", "v4"]) cluster.network.cut(id, partner);
    for (const id of ["v3", "v4"]) cluster.add(id);
    cluster.remove(partner);
    cluster.run(1_000);
    cluster.stop(first, "wiped");
    cluster.network.heal();
    for (const id of ["v3", "v4"]) for (const other of ["v1", "v2"]) cluster.network.cut(id, other);
    cluster.start(first);
    cluster.watch(10_000);
    expect(cluster.seen.mostLeaseHolders).toBe(2);
  });

  test("after a reset the old servers return as followers outside the list, and can be added", () => {
    const cluster = settledThree(seed);
    for (const id of three) cluster.stop(id);
    const { list, copy, term = 0 } = cluster.server("v1").disk() ?? {};
    const [own] = serversOf(["v1"]);
    if (list === undefined || own === undefined) throw new Error("v1 has no list");
    const reset = resetList(list, own, term + 1, true);
    cluster.server("v1").setDisk({ term: term + 1, votedFor: "v1", copy, list: reset });
    cluster.start("v1");
    cluster.run(1_000);
    expectOneCluster(cluster, ["v1"], ["v1"], "kept");
    cluster.decide("new");
    cluster.start("v2", "v3");
    cluster.watch(5_000);
    expectOneCluster(cluster, three, ["v1"], "new");
    for (const id of ["v2", "v3"]) cluster.add(id);
    cluster.watch(1_000);
    expectOneCluster(cluster, three, three, "new");
    expect(cluster.seen).toEqual({ mostLeaseHolders: 1, longestLeaderlessMs: 0 });
  });

  test("two lone servers stay apart until one is invited, which then gives up its own value", () => {
    const cluster = createOperatedCluster(seed, { v1: ["v1"], v2: ["v2"] });
    for (const id of ["v1", "v2"]) {
      cluster.server(id).start();
      cluster.run(1_000);
      cluster.server(id).give({ type: "write", value: `of ${id}` });
    }
    cluster.run(1_000);
    cluster.stop("v2");
    cluster.start("v2");
    cluster.run(5_000);
    expect(cluster.voters.map((voter) => voter.holdsLease())).toEqual([true, true]);
    cluster.add("v2");
    cluster.run(1_000);
    expectOneCluster(cluster, ["v1", "v2"], ["v1", "v2"], "of v1");
  });

  test("a first leader that crashed before anyone had its list takes the changed list when it returns", () => {
    const cluster = createOperatedCluster(seed, { v1: three, v2: three, v3: three });
    for (const voter of cluster.voters) voter.setDisk({ term: 1, votedFor: null });
    cluster.start(...three);
    const leading = () => cluster.voters.find((voter) => voter.state()?.role === "leader");
    while (leading() === undefined) cluster.run(0.5);
    const first = leading()?.id ?? "";
    cluster.server(first).crash("new");
    cluster.run(6_000);
    cluster.decide("kept");
    const last = cluster.leader()?.id ?? "";
    expect(cluster.server(first).disk()?.list?.origin).toContain(first);
    for (const id of [first, ...three]) if (id !== last) cluster.remove(id);
    cluster.start(first);
    cluster.watch(3_000);
    expectOneCluster(cluster, three, [last], "kept");
  });
});
