import { rmSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { waitFor } from "../harness/cluster/program.ts";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { laterRelease, laterVersion, lineIn, release, version } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["server-1", "gpu-1"]);
const later = laterRelease();
afterAll(() => rmSync(later, { recursive: true }));

const onServer = (commands: string): Promise<string> => hosts.host("server-1").run(commands);
const onNode = (commands: string): Promise<string> => hosts.host("gpu-1").run(commands);
const failing = (command: string): string => `if ${command} 2>&1; then exit 1; fi`;
const installDeb = "dpkg --install release/ringrift_*_$(dpkg --print-architecture).deb";
const serverState = `systemctl show -P MainPID ringrift-server ringrift-agent
  find /etc/ringrift /etc/systemd/system /usr/local/libexec /usr/lib/ringrift -type f -printf '%p %C@\\n' 2>/dev/null | sort | md5sum`;
const refusal = /older than 0\.4\.0: gpu-1 \(0\.3\.0\)\.\nNothing was changed\. Upgrade .* to 0\.4\.0 first/;

/** The installer sees only the version that a member reports. */
async function reportVersion(reported: string): Promise<void> {
  await onNode(`
    sed -i 's/"version": "[^"]*"/"version": "${reported}"/' /usr/local/libexec/ringrift/package.json
    systemctl restart ringrift-agent`);
  await waitFor(`gpu-1 on ${reported}`, () =>
    onServer(`ringrift members | grep 'gpu-1 .*alive.*${reported}'`),
  );
}

it("does not upgrade a server in secure mode while an older agent is connected", async () => {
  hosts.host("server-1").copyIn(release, "release");
  hosts.host("server-1").copyIn(later, "later");
  await onNode(lineIn(await onServer("sh release/install.sh --secure")));
  await reportVersion("0.3.0");
  const before = await onServer(serverState);
  for (const options of ["", "--dry-run", "--json"])
    expect(await onServer(failing(`sh later/install.sh ${options}`))).toMatch(refusal);
  expect(await onServer(serverState)).toBe(before);
  expect(lineIn(await onServer("ringrift up"))).toContain("--token");
});

it("upgrades a stopped server with a warning", async () => {
  expect(await onServer("systemctl stop ringrift-server; sh later/install.sh --quiet")).toContain(
    "could not be checked",
  );
  expect(await onServer("ringrift --version")).toBe(laterVersion);
});

it("upgrades the server after the agent", async () => {
  await reportVersion(version);
  await onServer(installDeb);
  expect(await onServer("ringrift --version")).toBe(version);
});

it("does not unpack the Debian package while an older agent is connected", async () => {
  await reportVersion("0.3.0");
  const before = await onServer(serverState);
  expect(await onServer(failing(installDeb))).toMatch(refusal);
  expect(await onServer(serverState)).toBe(before);
  expect(await onServer("dpkg --status ringrift")).toContain("install ok installed");
});

it("does not restart a server whose files a package manager has replaced", async () => {
  await onServer("touch /usr/lib/ringrift/dist/build-id");
  const before = await onServer(serverState);
  expect(await onServer(failing("ringrift up"))).toMatch(refusal);
  expect(await onServer(serverState)).toBe(before);
});
