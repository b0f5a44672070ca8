import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { type InstallPaths, pathsIn } from "../host/install-paths.ts";
import { makePlan, type Plan, type PlanOptions } from "../plan/plan.ts";
import { withEtcdSource } from "./etcd-options.ts";
import { preflightEtcd } from "./etcd-preflight.ts";

let paths: InstallPaths;
let user: { readonly etcdUsername: string; readonly etcdPasswordFile: string };
beforeEach(() => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-up-etcd-"));
  paths = pathsIn(directory, directory, directory);
  user = { etcdUsername: "007", etcdPasswordFile: join(directory, "source") };
  writeFileSync(user.etcdPasswordFile, "hunter2\n");
});
afterEach(() => rmSync(paths.data, { recursive: true }));

function plan(options: PlanOptions): Promise<Plan> {
  return makePlan({ address: "127.0.0.1", ...options }, paths, new Map());
}

async function apply(options: PlanOptions): Promise<Plan> {
  const made = await plan(options);
  for (const [path, text] of made.secrets) writeFileSync(path, text);
  writeFileSync(paths.settings, made.settings);
  mkdirSync(join(paths.data, "health-server"), { recursive: true });
  return made;
}

describe("the etcd options", () => {
  const etcd = "https://a:2379,https://b:2379";

  it("configure only the server, with a copy of the password", async () => {
    const { server, agent, secrets } = await plan({ etcd, ...user });
    const passwordFile = join(paths.configDirectory, "etcd.password");
    expect(server).toMatchObject({
      elector: "etcd",
      etcdEndpoints: etcd.split(","),
      etcdAccess: { username: "007", passwordFile },
    });
    expect(secrets.get(passwordFile)).toBe("hunter2\n");
    expect(JSON.stringify(agent)).not.toContain(passwordFile);
  });

  it("persist until --no-etcd restores the previous configuration", async () => {
    const before = await apply({});
    const { settings } = await apply({ etcd, ...user });
    expect((await plan({})).settings).toBe(settings);
    expect((await plan({ etcd: "https://c:2379" })).server?.etcdAccess.username).toBe("007");
    expect((await plan({ noEtcd: true })).settings).toBe(before.settings);
  });

  it.each<[PlanOptions, string]>([
    [{ etcd: "" }, "(from --etcd): must not be empty"],
    [{ etcd: "https://me:hunter2@a" }, "(from --etcd): invalid value"],
    [{ etcdUsername: "me" }, "requires --etcd"],
    [{ etcd, etcdUsername: "me" }, "also requires --etcd-password-file"],
    [{ etcd, etcdUsername: "me", etcdPasswordFile: "hunter2" }, "failed to read (ENOENT)"],
    [{ etcd, etcdCaFile: tmpdir() }, "not a regular file"],
    [{ etcd, set: ["elector=Mesh"] }, "conflicts with an etcd option"],
  ])("reject %j without printing a password", async (options, message) => {
    const error = String(await plan(options).catch((cause: unknown) => withEtcdSource(cause, options)));
    expect(error).toContain(message);
    expect(error).not.toContain("hunter2");
  });

  it("are rejected on a GPU node", async () => {
    writeFileSync(paths.settings, "servers: ws://192.0.2.1:8790/mesh\n");
    await expect(plan({ etcd, address: undefined })).rejects.toThrow("--etcd applies only to servers");
  });
});

describe("the etcd preflight check", () => {
  async function endpoint(status: number, body: object = {}): Promise<string> {
    const server = createServer((_, response) => response.writeHead(status).end(JSON.stringify(body)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  function member(id: string, leaders = 0): Promise<string> {
    const range = { response_range: { count: String(leaders) } };
    return endpoint(200, { header: { cluster_id: id }, responses: [range, range] });
  }

  const check = async (options: PlanOptions): Promise<readonly string[]> =>
    preflightEtcd(await plan(options), options, paths);

  it("only warns about one failed member", async () => {
    const failed = await endpoint(503);
    expect(await check({ etcd: `${failed},${await member("1")}` })).toEqual([
      expect.stringContaining(failed),
    ]);
  });

  it("rejects an endpoint of another etcd cluster or another service", async () => {
    const first = await member("1");
    await expect(check({ etcd: `${first},${await member("2")}` })).rejects.toThrow("different etcd clusters");
    await expect(check({ etcd: `${first},${await endpoint(200)}` })).rejects.toThrow("not an etcd v3");
  });

  it("accepts a prefix with a leader only on a host that has a cluster key", async () => {
    const etcd = await member("1", 1);
    await expect(check({ etcd })).rejects.toMatchObject({ code: "ETCD_PREFIX_IN_USE" });
    await apply({});
    expect(await check({ etcd })).toEqual([]);
  });

  it("requires etcd only for changed settings, changed files or a new server", async () => {
    const options = { etcd: await endpoint(503), ...user };
    const unreachable = { code: "ETCD_UNREACHABLE" };
    await apply(options);
    expect([await check({}), await check(options), await check({ noEtcd: true })]).toEqual([[], [], []]);
    await expect(check({ set: ["etcdUsername=other"] })).rejects.toMatchObject(unreachable);
    writeFileSync(user.etcdPasswordFile, "rotated");
    await expect(check(user)).rejects.toMatchObject(unreachable);
    rmSync(join(paths.data, "health-server"), { recursive: true });
    await expect(check({})).rejects.toMatchObject(unreachable);
  });
});
