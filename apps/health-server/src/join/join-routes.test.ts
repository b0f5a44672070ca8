import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Listening, listen } from "@ringrift/endpoints";
import type { MeshTls } from "@ringrift/mesh";
import { askToJoin, joinToken } from "@ringrift/mesh/internal";
import type { StatusLink } from "@ringrift/protocol";
import { afterAll, afterEach, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addJoinRoutes, type JoinParts } from "./join-routes.ts";

const dataDir = mkdtempSync(join(tmpdir(), "ringrift-join-"));
const archive = "ringrift-1.0.0-linux-x64.tar.gz";
const keyring = { keys: [{ kid: "k1", secret: Buffer.alloc(32, 1), notAfterMs: null }] };
mkdirSync(join(dataDir, "downloads"));
writeFileSync(join(dataDir, "downloads/install.sh"), "script");
writeFileSync(join(dataDir, "downloads", archive), Buffer.alloc(30e6));
writeFileSync(join(dataDir, "downloads/notes.txt"), "private");
writeFileSync(join(dataDir, "install.sh"), "private");

let listening: Listening | undefined;
afterEach(() => listening?.close());
afterAll(() => rmSync(dataDir, { recursive: true }));

async function startServer(parts: Partial<JoinParts> = {}): Promise<string> {
  const app = createApp();
  addJoinRoutes(app, {
    clusterId: "lab",
    servers: () => ["ws://10.0.0.1:8790/mesh"],
    dataDir,
    credentials: () => ({ keyring, tls: null }),
    links: () => [],
    revocations: { all: () => new Map(), readmit: async () => undefined },
    isRetired: () => false,
    wallSeconds: () => 1000,
    ...parts,
  });
  listening = await listen({ app, host: "127.0.0.1", port: 0, tls: null });
  return `http://127.0.0.1:${listening.port}`;
}

async function joinAt(server: string, nodeId = "gpu-1") {
  const joining = askToJoin(nodeId, joinToken(keyring, 0), 0);
  const response = await fetch(`${server}/v1/join`, { method: "POST", body: JSON.stringify(joining.call) });
  const body = await response.json();
  return response.ok ? joining.open(body as Parameters<typeof joining.open>[0]) : body;
}

it("returns the node key and the cluster's settings", async () => {
  expect(await joinAt(await startServer({ isRetired: (id) => id === "gpu-1" }))).toEqual({
    keys: expect.stringMatching(/^k1\/gpu-1:/),
    facts: {
      clusterId: "lab",
      servers: ["ws://10.0.0.1:8790/mesh"],
      installScript: "script",
      isRetired: true,
    },
  });
});

it.each<[string, number, Partial<JoinParts>]>([
  ["JOIN_NAME_TAKEN", 409, { links: () => [{ peer: "gpu-1", kid: "k1/gpu-1" } as StatusLink] }],
  ["JOIN_TOKEN_ENDED", 403, { wallSeconds: () => 3601 }],
  ["JOIN_WITHOUT_KEYS", 409, { credentials: () => ({ keyring: null, tls: null }) }],
  ["JOIN_WITHOUT_KEYS", 409, { credentials: () => ({ keyring, tls: {} as MeshTls }) }],
])("refuses with %s", async (code, status, parts) => {
  expect(await joinAt(await startServer(parts))).toMatchObject({ code, status });
});

it("rejects a name that would add a line to a key file", async () => {
  expect(await joinAt(await startServer(), "a\nk1")).toMatchObject({ code: "BODY_INVALID" });
});

it("serves only the install script and archives", async () => {
  const server = await startServer();
  expect(await (await fetch(`${server}/downloads/install.sh`)).text()).toBe("script");
  expect((await (await fetch(`${server}/downloads/${archive}`)).arrayBuffer()).byteLength).toBe(30e6);
  for (const name of ["notes.txt", "..%2Finstall.sh", "ringrift-2.tar.gz"])
    expect((await fetch(`${server}/downloads/${name}`)).status).toBe(404);
});

it("closes the file after a disconnection or a HEAD request", async () => {
  const url = `${await startServer()}/downloads/${archive}`;
  const open = (): number =>
    readdirSync("/proc/self/fd").filter((fd) => {
      try {
        return readlinkSync(`/proc/self/fd/${fd}`).endsWith(archive);
      } catch {
        return false;
      }
    }).length;
  const leaving = new AbortController();
  await fetch(url, { signal: leaving.signal });
  expect(open()).toBe(1);
  leaving.abort();
  expect((await fetch(url, { method: "HEAD" })).headers.get("content-length")).toBe("30000000");
  await expect.poll(open, { timeout: 20_000 }).toBe(0);
});
