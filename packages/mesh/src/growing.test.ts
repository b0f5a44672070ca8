import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, it } from "vitest";
import { eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
import type { MeshOptions } from "./mesh.ts";

const words = (value: string): string[] => value.split(" ").filter((word) => word !== "");
/** The value is a list of words, and a proposal adds one. */
const ofWords: Partial<MeshOptions> = {
  applyProposal: (value, word) => [...new Set([...words(value), word])].sort().join(" "),
  missingProposals: (own, agreed) => words(own).filter((word) => !words(agreed).includes(word)),
};

async function withLoneServer(
  onFinished: (close: () => Promise<void>) => void,
): Promise<{ cluster: LocalCluster; lone: LocalNode }> {
  const cluster = new LocalCluster();
  onFinished(() => cluster.close());
  await cluster.reserve(3);
  const lone = await cluster.server(1, { ...ofWords, servers: cluster.servers.slice(0, 1) });
  for (const word of ["receiver", "silence"]) await lone.mesh.propose(word);
  return { cluster, lone };
}

function agreeOn(value: string, nodes: readonly LocalNode[]): Promise<void> {
  const views = (): readonly unknown[] => nodes.map(({ mesh }) => mesh.status().agreed);
  const holds = ({ mesh }: LocalNode): boolean => {
    const { agreed } = mesh.status();
    return agreed?.confirmed === true && agreed.value === value;
  };
  return eventually(`all agree on ${value}`, () => nodes.every(holds), views);
}

describe.concurrent("one server that grows into three", () => {
  it("goes on leading alone while it refuses the new ones, which name it", async ({
    expect,
    onTestFinished,
  }) => {
    const { cluster, lone } = await withLoneServer(onTestFinished);
    const others = [await cluster.server(2, ofWords), await cluster.server(3, ofWords)];
    // Twice the longest election.
    await sleep(4000);
    for (const { mesh, events, logged } of others) {
      expect(events.filter(({ type }) => type === "leader")).toEqual([]);
      expect(mesh.status().refusingServers).toEqual([{ voter: "v1", name: "server-1" }]);
      expect(logged.filter((line) => line.includes("Start server-1 again with the new list"))).toHaveLength(
        1,
      );
    }
    await lone.mesh.stop();
    const again = await cluster.server(1, ofWords);
    await agreeOn("receiver silence", [again, ...others]);
    expect(others.map(({ mesh }) => mesh.status().refusingServers)).toEqual([[], []]);
    expect(again.mesh.status().isLeader).toBe(true);
  });

  it("adds its value to that of new ones that began while it was stopped, once", async ({
    onTestFinished,
  }) => {
    const { cluster, lone } = await withLoneServer(onTestFinished);
    await lone.mesh.stop();
    const others = [await cluster.server(2, ofWords), await cluster.server(3, ofWords)];
    await agreeOn("", others);
    await eventually("a proposal is taken", () =>
      others.some(({ mesh }) => mesh.status().leaseAgeMs !== null),
    );
    await sleep(1000);
    await others[0]?.mesh.propose("meanwhile");
    const again = await cluster.server(1, ofWords);
    await agreeOn("meanwhile receiver silence", [again, ...others]);
    await eventually("its file is gone", () => !existsSync(join(again.options.dataDir, "brought.json")));
  });

  it("keeps its value under a new address", async ({ onTestFinished }) => {
    const { cluster, lone } = await withLoneServer(onTestFinished);
    await lone.mesh.stop();
    const { dataDir } = lone.options;
    const moved = await cluster.server(2, { ...ofWords, dataDir, servers: cluster.servers.slice(1, 2) });
    await agreeOn("receiver silence", [moved]);
  });
});
