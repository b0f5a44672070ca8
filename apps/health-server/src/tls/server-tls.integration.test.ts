import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type TLSSocket } from "node:tls";
import { loadConfig } from "@ringrift/config";
import { listen } from "@ringrift/endpoints";
import { loadCredentials, type MeshStatus } from "@ringrift/mesh";
import { describeCredentials } from "@ringrift/mesh/internal";
import { createCertificateAuthority } from "@ringrift/mesh/internal/certificates";
import { Hono } from "hono";
import { afterAll, assert, beforeAll, expect, it, onTestFinished } from "vitest";
import { openServerTls } from "./server-tls.ts";

const daySeconds = 86_400;
const directory = mkdtempSync(join(tmpdir(), "ringrift-tls-"));
const path = (name: string): string => join(directory, name);
const read = (name: string): string => readFileSync(path(name), "utf8");
const concat = (name: string, ...parts: string[]): void =>
  writeFileSync(path(name), parts.map(read).join(""));
const openssl = (args: string): unknown =>
  execFileSync("openssl", args.split(" "), { cwd: directory, stdio: "pipe" });
const generated = { "mesh-tls-ca-file": "own.pem", "tls-ca-key-file": "own.key" };
const supplied = { "mesh-tls-ca-file": "rsa.pem", "tls-cert-file": "chain.pem", "tls-key-file": "leaf.key" };

beforeAll(async () => {
  const own = await createCertificateAuthority('a,b="c"', Date.now());
  writeFileSync(path("own.pem"), own.cert);
  writeFileSync(path("own.key"), own.key);
  const ec = "ecparam -genkey -name secp384r1";
  for (const [name, key, options] of [
    ["rsa", "genrsa -traditional", "-days 100"],
    ["ec", ec, "-days 2"],
    ["ed", "genpkey -algorithm ed25519", "-days 100"],
    ["middle", ec, "-days 5 -CA rsa.pem -CAkey rsa.key"],
    ["leaf", ec, "-days 50 -CA middle.pem -CAkey middle.key -addext subjectAltName=IP:127.0.0.1"],
    ["self", ec, "-days 50 -addext subjectAltName=IP:127.0.0.1"],
  ]) {
    openssl(`${key} -out ${name}.key`);
    openssl(`req -x509 -utf8 -key ${name}.key -subj /C=CH/O=Zürich/CN=${name} -out ${name}.pem ${options}`);
  }
  concat("bundle.pem", "ec.pem", "rsa.pem", "own.pem", "ed.pem");
  concat("chain.pem", "leaf.pem", "middle.pem");
});
afterAll(() => rmSync(directory, { recursive: true }));

async function serve(settings: Readonly<Record<string, string>>, offsetDays: number = 0) {
  const flags = Object.fromEntries(
    Object.entries(settings).map(([flag, value]) => [flag, flag.endsWith("-file") ? path(value) : value]),
  );
  const state = { offsetDays, url: "wss://head:8790/mesh" };
  const tls = await openServerTls(loadConfig("health-server", { flags, env: {} }), {
    servers: () => [state],
    ca: () => null,
    wallSeconds: () => Date.now() / 1000 + state.offsetDays * daySeconds,
  });
  assert(tls !== null);
  const listening = await listen({ app: new Hono(), host: "127.0.0.1", port: 0, tls: tls.current() });
  onTestFinished(listening.close);
  const dial = async (ca: string, servername: string = ""): Promise<TLSSocket> => {
    const socket = connect({ host: "127.0.0.1", port: listening.port, ca: read(ca), servername });
    onTestFinished(() => void socket.destroy());
    await once(socket, "secureConnect");
    return socket;
  };
  return { tls, state, listening, dial, proof: tls.withExpiry({} as MeshStatus).proof };
}

const daysLeft = ({ certificateExpiresAt }: MeshStatus["proof"]): number =>
  Math.round((Number(certificateExpiresAt) - Date.now() / 1000) / daySeconds);

