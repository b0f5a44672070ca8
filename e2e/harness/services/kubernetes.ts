import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HttpClient, loadClientTls, readBody } from "@ringrift/http-client";
import { freePort } from "../cluster/cluster.ts";
import { type Program, startCommand, waitFor } from "../cluster/program.ts";
import { Authority } from "./certificates.ts";
import { condaPrograms } from "./conda.ts";
import { startEtcd } from "./etcd.ts";

/** What these tests read of an object. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: { readonly unschedulable?: boolean };
  readonly status: {
    readonly token?: string;
    readonly conditions?: readonly Readonly<Record<string, string>>[];
  };
}

/** The API server of Kubernetes on an etcd of its own, without kubelets: its nodes and pods are objects alone. */
export interface Kubernetes {
  readonly url: string;
  readonly program: Program;
  readonly authority: Authority;
  /** Asks as the administrator, who uses kubectl. A change is a merge patch. */
  ask(
    method: "GET" | "POST" | "PATCH" | "DELETE",
    path: string,
    body?: object | string,
  ): Promise<KubernetesObject>;
  /** Creates the service accounts, cluster roles and bindings of a manifest. */
  createRbac(manifest: string): Promise<void>;
  /** Writes a file for KUBECONFIG with a fresh token of that service account. */
  writeKubeconfig(file: string, account: string, server?: string): Promise<void>;
  stop(): Promise<void>;
}

const namespace = "/api/v1/namespaces/ringrift";
const role = new URL("../../../deploy/kubernetes/recovery-role.yaml", import.meta.url);
const paths: Readonly<Record<string, string>> = {
  ServiceAccount: `${namespace}/serviceaccounts`,
  ClusterRole: "/apis/rbac.authorization.k8s.io/v1/clusterroles",
  ClusterRoleBinding: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
};

/** @param folder For its certificates. */
export async function startKubernetes(folder: string): Promise<Kubernetes> {
  const authority = new Authority(folder);
  authority.sign("api", "/CN=api");
  authority.sign("admin", "/O=system:masters/CN=admin");
  const file = (name: string): string => authority.file(name);
  const etcd = await startEtcd(1);
  const port = await freePort();
  const url = `https://127.0.0.1:${port}`;
  const flags = {
    "etcd-servers": etcd.members[0]?.url,
    "secure-port": port,
    "bind-address": "127.0.0.1",
    "endpoint-reconciler-type": "none",
    "tls-cert-file": file("api"),
    "tls-private-key-file": file("api-key"),
    "client-ca-file": file("authority"),
    "authorization-mode": "RBAC",
    "service-account-issuer": "https://test",
    "service-account-signing-key-file": file("api-key"),
    "service-account-key-file": file("api"),
    "service-cluster-ip-range": "10.0.0.0/24",
    // Nobody here makes the accounts that pods would need.
    "disable-admission-plugins": "ServiceAccount",
  };
  const program = startCommand(
    join(condaPrograms("kubernetes"), "kube-apiserver"),
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    {},
  );
  const client = new HttpClient(
    loadClientTls({ caFile: file("authority"), certFile: file("admin"), keyFile: file("admin-key") }),
  );
  const ask: Kubernetes["ask"] = async (method, path, body) => {
    const type = typeof body === "string" ? "yaml" : method === "PATCH" ? "merge-patch+json" : "json";
    const answer = await client.ask(new URL(path, url), {
      method,
      headers: { "content-type": `application/${type}`, "user-agent": "kubectl/v1.34.3" },
      ...(body === undefined ? {} : { body: typeof body === "string" ? body : JSON.stringify(body) }),
      signal: AbortSignal.timeout(10_000),
    });
    const text = await readBody(answer, 1024 * 1024);
    if (answer.status >= 300) throw new Error(`${method} ${path} was answered ${answer.status}: ${text}`);
    return JSON.parse(text) as KubernetesObject;
  };
  await waitFor("Kubernetes", () => ask("GET", "/api/v1/namespaces/kube-system"), program.output);
  await ask("POST", "/api/v1/namespaces", { metadata: { name: "ringrift" } });
  const createRbac: Kubernetes["createRbac"] = async (manifest) => {
    for (const part of manifest.split("\n---\n"))
      await ask("POST", paths[/^kind: (\w+)$/m.exec(part)?.[1] ?? ""] ?? "", part);
  };
  await createRbac(readFileSync(role, "utf8"));
  return {
    createRbac,
    url,
    program,
    authority,
    ask,
    writeKubeconfig: async (path, account, server = url) => {
      const { status } = await ask("POST", `${namespace}/serviceaccounts/${account}/token`, { spec: {} });
      const config = {
        "current-context": "test",
        contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
        clusters: [{ name: "test", cluster: { server, "certificate-authority": file("authority") } }],
        users: [{ name: "test", user: { token: status.token } }],
      };
      writeFileSync(path, JSON.stringify(config));
    },
    stop: async () => {
      client.close();
      await program.kill("SIGKILL");
      await etcd.stop();
    },
  };
}
