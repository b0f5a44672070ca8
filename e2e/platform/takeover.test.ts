import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { waitFor } from "../harness/cluster/program.ts";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { installNode, oldestNodeVersion } from "../harness/releases/installed-node.ts";
import { laterRelease, laterVersion, lineIn, release, version } from "../harness/releases/release.ts";
import { releasedPackage, releasedVersion } from "../harness/releases/released.ts";

/** The settings expect GPUs, which `cpu-1` lacks: its alert is open all the time. */
const names = ["server-1", "gpu-1", "gpu-2", "cpu-1"];
const agents = names.slice(1);
const hosts = new DebianHosts(names);
const on = (name: string, commands: string): Promise<string> => hosts.host(name).run(commands);
const folder = mkdtempSync(join(tmpdir(), "ringrift-takeover-"));
const later = laterRelease();
afterAll(() => {
  for (const each of [folder, later]) rmSync(each, { recursive: true });
});

/** A manual installation from the npm package. */
const byHand = `
  mkdir /etc/ringrift
  cat > /etc/ringrift/ringrift.yaml <<'END'
servers:
  - ws://10.0.0.1:8790/mesh
healthServerHost: 0.0.0.0
meshKeyFile: /etc/ringrift/mesh.keys
expectedGpus: 8
END
  (umask 077 && echo "k1:${Buffer.alloc(32, 7).toString("base64")}" > /etc/ringrift/mesh.keys)
  npm install --global --offline ./released.tgz
  useradd --system --home-dir /var/lib/ringrift --shell /usr/sbin/nologin ringrift
  chown ringrift: /etc/ringrift/mesh.keys
  install -d -m 755 /var/lib/ringrift
  cp "$(npm root --global)"/ringrift/deploy/systemd/*.service /etc/systemd/system/`;

/** Writes a line for each step. It waits where the gate says so, and goes on where nobody answers. */
const trainer = `
import itertools, time, urllib.error, urllib.request
import ringrift
for step in ringrift.watch(itertools.count()):
    try:
        urllib.request.urlopen("http://127.0.0.1:8791/v1/pipeline/gate", timeout=1)
    except urllib.error.HTTPError as refusal:
        print("paused", refusal.read(), flush=True)
    except OSError:
        pass
    print(step, flush=True)
    time.sleep(0.2)`;
const receiver = `
import http.server
class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["content-length"])).decode(), file=open("/root/messages", "a"))
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 9000), Receiver).serve_forever()`;

interface Alert {
  readonly id: string;
  readonly kind: string;
  readonly acknowledged: unknown;
}
const alerts = async (): Promise<readonly Alert[]> =>
  JSON.parse(await on("server-1", "curl -fsS http://127.0.0.1:8790/v1/alerts")).alerts;
const missingGpus = async (): Promise<Alert | null> =>
  (await alerts()).find(({ kind }) => kind === "gpus_missing") ?? null;
const work = "pgrep --exact --full 'sleep 4242|python3 train.py'";
let before: { readonly alert: Alert | null; readonly work: string; readonly messages: string };
/** A container may have faults of its own, such as a clock that nobody keeps. */
const messages = (): Promise<string> =>
  on("server-1", "grep -E 'gpus_missing|node_down|agent_|server_|daemon_|job_|no_leader' messages");

/** All run this version, and nobody has noticed anything. */
async function expectUnnoticed(expected: string): Promise<void> {
  await hosts.wholeCluster(names.length);
  const running = await hosts.run(
    names,
    "curl -fsS http://127.0.0.1:8791/status 2>/dev/null || curl -fsS http://127.0.0.1:8790/status",
  );
  expect(running.map((text) => JSON.parse(text).node.version)).toEqual(names.map(() => expected));
  expect(await waitFor("the alert", missingGpus)).toMatchObject({
    id: before.alert?.id,
    acknowledged: before.alert?.acknowledged,
  });
  expect(await on("gpu-1", work)).toBe(before.work);
  const steps = (await on("gpu-1", "cat steps")).split("\n");
  expect(steps).toEqual(steps.map((_, step) => String(step)));
  expect(await messages()).toBe(before.messages);
}

const programs = (name: string): Promise<string> =>
  on(
    name,
    "ls -d /usr/lib/ringrift /usr/local/lib{,exec}/ringrift /usr/local/lib/node_modules/ringrift 2>/dev/null || true",
  );

it("the released version runs by hand, with a trainer, a daemon and an alert", async () => {
  const node = join(await installNode(folder, oldestNodeVersion()), "node");
  for (const host of names.map((name) => hosts.host(name))) {
    await host.addNodeAndNpm(node);
    host.copyIn(releasedPackage, "released.tgz");
  }
  await hosts.run(names, byHand);
  await on("server-1", `systemctl enable --now ringrift-server; systemd-run python3 -c '${receiver}'`);
  await on(
    "gpu-1",
    `echo 'daemons: [{ name: train, command: [sleep, "4242"] }]' > /etc/ringrift/daemons.yaml`,
  );
  await on("gpu-1", "systemctl enable --now ringrift-agent-with-daemons");
  await hosts.run(["gpu-2", "cpu-1"], "systemctl enable --now ringrift-agent");
  await hosts.wholeCluster(names.length);
  await on("server-1", "ringrift --server 127.0.0.1 notify add webhook http://127.0.0.1:9000/");
  await waitFor("the message", messages);
  await on(
    "server-1",
    `ringrift --server 127.0.0.1 ack ${(await waitFor("the alert", missingGpus)).id} --reason known`,
  );
  await waitFor("the gate", () => on("gpu-1", "curl -fsS http://127.0.0.1:8791/v1/pipeline/gate"));
  await on(
    "gpu-1",
    `curl -fsSO http://127.0.0.1:8791/ringrift.py; echo '${trainer}' > train.py
    systemd-run --same-dir --property=StandardOutput=file:/root/steps sh -c 'exec python3 train.py'
    until [ -s steps ]; do sleep 0.1; done`,
  );
  before = { alert: await missingGpus(), work: await on("gpu-1", work), messages: await messages() };
  expect(before.work.split("\n")).toHaveLength(2);
  expect(before.alert?.acknowledged).toBeTruthy();
});

