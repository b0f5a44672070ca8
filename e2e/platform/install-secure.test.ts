import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { curl, secureCluster } from "../harness/hosts/secure-cluster.ts";
import { commandsOf, lineIn, release, releaseName } from "../harness/releases/release.ts";

const names = ["server-1", "gpu-1", "gpu-2"];
const hosts = new DebianHosts(names);
const { run, failure, eventually, expectConnected } = secureCluster(hosts);
const jobName = "confidential-model";
const snapshot = "sha256sum /etc/ringrift/*; systemctl show --property=MainPID 'ringrift-*'";
const openLine = /traffic is not encrypted, and reading requires no token.*ringrift up --secure/;
const server = "https://10.0.0.1:8790";

/** Joins a node that runs a job, signs in and adds a receiver. Returns what a capture of the server's interface reveals. */
async function exposedSecrets(node: string, line: string, url: string): Promise<readonly string[]> {
  const file = hosts.host("server-1").path("capture");
  const options = ["-i", "eth0", "-Z", "root", "-U", "-B", "131072", "-w", file];
  const tcpdump = hosts.network.start(1, "tcpdump", options, {});
  await expect.poll(tcpdump.output, { timeout: 30_000 }).toContain("listening on");
  const apiToken = await run("server-1", "cat /etc/ringrift/api.token");
  const receiver = `webhook-secret-of-${node}`;
  await run(
    node,
    `systemd-run --unit=job --setenv=SLURM_JOB_ID=${node.at(-1)} --setenv=SLURM_JOB_NAME=${jobName}-${node} sleep infinity
    sed -i "s/<pid>[0-9]*/<pid>$(systemctl show --value --property=MainPID job)/" /opt/gpus.xml
    ${line}
    echo ${apiToken} > token
    ${curl} -f -c cookies -d '{"token":"${apiToken}"}' ${url}/v1/session
    ringrift notify add webhook http://127.0.0.1:9/${receiver} --name ${node} --token-file token`,
  );
  await eventually(node, `${curl} -f -b cookies ${url}/v1/jobs`).toContain(`${jobName}-${node}`);
  const secrets = {
    apiToken,
    jobName,
    receiver,
    session: await run(node, "tail -1 cookies | cut -f7"),
    joinToken: line.slice(-22),
    nodeKey: await run(node, "cut -d: -f2 /etc/ringrift/mesh.keys"),
  };
  // The marker proves that the capture is complete.
  await run(node, "ringrift jobs; echo end-of-capture > /dev/udp/10.0.0.1/9");
  await eventually("server-1", "grep -c end-of-capture capture").not.toBe("0");
  await tcpdump.kill("SIGINT");
  expect(tcpdump.output()).toMatch(/^0 packets dropped by kernel/m);
  const capture = readFileSync(file);
  return Object.entries(secrets).flatMap(([name, value]) => (capture.includes(value) ? name : []));
}

/** Requests every documented GET route from gpu-2 without a token. Returns the paths that respond. */
async function openRoutes(url: string, openApi: string): Promise<readonly string[]> {
  const paths = Object.entries<object>(JSON.parse(openApi).paths)
    .filter(([, methods]) => "get" in methods)
    .map(([path]) => path.replace("{id}", "gpu-1").replace(/\{.*?\}/g, "install.sh"));
  expect(paths).toEqual(expect.arrayContaining(["/status", "/metrics"]));
  const open: string[] = [];
  for (const path of paths) {
    const response = await run("gpu-2", `${curl} --max-time 20 -w '%{http_code}' '${url}${path}'`);
    // The manual has example hostnames, and an error may repeat the path.
    const data = /^\/(?:manual|docs|openapi|runbooks)/.test(path)
      ? jobName
      : /confidential|gpu-[12]|server-1|H100/;
    expect.soft(response.replaceAll(path, ""), path).not.toMatch(data);
    if (!/40[134]$/.test(response)) open.push(path);
  }
  return open;
}

