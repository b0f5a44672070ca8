import { rmSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { secureCluster } from "../harness/hosts/secure-cluster.ts";
import { commandsOf, lineIn, previousRelease, release, releaseName } from "../harness/releases/release.ts";

const servers = ["server-1", "server-2", "server-3"];
const hosts = new DebianHosts([...servers, "gpu-1"]);
const { run, failure, eventually, expectConnected } = secureCluster(hosts);
const [, newServer] = commandsOf("high-availability", "Server list");
const add = (address: string): Promise<string> =>
  run("server-1", `${newServer}new_server ${address}; ringrift servers add ${address}`);

describe("secure mode with several servers", { timeout: 300_000 }, () => {
  it("converts them with one CA", async () => {
    hosts.host("server-1").copyIn(release, releaseName);
    await run("gpu-1", lineIn(await run("server-1", `sh ${releaseName}/install.sh`)));
    await add("10.0.0.2");
    await run("server-1", "ringrift silence gpu-1 --for 2h --reason 'new fans'");
    expect(await failure("server-1", "ringrift up --secure --yes")).toContain("--create-ca");
    const [first = "", ...rest] =
      commandsOf("tls", "Several servers")[0]?.replace(" 10.0.0.3", "").split("\n") ?? [];
    expect(await run("server-1", first)).toMatch(/: gpu-1\n.*servers.*10.0.0.2:8790/);
    expect(await failure("server-2", first)).toContain("already uses another CA");
    await run("gpu-1", lineIn(await run("server-1", rest.join("\n"))));
    await expectConnected(5);
  });

  it("adds a server", async () => {
    await add("10.0.0.3");
    await expectConnected(7, "server-3");
  });

  it("is disabled, after which two hosts are rolled back", async () => {
    expect(await failure("gpu-1", "ringrift up --no-secure")).toContain("No server responds without TLS");
    for (const name of servers) await run(name, "ringrift up --no-secure --yes --quiet");
    await run("gpu-1", "ringrift up --no-secure");
    const previous = previousRelease();
    for (const name of ["server-1", "gpu-1"]) hosts.host(name).copyIn(previous, "previous");
    rmSync(previous, { recursive: true });
    await hosts.run(["server-1", "gpu-1"], "sh previous/install.sh --quiet");
    for (const name of servers) await expectConnected(7, name);
    expect(await run("gpu-1", "ringrift silences")).toContain("new fans");
    await hosts.run(["server-2", "server-3", "gpu-1"], "ringrift down --data");
  });
});

describe("certificates in secure mode", { timeout: 300_000 }, () => {
  it("rotates the CA", async () => {
    await run("gpu-1", lineIn(await run("server-2", commandsOf("security", "Secure mode")[0] ?? "false")));
    const [create, trustBoth, useNew = "", removeOld = ""] = commandsOf("tls", "CA rotation");
    await run("gpu-1", lineIn(await run("server-2", `${create}${trustBoth}`)));
    await run("server-2", useNew);
    await expectConnected(3, "server-2");
    await run("gpu-1", lineIn(await run("server-2", removeOld)));
    expect(await run("gpu-1", "cat /etc/ringrift/tls-ca.pem")).toBe(await run("server-2", "cat new-ca.pem"));
  });

  it("uses a supplied certificate and picks up its renewal", async () => {
    const issue = (name: string): string =>
      `openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=${name} -CA new-ca.pem -CAkey new-ca-key.pem \
        -addext subjectAltName=IP:10.0.0.2,DNS:server-2 -keyout /etc/ringrift/server-key.pem -out /etc/ringrift/server.pem`;
    const [up = ""] = commandsOf("tls", "Your own");
    await run("server-2", `${issue("first")}; cp new-ca.pem ca.pem; cp -p /etc/ringrift/server* /srv`);
    expect(await failure("server-2", up.replaceAll("/etc/ringrift", "/srv"))).toContain(
      "cannot read /srv/server-key.pem",
    );
    await run("server-2", `${up}${issue("renewed")}`);
    await eventually("gpu-1", "openssl s_client -connect 10.0.0.2:8790 </dev/null").toMatch(/CN ?= ?renewed/);
    await expectConnected(3, "server-2");
  });

  it("runs in the foreground without root", async () => {
    const start = (command: string): string =>
      `useradd --create-home ada; systemd-run --unit=front --uid=ada --property=StandardOutput=file:/root/screen sh -c '${command} --foreground'`;
    await run("server-3", `mv ${releaseName} /srv/release; ${start("sh /srv/release/install.sh --secure")}`);
    await eventually("server-3", "cat screen").toContain("Running.");
    const line = lineIn(await run("server-3", "cat screen")).replace("sudo ", "");
    await run("gpu-1", `ringrift down --data; ${start(line)}`);
    await eventually("server-3", "cat screen").toMatch(/--ca-hash[\s\S]*gpu-1 has joined/);
  });
});