it("install.sh, the printed line and the npm package take the hosts over", async () => {
  const settings = await on("server-1", "cat /etc/ringrift/*");
  for (const name of ["server-1", "gpu-1", "cpu-1"]) hosts.host(name).copyIn(release, "release");
  const line = lineIn(await on("server-1", "sh release/install.sh"));
  await on("gpu-1", "sh release/install.sh");
  await on("gpu-2", line);
  await on("cpu-1", `npm install --global --offline ./release/ringrift-${version}.tgz; ringrift up`);
  await expectUnnoticed(version);
  expect(await on("server-1", "cat /etc/ringrift/*")).toBe(settings);
  expect(await on("gpu-2", "cut -d: -f1 /etc/ringrift/mesh.keys")).toBe("k1/gpu-2");
  expect(await Promise.all(["gpu-1", "cpu-1"].map(programs))).toEqual([
    "/usr/local/libexec/ringrift",
    "/usr/local/lib/node_modules/ringrift",
  ]);
  await waitFor("the steps of the trainer", () => on("server-1", "ringrift jobs | grep ' training '"));
});

it("they go to a later version, and back", async () => {
  for (const name of ["server-1", "cpu-1"]) hosts.host(name).copyIn(later, "later");
  for (const [from, expected] of [
    ["later", laterVersion],
    ["release", version],
  ] as const) {
    for (const name of ["server-1", "cpu-1"]) await on(name, `sh ${from}/install.sh`);
    await hosts.run(["gpu-1", "gpu-2"], "ringrift up");
    await expectUnnoticed(expected);
  }
});

it("a version that does not know a setting says so, and changes nothing", async () => {
  const upgrade = `
    echo 'laterSetting: 1' >> /etc/ringrift/ringrift.yaml
    sh later/install.sh 2>&1 || echo "exit code $?"
    sed -i '$d' /etc/ringrift/ringrift.yaml`;
  expect(await on("server-1", upgrade)).toMatch(/laterSetting[\s\S]*exit code 78/);
  expect(await on("server-1", "ringrift --version")).toBe(version);
});

it("an upgrade stops at a daemons file that only the unit names, and changes nothing", async () => {
  const file = "/etc/ringrift/daemons.yaml";
  const printed = await on(
    "gpu-1",
    `cp -p ${file} saved.yaml; echo 'deamons: []' >> ${file}
    for command in 'config check' 'up --set logLevel=debug'; do ringrift $command 2>&1 || echo "exit code $?"; done
    cp -p saved.yaml ${file}`,
  );
  expect(printed).toMatch(/deamons.*exit code 78.*deamons.*Nothing was changed.*exit code 78/s);
  expect(await on("gpu-1", "ringrift config check")).toContain(`Checked ${file}`);
});

it("they go back to the released version, and the Debian package takes them over", async () => {
  const back = "npm install --global --force --offline ./released.tgz; systemctl try-restart 'ringrift-*'";
  await on("server-1", back);
  await hosts.run(agents, back);
  await expectUnnoticed(releasedVersion);
  expect(await on("server-1", "sh release/install.sh")).toContain("restart ringrift-server");
  hosts.host("gpu-2").copyIn(release, "release");
  const install = `dpkg --install release/ringrift_*_$(dpkg --print-architecture).deb`;
  for (const name of names) expect(await on(name, install)).not.toMatch(/--token|Fix the error/);
  await expectUnnoticed(version);
  expect(await Promise.all(names.map(programs))).toEqual(names.map(() => "/usr/lib/ringrift"));
  // It packs its own files for hosts that have nothing.
  await on("server-1", "rm -r /var/lib/ringrift/downloads");
  const line = lineIn(await on("server-1", "ringrift up"));
  await on("gpu-2", "dpkg --purge ringrift");
  expect(await on("gpu-2", line)).toContain("Monitoring gpu-2");
});

it("the Debian package goes without a trace, but not while daemons run", async () => {
  expect(await on("gpu-1", "dpkg --purge ringrift 2>&1 || true")).toContain(
    "Supervised daemons are still running",
  );
  await on("gpu-1", "ringrift daemon stop train; pkill python3");
  await hosts.run(["server-1", "gpu-1", "cpu-1"], "dpkg --purge ringrift");
  await expect.poll(() => hosts.leftovers(["server-1", "gpu-1", "cpu-1"]), { timeout: 30_000 }).toBe("");
});