describe("ringrift up --secure", { timeout: 300_000 }, () => {
  let line = "";

  it("reports what is open by default, which a capture confirms", async () => {
    hosts.host("server-1").copyIn(release, releaseName);
    const printed = await run("server-1", `sh ${releaseName}/install.sh`);
    expect(printed).toMatch(openLine);
    expect(await exposedSecrets("gpu-1", lineIn(printed), "http://10.0.0.1:8790")).toEqual([
      "apiToken",
      "jobName",
      "receiver",
      "session",
    ]);
    expect(await run("gpu-1", "ringrift up")).toMatch(openLine);
    expect(await run("gpu-1", "ringrift doctor || true")).toMatch(openLine);
  });

  it("lists the nodes, and changes nothing without confirmation", async () => {
    const before = await hosts.run(["server-1", "gpu-1"], snapshot);
    const warning = /nodes \(1\).*: gpu-1\s[\s\S]*training gate[\s\S]*Prometheus/;
    expect(await run("server-1", "ringrift up --secure --dry-run")).toMatch(warning);
    expect(await failure("server-1", "ringrift up --secure")).toContain("add --yes");
    expect(await failure("server-1", "echo no | script -qec 'ringrift up --secure' /dev/null")).toMatch(
      warning,
    );
    expect(await failure("gpu-1", "ringrift up --secure")).toContain("on a server");
    expect(await hosts.run(["server-1", "gpu-1"], snapshot)).toEqual(before);
  });

  it("converts the cluster", async () => {
    expect(
      await run("server-1", "echo yes | script -qec 'ringrift up --secure --quiet' /dev/null"),
    ).toContain("clear text");
    const printed = await run("server-1", "ringrift up");
    expect(printed).toMatch(/dashboard +https:[\s\S]*tls-ca.pem[\s\S]*token create prometheus --role viewer/);
    line = lineIn(printed);
    expect(line).toContain(await run("server-1", "sha256sum /etc/ringrift/tls-ca.pem | cut -c-64"));
    await run("gpu-1", "curl -fsS http://127.0.0.1:8791/v1/pipeline/gate");
    const join = `ringrift up ${line.slice(line.indexOf("--join"))}`;
    const before = await run("gpu-1", snapshot);
    for (const unpinned of [/--ca-hash \S+/g, /https:..|--ca-hash \S+/g])
      expect(await failure("gpu-1", join.replace(unpinned, ""))).toContain("requires --ca-hash");
    expect(await failure("gpu-1", join.replace("https", "http"))).toContain("expected https://");
    expect(await run("gpu-1", snapshot)).toBe(before);
    expect(await run("gpu-1", `${join} --set agentHost=0.0.0.0`)).not.toContain("--secure");
    await expectConnected(3);
  });

  it("installs nothing with a wrong pin", async () => {
    const wrong = line.replace(/sha256:\w+/, `sha256:${"0".repeat(64)}`);
    expect(await failure("gpu-2", wrong)).toContain("does not match --ca-hash");
    expect(await hosts.leftovers(["gpu-2"])).toBe("");
  });

  it("exposes no token, secret or job name while a new node joins", async () => {
    expect(await exposedSecrets("gpu-2", line, server)).toEqual([]);
    expect(await run("gpu-2", "ls /etc/ringrift")).toBe("mesh.keys\nringrift.yaml\ntls-ca.pem");
  });

  it("serves no cluster data over the network without a token", async () => {
    const serverApi = await run("gpu-2", `${curl} -f -b cookies ${server}/openapi.json`);
    const open = [
      ...(await openRoutes(server, serverApi)),
      ...(await openRoutes("http://10.0.0.2:8791", serverApi)),
    ];
    expect(open.filter((path) => /^\/(?:v1\/(?!session)|status|metrics)/.test(path))).toEqual([]);
    await failure("gpu-2", "curl -fsS http://10.0.0.1:8790/status");
  });

  it("keeps probes, the loopback gate and trainer reports open", async () => {
    for (const url of [server, "http://10.0.0.2:8791"])
      for (const probe of ["livez", "ready"]) await run("gpu-2", `${curl} -f ${url}/${probe}`);
    const pipeline = "sudo -u nobody curl -sS -w '%{http_code}' http://127.0.0.1:8791/v1/pipeline";
    for (const name of ["server-1", "gpu-2"]) {
      expect(await run(name, `${pipeline}/gate`)).toMatch(/(?:200|409)$/);
      expect(await run(name, `${pipeline}/training -d '{"step": 1}'`)).toMatch(/20\d$/);
    }
  });

  it("supports status and doctor on a node, and a token for Prometheus", async () => {
    expect(JSON.parse(await run("gpu-2", "ringrift status --json")).node.role).toBe("server");
    for (const command of ["audit", "retire gpu-1"])
      expect(await failure("gpu-2", `ringrift ${command}`)).toContain("a node key can only read");
    expect(await run("gpu-2", "useradd -m ada; sudo -u ada ringrift status --json || true")).toContain(
      '"gpu-2"',
    );
    expect(await run("gpu-2", "ringrift doctor || true")).toMatch(
      /handshake with.*succeeded[\s\S]*security\W+ok[\s\S]*is the local agent/,
    );
    const token = await run("server-1", `{ ${commandsOf("tls", "Clients")[0]} } 2>/dev/null`);
    expect(await run("gpu-2", `${curl} -f -H 'Authorization: Bearer ${token}' ${server}/metrics`)).toContain(
      "gpu-1",
    );
  });

  it("stays on without changes when rerun, and upgrades a node over TLS", async () => {
    const unchanged = { changes: [], notes: [], security: { tls: true, tokenToRead: true } };
    for (const [name, command] of [
      ["server-1", `sh ${releaseName}/install.sh`],
      ["server-1", "ringrift up --secure"],
      ["gpu-2", line],
      ["gpu-2", "ringrift up --secure"],
    ] as const)
      expect(JSON.parse(await run(name, `${command} --json`))).toMatchObject(unchanged);
    const upgrade = "echo old > /usr/local/libexec/ringrift/dist/build-id; ringrift up --quiet";
    expect(await run("gpu-2", upgrade)).toMatch(/download RingRift[\s\S]*restart ringrift-agent/);
    await expectConnected(4);
  });

  it("locks out a revoked node until it joins with a new token", async () => {
    await run("gpu-2", "cp /etc/ringrift/mesh.keys stolen.keys");
    await run("server-1", "ringrift revoke gpu-2");
    await expectConnected(3);
    expect(await failure("gpu-2", "ringrift status")).toContain("revoked");
    expect(await failure("gpu-2", line)).toContain("no longer valid");
    await run("gpu-2", lineIn(await run("server-1", "ringrift up")));
    await expectConnected(4);
    await run("gpu-2", "ringrift status");
    await failure("gpu-2", "RINGRIFT_MESH_KEY_FILE=stolen.keys ringrift status");
    expect(await run("server-1", "ringrift audit")).toMatch(
      /Revoke node gpu-2[\s\S]*10.0.0.3 +Join node gpu-2/,
    );
  });

  it("leaves nothing behind", async () => {
    await hosts.run(names, "ringrift down --data");
    expect(await hosts.leftovers(names)).toBe("");
  });

  it("installs from the Debian package with an IPv6 address", async () => {
    for (const host of [1, 2])
      await hosts.network.start(host, "ip", ["addr", "add", `fd77::${host}/64`, "dev", "eth0", "nodad"], {})
        .exited;
    await run("server-1", `dpkg --install ${releaseName}/ringrift_*_$(dpkg --print-architecture).deb`);
    const join = lineIn(await run("server-1", "ringrift up --secure --address fd77::1"));
    expect(join).toContain("https://[fd77::1]:8790");
    await run("gpu-1", join);
    await eventually("gpu-1", "ringrift members").toMatch(/gpu-1 .*alive/);
    await failure("gpu-1", `${curl} -f 'https://[fd77::1]:8790/status'`);
    await eventually("server-1", "ringrift members").toMatch(/gpu-1 .*alive/);
  });
});
