import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Credentials } from "@ringrift/kubernetes-client";
import { listObjects, loadCredentials, watchObjects } from "@ringrift/kubernetes-client/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { z } from "zod";
import { killLeftovers, startCommand } from "../harness/cluster/program.ts";
import { type Kubernetes, startKubernetes } from "../harness/services/kubernetes.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-kubernetes-client-"));
const KUBECONFIG = join(directory, "config");
const path = "/api/v1/namespaces/ringrift/configmaps";
const name = z
  .object({ metadata: z.object({ name: z.string() }) })
  .transform(({ metadata }) => metadata.name);
let kubernetes: Kubernetes;
let account: Credentials;
/** Authenticates with a client certificate from a credential plugin. */
let admin: Credentials;

beforeAll(async () => {
  kubernetes = await startKubernetes(directory);
  await kubernetes.writeKubeconfig(KUBECONFIG, "ringrift-recovery");
  account = await loadCredentials({ KUBECONFIG });
  const pem = (file: string): string => readFileSync(kubernetes.authority.file(file), "utf8");
  const apiVersion = "client.authentication.k8s.io/v1";
  const status = { clientCertificateData: pem("admin"), clientKeyData: pem("admin-key") };
  const args = ["%s", JSON.stringify({ apiVersion, kind: "ExecCredential", status })];
  const users = [{ name: "test", user: { exec: { apiVersion, command: "printf", args } } }];
  writeFileSync(KUBECONFIG, JSON.stringify({ ...JSON.parse(readFileSync(KUBECONFIG, "utf8")), users }));
  admin = await loadCredentials({ KUBECONFIG });
});
afterAll(async () => {
  await kubernetes?.stop();
  await killLeftovers();
  rmSync(directory, { recursive: true });
});

async function watch(credentials: Credentials, resourceVersion: string, list = path): Promise<string[]> {
  const events: string[] = [];
  const result = await watchObjects(credentials, name, list, {
    resourceVersion,
    timeoutSeconds: 4,
    signal: new AbortController().signal,
    onOpen: () => undefined,
    onEvent: (type, object) => events.push(`${type} ${object}`),
    onVersion: () => undefined,
  });
  return [...events, result];
}

it("a watch continues a paginated list without a gap", async () => {
  const names = Array.from({ length: 260 }, (_, index) => `c${100 + index}`);
  // The API server compresses responses from 128 KiB.
  for (const name of names)
    await kubernetes.ask("POST", path, { metadata: { name }, data: { a: "x".repeat(1000) } });
  const { items, resourceVersion } = await listObjects(admin, name, path);
  expect(items).toEqual(names);
  await kubernetes.ask("POST", path, { metadata: { name: "new" } });
  await kubernetes.ask("PATCH", `${path}/new`, { data: { a: "b" } });
  await kubernetes.ask("DELETE", `${path}/new`);
  expect(await watch(admin, resourceVersion)).toEqual(["ADDED new", "MODIFIED new", "DELETED new", "closed"]);
});

it("a version from before the server's cache has expired", async () => {
  // The cache of a custom resource starts with its definition.
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object" } },
  };
  await kubernetes.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "runs.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "runs", kind: "Run" },
      versions: [version],
    },
  });
  await expect.poll(() => watch(admin, "1", "/apis/example.com/v1/runs")).toEqual(["expired"]);
});

it("a missing permission differs from an invalid token", async () => {
  await expect(watch(account, "0")).rejects.toMatchObject({ isForbidden: true, httpStatus: 403 });
  await expect(watch({ ...account, token: "old" }, "0")).rejects.toMatchObject({
    isForbidden: true,
    httpStatus: 401,
  });
});

it("an open watch does not keep the process alive", async () => {
  const { resourceVersion } = await listObjects(admin, name, "/api/v1/pods");
  const script = `
    const client = await import("${new URL("../../packages/kubernetes-client/src/internal.ts", import.meta.url)}");
    const timer = setInterval(() => {}, 1000);
    const options = { resourceVersion: "${resourceVersion}", signal: new AbortController().signal, onOpen: () => clearInterval(timer), onVersion() {} };
    client.watchObjects(await client.loadCredentials(process.env), null, "/api/v1/pods", options).then(console.log);`;
  const child = startCommand(process.execPath, ["--input-type=module", "--eval", script], { KUBECONFIG });
  expect([await child.exited, child.output()]).toEqual([0, ""]);
});
