// core: pure
import { readBoolean, SchedulerError } from "@ringrift/protocol/internal";
import { type ExecConfig, execConfigSchema } from "./exec-config.ts";

const usable: ReadonlySet<string> = new Set([
  "server",
  "certificate-authority",
  "certificate-authority-data",
  "token",
  "tokenFile",
  "client-certificate",
  "client-certificate-data",
  "client-key",
  "client-key-data",
]);
/** Ignored, or read separately. */
const idle: ReadonlySet<string> = new Set(["exec", "extensions", "disable-compression"]);

interface Kubeconfig {
  /** The text fields of the cluster and the user. */
  readonly fields: ReadonlyMap<string, string>;
  readonly exec: ExecConfig | null;
  /** The cluster's extension for the credential plugin. */
  readonly execExtension: unknown;
}

/**
 * Reads the cluster and the user of the current context.
 *
 * @param document What the file holds, parsed.
 * @throws SchedulerError
 */
export function readKubeconfig(document: unknown): Kubeconfig {
  const context = named(document, "context", fieldOf(document, "current-context"));
  const parts = (["cluster", "user"] as const).map((kind) => named(document, kind, fieldOf(context, kind)));
  const fields = new Map<string, string>();
  for (const [name, value] of parts.flatMap((part) => Object.entries(part ?? {}))) {
    const isDisabled = !usable.has(name) && typeof value === "string" && readBoolean(value) === false;
    if (idle.has(name) || !value || isDisabled) continue;
    if (!usable.has(name) || typeof value !== "string") throw badKubeconfig(`${name} is not supported`);
    fields.set(name, value);
  }
  if (!/^https:\/\/./.test(fields.get("server") ?? "") || !URL.canParse(fields.get("server") ?? ""))
    throw badKubeconfig("the server URL must start with https://");
  const [cluster, user] = parts;
  const exec = execConfigSchema.nullable().safeParse(fieldOf(user, "exec") || null);
  const [issue] = exec.error?.issues ?? [];
  if (issue !== undefined) throw badKubeconfig(`${["exec", ...issue.path].join(".")}: ${issue.message}`);
  const execExtension = entryOf(cluster, "extension", "client.authentication.k8s.io/exec");
  return { fields, exec: exec.data ?? null, execExtension };
}

function fieldOf(of: unknown, name: string): unknown {
  return typeof of === "object" && of !== null && Object.hasOwn(of, name)
    ? (of as Record<string, unknown>)[name]
    : undefined;
}

/** The part of that name in one of the file's lists. */
function entryOf(document: unknown, kind: string, name: unknown): unknown {
  const list = fieldOf(document, `${kind}s`);
  const found = Array.isArray(list) ? list.find((each) => fieldOf(each, "name") === name) : undefined;
  return fieldOf(found, kind);
}

function named(document: unknown, kind: "context" | "cluster" | "user", name: unknown): object {
  const part = entryOf(document, kind, name);
  if (name === undefined || typeof part !== "object" || part === null)
    throw badKubeconfig(`${kind} ${name === undefined ? "for current-context" : `"${name}"`} not found`);
  return part;
}

export function badKubeconfig(why: string, cause?: unknown): SchedulerError {
  return new SchedulerError(`Failed to load KUBECONFIG: ${why}.`, {
    code: "SCHEDULER_FAILED",
    nextStep:
      "Provide a single kubeconfig with the server URL, the CA certificate, and a service account token or credential plugin. See `ringrift manual schedulers`.",
    cause,
  });
}
