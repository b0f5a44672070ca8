import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { settings } from "@ringrift/config";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { main, SmallServer, StartedCli } from "../cli.test.kit.ts";

let root: string;
let server: SmallServer;
const path = (name: string): string => join(root, name);
const env = (): NodeJS.ProcessEnv => ({
  RINGRIFT_CONFIG: path("config.yaml"),
  RINGRIFT_HOST_ROOT: root,
  RINGRIFT_NVIDIA_SMI: path("bin/nvidia-smi"),
  RINGRIFT_DATA_DIR: root,
});
const start = (...args: readonly string[]): StartedCli =>
  new StartedCli(["bundle", ...args], [server.url], env());
const textOf = (input: Buffer): string => execFileSync("tar", ["-xzO"], { input, encoding: "utf8" });

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "bundle-cli-"));
  for (const name of ["proc", "proc/1", "dev", "bin"]) mkdirSync(path(name));
  writeFileSync(path("config.yaml"), "nodeId: gpu-7\n");
  writeFileSync(path("dev/kmsg"), "NVRM: Xid 79\n");
  server = new SmallServer(({ url }, response) => response.end(JSON.stringify({ asked: url })));
  await server.start();
});
afterEach(() => {
  server.kill();
  rmSync(root, { recursive: true, force: true });
});

describe("ringrift bundle", () => {
  it("writes a private archive without the value of any secret setting, despite invalid configuration", async () => {
    const keys = settings.filter(({ secret }) => secret).map(({ key }) => key);
    for (const key of keys) writeFileSync(path(key), `CANARY-${key}\n`);
    writeFileSync(
      path("config.yaml"),
      ["nodeId: gpu-7", "agentPort: CANARY", ...keys.map((key) => `${key}: ${path(key)}`)].join("\n"),
    );
    writeFileSync(path("dev/kmsg"), keys.map((key) => `saw CANARY-${key}\n`).join(""));
    const { code, stdout, stderr } = await start("-o", root, "--json").ended;
    expect(code, stderr).toBe(0);
    const archive: string = JSON.parse(stdout).path;
    const text = textOf(readFileSync(archive));
    expect(statSync(archive).mode & 0o777).toBe(0o600);
    expect(text).toContain("saw [REDACTED]");
    expect(text).not.toMatch(/CANARY|cluster\/status/);
  });

  it("writes only the archive to standard output, even if the server does not respond", () => {
    // This process is blocked, and the server with it.
    const args = [main, "bundle", "-o", "-", "--server", server.url, "--timeout", "0.1"];
    const { status, stdout } = spawnSync(process.execPath, args, { env: env() });
    expect(status).toBe(0);
    expect(textOf(stdout)).toMatch(/Xid 79.*cluster\/node.json +failed/s);
  });

  it("keeps what it has collected on Ctrl-C", async () => {
    mkdirSync(path("health-server"));
    writeFileSync(path("bin/nvidia-bug-report.sh"), `#!/bin/sh\ntouch '${path("hangs")}'; sleep 600`, {
      mode: 0o700,
    });
    const run = start("-o", path("out.tar.gz"));
    await vi.waitUntil(() => existsSync(path("hangs")), { timeout: 30_000 });
    expect(textOf(readFileSync(path("out.tar.gz")))).toContain("Xid 79");
    expect(await run.interrupt()).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/log.gz +interrupted/),
    });
    expect(textOf(readFileSync(path("out.tar.gz")))).toMatch(
      /"asked": "\/v1\/events\?node=gpu-7".*"asked": "\/status"/s,
    );
  });

  it("does not overwrite a file", async () => {
    expect(await start("-o", path("config.yaml")).ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("already exists"),
    });
  });
});
