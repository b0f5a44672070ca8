import { execFileSync } from "node:child_process";
import type { ServersAnswer } from "@ringrift/protocol/internal";
import { beforeAll, describe, expect, it } from "vitest";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { secureCluster } from "../harness/hosts/secure-cluster.ts";
import { secureEtcd, withEndpoint } from "../harness/hosts/secure-etcd.ts";
import { commandsOf, lineIn, release, releaseName } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["server-1", "server-2", "server-3", "gpu-1", "etcd"]);
const url = "https://10.0.0.5:2379";
const up = withEndpoint(commandsOf("etcd", "Installer options")[0] ?? "false", url);
const install = up.replace("ringrift up", `sh ${releaseName}/install.sh`);
const newServer = commandsOf("high-availability", "Server list").find((block) =>
  block.includes("new_server()"),
);

const run = (name: string, commands: string): Promise<string> => hosts.host(name).run(commands);
const failure = (name: string, command: string): Promise<string> => run(name, `! ${command}`);

async function expectCluster(elector: string, servers: number): Promise<void> {
  await hosts.wholeCluster(2 * servers + 1);
  expect(await run("server-1", "ringrift status --json")).toMatch(new RegExp(`"elector": ?"${elector}"`));
  await expect.poll(() => run("gpu-1", "ringrift silences")).toContain("new fans");
}

describe("ringrift up with etcd under systemd", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    const etcd = hosts.host("etcd");
    for (const name of ["etcd", "etcdctl"])
      etcd.copyIn(execFileSync("which", [name], { encoding: "utf8" }).trim(), `/usr/bin/${name}`);
    await etcd.run(secureEtcd(url));
    for (const name of ["server-1", "server-2", "server-3"]) {
      for (const file of ["ca.pem", "client.pem", "client-key.pem", "password"])
        hosts.host(name).copyIn(etcd.path(file), file);
    }
    for (const name of ["server-1", "server-2"]) hosts.host(name).copyIn(release, releaseName);
  });

  it.each<[string, string | RegExp, string]>([
    ["No etcd endpoint responded", "2379", "2479"],
    ["Set --etcd-ca-file", "--etcd-ca-file ca.pem", ""],
    ["Set --etcd-cert-file", /--etcd-cert-file.*key.pem/, ""],
    ["Add --etcd-username", /--etcd-username.*/, ""],
    ["rejected the credentials", "file password", "file /etc/hostname"],
    ["denied user reader", "username ringrift", "username reader"],
    ["cannot be used with", "--etcd ", "--no-etcd --etcd "],
  ])("installs nothing and reports: %s", async (message, from, to) => {
    expect(await failure("server-1", install.replace(from, to))).toContain(message);
    expect(await hosts.leftovers(["server-1"])).toBe("");
  });

  it("installs a server, and gives a joining node no etcd settings", async () => {
    await run("gpu-1", lineIn(await run("server-1", install)));
    await run("server-1", "ringrift silence gpu-1 --for 2h --reason 'new fans'");
    await expectCluster("etcd", 1);
    expect(await run("gpu-1", "ls /etc/ringrift; cat /etc/ringrift/ringrift.yaml")).not.toContain("etcd");
    expect(await run("server-1", "stat --format '%U %a' /etc/ringrift/etcd* | uniq")).toBe("ringrift 600");
    expect(await run("server-1", "sudo -u nobody ringrift silences")).toContain("new fans");
  });

  it("changes nothing when rerun with or without the options", async () => {
    expect(await run("server-1", `ringrift up --quiet; ${up} --quiet`)).toBe("");
  });

  it("migrates a single server back and forth", async () => {
    await run("server-1", "ringrift up --no-etcd --quiet");
    await expectCluster("standalone", 1);
    await run("server-1", `${up} --quiet`);
    await expectCluster("etcd", 1);
  });

  it("refuses to start a second cluster under the same prefix", async () => {
    expect(await failure("server-2", install)).toContain("A running cluster already uses");
    expect(await hosts.leftovers(["server-2"])).toBe("");
  });

  it("fails for a single server whose state differs from that in etcd, and loses neither", async () => {
    await run(
      "server-2",
      `sh ${releaseName}/install.sh; ringrift silence server-2 --for 2h --reason unrelated`,
    );
    expect(await failure("server-2", up)).toContain("already holds different state");
    expect(await run("server-2", "ringrift up --no-etcd --quiet; ringrift silences")).toContain("unrelated");
    await run("server-2", "ringrift down --data");
    await expectCluster("etcd", 1);
  });

  it("registers additional servers under their addresses", async () => {
    const printed = await run("server-1", `${newServer}\nnew_server 10.0.0.2; new_server server-3`);
    expect(printed).not.toMatch(/servers add|waiting|not ready/);
    await expectCluster("etcd", 3);
    const { servers } = JSON.parse(await run("gpu-1", "ringrift servers --json")) as ServersAnswer;
    expect(servers.map((server) => server.url)).toEqual(
      ["10.0.0.1", "10.0.0.2", "server-3"].map((host) => `ws://${host}:8790/mesh`),
    );
  });

  it("migrates three servers to the built-in election", async () => {
    for (const name of ["server-1", "server-2"])
      expect(await run(name, "ringrift up --no-etcd")).toMatch(/waiting to migrate.*Restart .*server-3/);
    expect(await run("server-3", "ringrift up --no-etcd --quiet")).not.toMatch(/waiting|not ready/);
    await expectCluster("mesh", 3);
  });

  it("cancels a migration to etcd, then completes one", async () => {
    await run("server-2", `${up} --quiet`);
    expect(await run("server-2", "ringrift up --no-etcd --quiet")).not.toMatch(/waiting|not ready/);
    await run("server-2", "ringrift silence server-2 --for 2h --reason 'new disks'");
    expect(await run("server-1", up)).toContain("requires 2 of 3 servers");
    for (const name of ["server-2", "server-3"])
      expect(await run(name, `${up} --quiet`)).not.toMatch(/waiting|not ready/);
    await expectCluster("etcd", 3);
    expect(await run("gpu-1", "ringrift silences")).toContain("new disks");
  });

  it("turns secure mode on and off, and updates the registered addresses", async () => {
    const printed = await run("server-1", commandsOf("tls", "Several servers")[0] ?? "false");
    await run("gpu-1", lineIn(printed));
    for (const name of ["server-1", "server-3"]) await secureCluster(hosts).expectConnected(7, name);
    const { servers } = JSON.parse(await run("gpu-1", "ringrift servers --json")) as ServersAnswer;
    expect(servers.map((server) => server.url)).toEqual(
      ["10.0.0.1", "10.0.0.2", "server-3"].map((host) => `wss://${host}:8790/mesh`),
    );
    for (const name of ["server-1", "server-2", "server-3", "gpu-1"])
      await run(name, "ringrift up --no-secure --yes");
    await expectCluster("etcd", 3);
  });

  it("applies other settings and migrates back while etcd is down", async () => {
    await run("etcd", "kill -KILL $(cat etcd.pid)");
    await run("server-1", "while curl -fso /dev/null http://127.0.0.1:8790/ready; do sleep 1; done");
    expect(await run("server-1", "ringrift up --quiet --set labels=rack=r1")).toContain(
      "once it can use etcd",
    );
    await hosts.run(["server-1", "server-2", "server-3"], "ringrift up --no-etcd");
    await expectCluster("mesh", 3);
  });
});