it.each([
  ["own", 7300],
  ["rsa", 100],
  ["ec", 2],
  ["ed", 100],
])(
  "issues from the %s CA in a bundle despite clock skew, and reports that CA's expiry",
  async (name, days) => {
    const { dial, proof } = await serve(
      { "mesh-tls-ca-file": "bundle.pem", "tls-ca-key-file": `${name}.key` },
      0.9,
    );
    await dial(`${name}.pem`);
    await dial("bundle.pem");
    expect(daysLeft(proof)).toBe(days);
  },
);

it("ignores the expiry of a replaced CA in a node's bundle", () => {
  const credentials = loadCredentials({ keyFile: null, tls: null, caFile: path("bundle.pem") });
  expect(daysLeft(describeCredentials(credentials, Date.now()))).toBe(7300);
});

it("covers the configured names, and an address that is listed later", async () => {
  const names = {
    "tls-names": "vip.test,fd00::1:2,::,::ffff:10.0.0.1",
    "public-url": "https://public.test/x",
  };
  const { dial, state, tls, listening } = await serve({ ...generated, ...names });
  for (const name of ["vip.test", "public.test", "head", "localhost"]) await dial("own.pem", name);
  expect((await dial("own.pem")).getPeerX509Certificate()?.checkIP("fd00::1:2")).toBeDefined();
  await expect(dial("own.pem", "later")).rejects.toMatchObject({ code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  state.url = "wss://later:8790/mesh";
  await tls.renew();
  listening.renewTls(tls.current());
  await dial("own.pem", "later");
});

it("renews after 10 days or a clock step, without closing connections", async () => {
  const { dial, state, tls, listening } = await serve(generated, -10);
  const open = await dial("own.pem");
  state.offsetDays = -1;
  expect(await tls.renew()).toBe(false);
  state.offsetDays = 0;
  expect(await tls.renew()).toBe(true);
  listening.renewTls(tls.current());
  expect((await dial("own.pem")).getPeerCertificate().valid_to).not.toBe(open.getPeerCertificate().valid_to);
  open.write("GET / HTTP/1.0\r\n\r\n");
  expect(String(await once(open, "data"))).toContain("404");
  state.offsetDays = -2;
  expect(await tls.renew()).toBe(true);
});

it("serves a supplied chain, reports its earliest expiry, and reloads only a matching pair", async () => {
  concat("live.pem", "chain.pem");
  concat("live.key", "leaf.key");
  concat("both.pem", "rsa.pem", "self.pem");
  const files = { "mesh-tls-ca-file": "both.pem", "tls-cert-file": "live.pem", "tls-key-file": "live.key" };
  const { dial, proof, tls, listening } = await serve(files);
  await dial("rsa.pem");
  expect(daysLeft(proof)).toBe(5);
  concat("live.pem", "self.pem");
  expect(tls.reload).toThrow("does not match");
  expect(await tls.renew()).toBe(false);
  concat("live.key", "self.key");
  tls.reload();
  await tls.renew();
  listening.renewTls(tls.current());
  await dial("self.pem");
});

it.each([
  [{ ...generated, "tls-ca-key-file": "rsa.key" }, "does not match any CA"],
  [{ ...generated, "tls-ca-key-file": "own.pem" }, "No valid private key"],
  [{ ...generated, "mesh-tls-ca-file": "own.key" }, "No valid certificate"],
  [{ "mesh-tls-ca-file": "middle.pem", "tls-ca-key-file": "middle.key" }, "root CA"],
  [{ ...generated, "tls-names": "head:8790" }, "invalid name"],
  [{ ...supplied, "tls-cert-file": "leaf.pem" }, "intermediate certificate is missing"],
  [{ ...supplied, "mesh-tls-ca-file": "own.pem" }, "not issued by"],
  [{ ...supplied, "tls-names": "head" }, "only to generated"],
  [{ ...supplied, ...generated }, "cannot be combined"],
  [{ "mesh-tls-ca-file": "own.pem" }, "has no certificate"],
  [{ "tls-ca-key-file": "own.key" }, "requires RINGRIFT_MESH_TLS_CA_FILE"],
  [{ "tls-cert-file": "leaf.pem" }, "requires RINGRIFT_TLS_KEY_FILE"],
])("rejects %j", async (settings, problem) => {
  await expect(serve(settings)).rejects.toThrow(problem);
});
