import { delimiter, dirname, join, resolve } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { ClientTls } from "@ringrift/http-client";
import { errorText, hostAndPort, SchedulerError } from "@ringrift/protocol/internal";
import { loadYamlText, parseYaml, readYamlText } from "@ringrift/protocol/internal/yaml";
import { type CredentialPlugin, credentialPlugin } from "./credential-plugin.ts";
import { badKubeconfig, readKubeconfig } from "./kubeconfig.ts";
import { SharedTask } from "./shared-task.ts";

/** The address of an API server, and how to authenticate to it. */
export interface Credentials {
  readonly server: string;
  readonly tls: ClientTls;
  readonly token: string | null;
  /** Supplies the token or client certificate of a kubeconfig with `exec`. Its methods are internal. */
  readonly plugin?: CredentialPlugin;
}

/** The environment variables that Kubernetes and its tools set. */
export type KubernetesEnv = Readonly<Record<string, string | undefined>>;

/** Yields the paths of files and receives their text, so that it works with synchronous and asynchronous reads. */
type Reader<T> = Generator<string, T, string>;

/** Kubernetes mounts it into each pod that has a service account. */
const podDirectory = "/var/run/secrets/kubernetes.io/serviceaccount";
const loadTimeoutMs = 5000;
const loading = new Map<string, SharedTask<Credentials>>();

export function hasKubernetes(env: KubernetesEnv, directory: string = podDirectory): boolean {
  return !!env.KUBECONFIG || (!!env.KUBERNETES_SERVICE_HOST && isPresent(join(directory, "token")));
}

/** Reads the files on every call, because tokens and certificates are rotated. @throws SchedulerError */
export function readCredentials(env: KubernetesEnv, directory: string = podDirectory): Credentials {
  const reader = readerOf(env, directory);
  let step = reader.next();
  while (!step.done) {
    try {
      step = reader.next(readYamlText(step.value));
    } catch (error) {
      step = reader.throw(error);
    }
  }
  return step.value;
}

/** Like `readCredentials`, but a hung mount causes a timeout and occupies only one pool thread. @throws SchedulerError */
export async function loadCredentials(
  env: KubernetesEnv,
  directory: string = podDirectory,
): Promise<Credentials> {
  const source = env.KUBECONFIG || directory;
  const task =
    loading.get(source) ??
    new SharedTask(() => load(readerOf(env, directory)).finally(() => loading.delete(source)));
  loading.set(source, task);
  const credentials = await task.run(AbortSignal.timeout(loadTimeoutMs));
  if (credentials !== null) return credentials;
  throw new SchedulerError(`Failed to read the Kubernetes credentials in ${source}: timed out.`, {
    code: "SCHEDULER_FAILED",
    nextStep: "Check for a hung mount, or move the kubeconfig and the files that it names to a local disk.",
  });
}

async function load(reader: Reader<Credentials>): Promise<Credentials> {
  let step = reader.next();
  while (!step.done)
    step = await loadYamlText(step.value).then(
      (text) => reader.next(text),
      (error) => reader.throw(error),
    );
  return step.value;
}

function readerOf(env: KubernetesEnv, directory: string): Reader<Credentials> {
  return env.KUBECONFIG ? fromKubeconfig(env.KUBECONFIG, env) : fromPod(env, directory);
}

function* fromPod(env: KubernetesEnv, directory: string): Reader<Credentials> {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port = "443" } = env;
  try {
    return {
      server: `https://${hostAndPort(host, port)}`,
      tls: { ca: yield join(directory, "ca.crt"), own: null },
      token: (yield join(directory, "token")).trim(),
    };
  } catch (cause) {
    throw new SchedulerError(`Failed to read the pod's service account credentials: ${errorText(cause)}.`, {
      code: "SCHEDULER_FAILED",
      nextStep: "Give the server read access to token and ca.crt in that directory.",
      cause,
    });
  }
}

function* fromKubeconfig(path: string, env: KubernetesEnv): Reader<Credentials> {
  const [file = "", ...more] = path.split(delimiter).filter((each) => each !== "");
  if (more.length > 0) throw badKubeconfig("multiple files are not supported");
  const pathOf = (name: string): string => resolve(dirname(file), name);
  try {
    const document = parseYaml(yield file);
    const [problem] = document.errors;
    if (problem !== undefined) throw badKubeconfig(`line ${problem.line}: ${problem.message}`);
    const { fields, exec, execExtension } = readKubeconfig(document.data);
    function* pem(name: string): Reader<string | null> {
      const [data, from] = [fields.get(`${name}-data`), fields.get(name)];
      if (data !== undefined) return Buffer.from(data, "base64").toString();
      return from === undefined ? null : yield pathOf(from);
    }
    const [server = "", tokenFile] = [fields.get("server"), fields.get("tokenFile")];
    const [cert, key] = [yield* pem("client-certificate"), yield* pem("client-key")];
    const tls = {
      ca: yield* pem("certificate-authority"),
      own: cert === null || key === null ? null : { cert, key },
    };
    const token = tokenFile === undefined ? (fields.get("token") ?? null) : (yield pathOf(tokenFile)).trim();
    // As in kubectl, static credentials take precedence.
    if (exec === null || token !== null || tls.own !== null) return { server, tls, token };
    const command = exec.command.includes("/") ? pathOf(exec.command) : exec.command;
    const ca = tls.ca === null ? undefined : Buffer.from(tls.ca).toString("base64");
    const cluster = { server, "certificate-authority-data": ca, config: execExtension };
    return { server, tls, token, plugin: credentialPlugin({ ...exec, command }, cluster, env) };
  } catch (error) {
    throw error instanceof SchedulerError ? error : badKubeconfig(errorText(error), error);
  }
}
