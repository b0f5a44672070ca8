import { startList } from "@ringrift/consensus/internal";
import { describe, expect, it } from "vitest";
import { emptyEtcd, MigrationModel } from "../../test/migration-model.ts";
import { type EtcdFacts, planEtcd } from "./etcd-plan.ts";

function factsOf(model: MigrationModel): EtcdFacts {
  const [first] = model.servers;
  if (first === undefined) throw new Error("no server");
  return model.facts(first);
}

function restarted(count: number, of: number): EtcdFacts {
  const model = new MigrationModel(of);
  for (const server of model.servers.slice(0, count)) model.restart(server, "etcd");
  return factsOf(model);
}

function migrated(count = 3): MigrationModel {
  const model = new MigrationModel(count);
  model.migrate("etcd");
  return model;
}

function reason(facts: EtcdFacts): string {
  const plan = planEtcd(facts);
  return plan.type === "wait" ? `${plan.problem?.summary}. ${plan.problem?.action}` : plan.type;
}

describe("a server that migrates to etcd", () => {
  it("names the servers that are missing for a majority", () => {
    expect(reason(restarted(2, 5))).toContain("requires 3 of 5 servers. Restart s3, s4, s5 ");
    expect(reason(restarted(3, 5))).toBe("commit");
  });

  it.each([{ state: null }, { store: "2" }, { store: null }])("does not count a server with %o", (change) => {
    const facts = restarted(3, 3);
    expect(reason({ ...facts, peers: facts.peers.map((peer) => ({ ...peer, ...change })) })).toContain(
      "requires 2 of 3",
    );
  });

  it("leaves another cluster's keys alone, even if it had the same servers", () => {
    const facts = restarted(3, 3);
    const list = { ...startList(facts.configured), origin: "s2 1", version: 5_000_000 };
    for (const other of [{ value: "theirs" }, { value: "theirs", list }, { leader: "x" }])
      expect(reason({ ...facts, content: { ...emptyEtcd, ...other } })).toContain(
        "del --prefix /ringrift/test/",
      );
  });
});

describe("a server with a copy of etcd", () => {
  it("restores it over an older snapshot, an empty etcd and a deleted key", () => {
    const model = migrated();
    const snapshot = model.etcd;
    model.change();
    expect(reason(factsOf(model))).toBe("start");
    for (const content of [snapshot, emptyEtcd, { ...model.etcd, value: "", revision: 0 }])
      expect(planEtcd({ ...factsOf(model), content })).toMatchObject({
        type: "restore",
        change: { value: "1" },
      });
  });

  it("gives a missing server 15 s to bring a newer copy", () => {
    const facts = { ...factsOf(migrated()), content: emptyEtcd, peers: [] };
    expect(planEtcd({ ...facts, waitedMs: 14_000 }).type).toBe("wait");
    expect(planEtcd({ ...facts, waitedMs: 15_000 }).type).toBe("restore");
  });

  it("does not restore it into a second etcd while servers use the first", () => {
    expect(reason({ ...factsOf(migrated()), content: { ...emptyEtcd, id: "2" } })).toContain(
      "different etcd clusters",
    );
  });
});

describe("a new server", () => {
  const address = { voter: "new", url: "ws://10.0.0.9/mesh" };
  const joining = (model: MigrationModel): EtcdFacts => ({
    ...factsOf(model),
    self: "new",
    state: null,
    address,
  });

  it("registers, replacing the entry with its address", () => {
    expect(planEtcd({ ...joining(migrated()), aliases: ["s2"] })).toMatchObject({
      type: "register",
      change: { list: { servers: [{ voter: "s1" }, { voter: "s3" }, address] } },
    });
  });

  it("says why it cannot register", () => {
    const facts = joining(migrated());
    expect(reason({ ...facts, rejecting: ["s2"] })).toContain("rejected by s2");
    expect(reason({ ...facts, address: { ...address, url: "ws://127.0.0.1/mesh" } })).toContain(
      "cannot reach",
    );
    expect(reason(joining(migrated(7)))).toContain("maximum of 7");
  });

  it("does not lead through etcd before its cluster has arrived, or after it has left", () => {
    expect(reason({ ...joining(new MigrationModel(1)), hasSeenCluster: true })).toContain("has not migrated");
    const model = migrated();
    model.migrate("builtin");
    expect(reason(joining(model))).toContain("has not migrated");
  });
});
