import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ServersAnswer } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { secureEtcd, withEndpoint } from "../harness/hosts/secure-etcd.ts";
import { Images, image, useImage } from "../harness/pods/images.ts";
import { PodCluster } from "../harness/pods/pod-cluster.ts";
import { commandsOf } from "../harness/releases/release.ts";
import { releasedPackage } from "../harness/releases/released.ts";

const manual = (heading: string, block = 0): string =>
  commandsOf("kubernetes*", heading)[block]?.trim() ?? "false";
const url = "https://10.85.1.1:12379";
const [install = "", alias = ""] = manual("Install", 1).split("\n");
const [createSecrets = "", toEtcd = ""] = withEndpoint(manual("etcd"), url).split(/^(?=helm)/m);
const fromEtcd = manual("etcd", 1);
const upgrade = manual("Upgrade");
const kubectl = "kubectl --namespace ringrift";
const timeout = 900_000;

const folder = mkdtempSync(join(tmpdir(), "ringrift-pods-etcd-"));
let cluster: PodCluster;

const run = (commands: string): Promise<string> => cluster.run(`${alias}\n${commands}`);
const soon = (commands: string) => expect.poll(() => run(commands), { interval: 1000 });

beforeAll(async () => {
  execFileSync("mount", ["-t", "tmpfs", "none", folder]);
  const images = new Images(join(folder, "images"));
  await images.build();
  cluster = new PodCluster(join(folder, "cluster"), await images.save(image));
  await cluster.ready();
  await run(`cd ${folder}; tar -xzf ${releasedPackage}; ${secureEtcd(url)}`);
}, timeout);

afterAll(async () => {
  await cluster?.stop();
  execFileSync("umount", ["--recursive", "--lazy", folder]);
  rmSync(folder, { recursive: true });
});

async function expectCluster(elector: string, count: number): Promise<void> {
  await run(`${kubectl} rollout status statefulset/ringrift-server`);
  const states = async (): Promise<readonly string[]> => {
    const { servers } = JSON.parse(await run("ringrift servers --json")) as ServersAnswer;
    return servers.map(({ state, problem }) => problem?.summary ?? state).sort();
  };
  await expect.poll(states, { interval: 1000 }).toEqual(["leader", ...Array(count - 1).fill("voting")]);
  await soon("ringrift status --json").toMatch(new RegExp(`"elector": ?"${elector}"`));
  await soon("ringrift silences").toContain("new fans");
  await soon("ringrift nodes | grep -c 'agent .*alive'").toBe("2");
}

describe("the chart with etcd", { timeout }, () => {
  it("keeps the built-in election with --reuse-values from the released chart", async () => {
    await run(`${install.replace("deploy/", `${folder}/package/deploy/`)} ${useImage}`);
    await soon("ringrift silence gpu-1 --for 2h --reason 'new fans'").toContain("Silenced");
    expect(await run(upgrade.replace("reset-then-", ""))).not.toContain("etcd");
    await expectCluster("mesh", 3);
  });

  it("rejects a migration without its Secrets, without volumes, or with another count", async () => {
    await expect(run(toEtcd)).rejects.toThrow("has no Secret etcd-auth");
    await run(`cd ${folder}\n${createSecrets}`);
    await expect(run(`${toEtcd} --set etcd.caSecret=etcd-auth`)).rejects.toThrow("with the key ca.crt");
    await expect(run(`${toEtcd} --set servers.storage=`)).rejects.toThrow("requires persistent volumes");
    await expect(run(`${toEtcd} --set servers.count=2`)).rejects.toThrow("Cannot change servers.count");
  });

  it("recovers from a migration to an unreachable etcd", async () => {
    await run(toEtcd.replace("reset-then-", "").replace("12379", "12479"));
    await soon(`${kubectl} logs ringrift-server-0`).toContain("12479");
    await run(fromEtcd);
    await expectCluster("mesh", 3);
  });

  it("migrates to etcd without restarting agents", async () => {
    const agents = `${kubectl} get pods --selector app.kubernetes.io/component=agent --output name`;
    const before = await run(agents);
    expect(await run(toEtcd)).toContain("migrate to etcd");
    await expectCluster("etcd", 3);
    expect(await run(agents)).toBe(before);
    await run("ringrift silence gpu-2 --for 2h --reason 'new disks'");
  });

  it("scales to 1 and to 2 servers, of which one may be evicted", async () => {
    for (const count of [1, 2]) {
      await run(`${upgrade} --set servers.count=${count}`);
      await expectCluster("etcd", count);
    }
    await soon(`${kubectl} get pdb ringrift-server --output 'jsonpath={.status.disruptionsAllowed}'`).toBe(
      "1",
    );
  });

  it("migrates back, after which the server list follows the count", async () => {
    expect(await run(fromEtcd)).toMatch(/migrate to the built-in election.*2 servers tolerate no failure/s);
    await expectCluster("mesh", 2);
    await run(manual("Scaling up"));
    await expectCluster("mesh", 3);
    await soon("ringrift silences").toContain("new disks");
  });

  it("installs a new release that adopts the state in etcd", async () => {
    await run(`helm uninstall ringrift --namespace ringrift --wait
      while ${kubectl} get pods,pvc --output name | grep -q .; do sleep 1; done`);
    await run(`${toEtcd.replace(upgrade, install)} --set servers.count=2`);
    await expectCluster("etcd", 2);
  });
});
