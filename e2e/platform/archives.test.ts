import { execFile } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, expect, it } from "vitest";
import { killLeftovers, type Program, waitFor } from "../harness/cluster/program.ts";
import { Network } from "../harness/hosts/network.ts";
import { lineIn, release, repository, unpackArchive, version } from "../harness/releases/release.ts";

const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), "ringrift-archives-"));
const network = new Network(2, "10.0.0");
const files = readdirSync(release);
afterEach(killLeftovers);
afterAll(() => {
  network.remove();
  rmSync(folder, { recursive: true });
});

it("has a checksum for each file, the licences, and no download above 45 MB", async () => {
  const { stdout } = await run("sha256sum", ["--check", "SHA256SUMS"], { cwd: release });
  expect(stdout.trim().split("\n")).toHaveLength(files.length - 1);
  expect(files.filter((name) => /\.(?:tar\.gz|deb)$/.test(name))).toHaveLength(4);
  expect(files.filter((name) => statSync(join(release, name)).size > 45e6)).toEqual([]);
  expect(readFileSync(join(release, "NODE-LICENSE.txt"), "utf8")).toMatch(
    /^Node .* third-party npm package.*OpenSSL/s,
  );
  expect(readFileSync(join(release, "THIRD-PARTY-LICENSES.txt"), "utf8")).toContain("hono");
});

it("has a wheel that installs the Python client without a package index", async () => {
  const wheel = join(release, `ringrift-${version}-py3-none-any.whl`);
  const target = join(folder, "python");
  await run("python3", ["-m", "pip", "install", "--no-index", "--no-compile", "--target", target, wheel]);
  expect(readdirSync(target).sort()).toEqual([`ringrift-${version}.dist-info`, "ringrift.py"]);
  expect(readFileSync(join(target, "ringrift.py"), "utf8")).toBe(
    readFileSync(join(repository, "clients/python/ringrift.py"), "utf8"),
  );
});

it("has a Debian package in which lintian finds nothing, and scripts in which ShellCheck finds nothing", async () => {
  const ofDebian = ["preinst", "postinst", "prerm", "postrm"].map((name) =>
    join(repository, "release/debian", name),
  );
  await run("shellcheck", [
    join(release, "install.sh"),
    join(repository, "deploy/archive/launcher.sh"),
    ...ofDebian,
  ]);
  const lintian = ["lintian", "--fail-on", "error,warning", join(release, `ringrift_${version}_amd64.deb`)];
  expect((await run("nice", lintian)).stdout).toBe("");
}, 900_000);

it("has an archive for arm64 whose Node runs the program", async () => {
  const unpacked = unpackArchive("arm64");
  const [node = "", main = ""] = ["bin/node", "dist/ringrift.js"].map((path) =>
    join(unpacked, "ringrift", path),
  );
  try {
    expect(
      (await run("qemu-aarch64-static", ["-L", "/usr/aarch64-linux-gnu", node, main, "--version"])).stdout,
    ).toBe(`${version}\n`);
  } finally {
    rmSync(unpacked, { recursive: true });
  }
});

it("runs a server and a node without systemd, root and Node, and leaves nothing", async () => {
  chmodSync(folder, 0o755);
  cpSync(release, join(folder, "release"), { recursive: true });
  const home = (host: number): string => join(folder, `home ${host}`);
  for (const host of [1, 2]) {
    mkdirSync(home(host));
    await run("chown", ["4711", home(host)]);
  }
  const start = (host: number, commands: string): Program => {
    const asUser = ["--reuid=4711", "--regid=4711", "--clear-groups", "sh", "-c", `cd; ${commands}`];
    return network.start(host, "setpriv", asUser, {
      HOME: home(host),
      PATH: `${home(host)}/.local/bin:/usr/bin:/bin:/usr/sbin`,
      NODE_COMPILE_CACHE: "",
    });
  };
  const printed = (program: Program, text: string): Promise<string> =>
    waitFor(text, async () => (program.output().includes(text) ? program.output() : null), program.output);
  const ended = async (host: number, commands: string): Promise<string> => {
    const program = start(host, commands);
    return `${await program.exited} ${program.output()}`;
  };

  const server = start(1, "exec sh ../release/install.sh --foreground");
  await printed(server, "Press Ctrl-C to stop");
  const again = await ended(1, "ringrift up --foreground");
  expect(again).toMatch(/^0 /);
  const node = start(2, `${lineIn(again).replace("sudo sh", "exec sh")} --foreground --set nodeId=gpu-1`);
  await printed(server, "gpu-1 has joined");
  await printed(node, "Press Ctrl-C to stop");
  expect(await ended(2, "ringrift manual changelog")).toMatch(/^0 Changelog/);

  await run("pkill", ["-KILL", "--parent", String(node.pid)]);
  await printed(node, "node-agent exited; restarting.");
  // A logout, under nohup.
  await waitFor("the new agent", async () =>
    (await ended(2, "curl -fs http://127.0.0.1:8791/ready")).startsWith("0") ? true : null,
  );
  process.kill(node.pid, "SIGHUP");
  expect(await ended(2, "ringrift down --data")).toMatch(/^1 An agent is running outside systemd/);

  for (const [host, program] of [
    [2, node],
    [1, server],
  ] as const) {
    process.kill(program.pid, "SIGTERM");
    expect(await program.exited).toBe(0);
    expect(await ended(host, "ringrift down --data >/dev/null && find . -name '*ringrift*'")).toBe("0 ");
  }
});
