import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SchedulerError } from "@ringrift/protocol/internal";
import { afterAll, expect, it } from "vitest";
import { hasKubernetes, readCredentials } from "./credentials.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-kubernetes-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
write("authority.pem", "AUTHORITY");
write("token-file", "from-file\n");
const base64 = (text: string): string => Buffer.from(text).toString("base64");

const kubeconfig = (cluster: string, user: string): string =>
  write(
    "config",
    `apiVersion: v1
kind: Config
current-context: ours
preferences: {}
contexts:
  - { name: other, context: { cluster: other, user: other } }
  - { name: ours, context: { cluster: ours, user: ours, namespace: team } }
clusters:
  - { name: other, cluster: { server: "http://other", insecure-skip-tls-verify: true } }
  - { name: ours, cluster: ${cluster} }
users:
  - { name: other, user: { exec: { command: login } } }
  - { name: ours, user: ${user} }
`,
  );
const ours = "{ server: 'https://api:6443', certificate-authority: authority.pem }";

it("the file of KUBECONFIG gives the current context, with files beside it or data within", () => {
  const read = (cluster: string, user: string): unknown =>
    readCredentials({ KUBECONFIG: kubeconfig(cluster, user) });
  const tls = { ca: "AUTHORITY", own: null };
  expect(read(ours, "{ token: secret }")).toEqual({ server: "https://api:6443", tls, token: "secret" });
  expect(read(ours, "{ token: old, tokenFile: token-file }")).toMatchObject({ token: "from-file" });
  const data = `{ client-certificate-data: ${base64("CERT")}, client-key-data: ${base64("KEY")} }`;
  const authority = `{ server: 'https://api', certificate-authority-data: ${base64("DATA")}, extensions: [] }`;
  expect(read(authority, data)).toEqual({
    server: "https://api",
    tls: { ca: "DATA", own: { cert: "CERT", key: "KEY" } },
    token: null,
  });
});

it.each([
  ["exec.apiVersion", ours, "{ exec: { command: aws } }"],
  ["auth-provider", ours, "{ auth-provider: { name: oidc } }"],
  ["insecure-skip-tls-verify", "{ server: 'https://api', insecure-skip-tls-verify: true }", "{ token: a }"],
  ["proxy-url", "{ server: 'https://api', proxy-url: 'http://proxy' }", "{ token: a }"],
  ["https://", "{ server: 'http://api' }", "{ token: a }"],
  ["nowhere.pem", "{ server: 'https://api', certificate-authority: nowhere.pem }", "{ token: a }"],
  ['user "ours" not found', ours, "null"],
])("a KUBECONFIG is refused with a next step: %s", (why, cluster, user) => {
  const KUBECONFIG = kubeconfig(cluster, user);
  const refused = { code: "SCHEDULER_FAILED", message: expect.stringContaining(why) };
  const nextStep = expect.stringContaining("service account");
  expect(() => readCredentials({ KUBECONFIG })).toThrow(expect.objectContaining({ ...refused, nextStep }));
});

it.each(["", "5", "- a", "{", "current-context: x", "contexts: 7\ncurrent-context: x"])(
  "a file that is no KUBECONFIG is refused: %j",
  (text) => {
    expect(() => readCredentials({ KUBECONFIG: write("bad", text) })).toThrow(SchedulerError);
  },
);

it("a mistake on the line of the token does not show the token", () => {
  const KUBECONFIG = kubeconfig(ours, "{ token: secret, token: secret } }");
  expect(() => readCredentials({ KUBECONFIG })).toThrow(
    expect.objectContaining({ message: expect.not.stringContaining("secret") }),
  );
});

it("several files are refused, and so is one that is not there", () => {
  const file = kubeconfig(ours, "{ token: a }");
  expect(() => readCredentials({ KUBECONFIG: `${file}:${file}` })).toThrow("multiple files");
  expect(() => readCredentials({ KUBECONFIG: join(folder, "none") })).toThrow("ENOENT");
});

it("a pod's service account is used where there is no KUBECONFIG, with its newest token", () => {
  const mounted = join(folder, "mounted");
  const env = { KUBERNETES_SERVICE_HOST: "fd00::1", KUBERNETES_SERVICE_PORT: "6443" };
  expect(hasKubernetes(env, mounted)).toBe(false);
  mkdirSync(mounted);
  write("mounted/token", "first\n");
  expect(() => readCredentials(env, mounted)).toThrow("ca.crt");
  write("mounted/ca.crt", "AUTHORITY");
  expect(hasKubernetes(env, mounted)).toBe(true);
  expect(hasKubernetes({}, mounted)).toBe(false);
  const tls = { ca: "AUTHORITY", own: null };
  const server = "https://[fd00::1]:6443";
  expect(readCredentials(env, mounted)).toEqual({ server, tls, token: "first" });
  write("mounted/token", "second\n");
  expect(readCredentials(env, mounted)).toMatchObject({ token: "second" });
  const KUBECONFIG = kubeconfig(ours, "{ token: a }");
  expect(readCredentials({ ...env, KUBECONFIG }, mounted)).toMatchObject({ server: "https://api:6443" });
});
