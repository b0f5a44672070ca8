import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import type { ClientTls } from "@ringrift/http-client";
import { errorText } from "@ringrift/protocol";
import { hostAndPort, SchedulerError } from "@ringrift/protocol/internal";
import { parseYaml, readYamlText } from "@ringrift/protocol/internal/yaml";
import { badKubeconfig, readKubeconfig } from "./kubeconfig.ts";

/** Where the API of a cluster is, and who asks it. */
export interface Credentials {
  readonly server: string;
  readonly tls: ClientTls;
  readonly token: string | null;
}

/** What Kubernetes itself and its tools set. */
export type KubernetesEnv = Readonly<Record<string, string | undefined>>;

/** Kubernetes mounts it into each pod that has a service account. */
const podFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

export function hasKubernetes(env: KubernetesEnv, folder: string = podFolder): boolean {
  return !!env.KUBECONFIG || (!!env.KUBERNETES_SERVICE_HOST && existsSync(join(folder, "token")));
}

/** Reads them anew, since tokens and certificates are replaced while we run. @throws SchedulerError */
export function readCredentials(env: KubernetesEnv, folder: string = podFolder): Credentials {
  return env.KUBECONFIG ? fromKubeconfig(env.KUBECONFIG) : fromPod(env, folder);
}

function fromPod(env: KubernetesEnv, folder: string): Credentials {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port = "443" } = env;
  try {
    return {
      server: `https://${hostAndPort(host, port)}`,
      tls: { ca: readFileSync(join(folder, "ca.crt"), "utf8"), own: null },
      token: readFileSync(join(folder, "token"), "utf8").trim(),
    };
  } catch (cause) {
    throw new SchedulerError(`Failed to read the pod's service account credentials: ${errorText(cause)}.`, {
      code: "SCHEDULER_FAILED",
      nextStep: "Give the server read access to token and ca.crt in that directory.",
      cause,
    });
  }
}

function fromKubeconfig(path: string): Credentials {
  const [file = "", ...more] = path.split(delimiter).filter((each) => each !== "");
  if (more.length > 0) throw badKubeconfig("multiple files are not supported");
  try {
    const document = parseYaml(readYamlText(file));
    const [problem] = document.errors;
    if (problem !== undefined) throw badKubeconfig(`line ${problem.line}: ${problem.message}`);
    const fields = readKubeconfig(document.data);
    const read = (name: string): string => readFileSync(resolve(dirname(file), name), "utf8");
    const pem = (name: string): string | null => {
      const [data, from] = [fields.get(`${name}-data`), fields.get(name)];
      if (data !== undefined) return Buffer.from(data, "base64").toString();
      return from === undefined ? null : read(from);
    };
    const [cert, key, tokenFile] = [pem("client-certificate"), pem("client-key"), fields.get("tokenFile")];
    return {
      server: fields.get("server") ?? "",
      tls: { ca: pem("certificate-authority"), own: cert === null || key === null ? null : { cert, key } },
      token: tokenFile === undefined ? (fields.get("token") ?? null) : read(tokenFile).trim(),
    };
  } catch (error) {
    throw error instanceof SchedulerError ? error : badKubeconfig(errorText(error), error);
  }
}
