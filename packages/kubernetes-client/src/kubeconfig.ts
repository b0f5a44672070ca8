// core: pure
import { readBoolean, SchedulerError } from "@ringrift/protocol/internal";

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
/** They change nothing for us. */
const idle: ReadonlySet<string> = new Set(["extensions", "disable-compression"]);

/**
 * Reads the server and the user of the current context, all their fields side by side.
 *
 * @param document What the file holds, parsed.
 * @throws SchedulerError
 */
export function readKubeconfig(document: unknown): ReadonlyMap<string, string> {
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
  return fields;
}

function fieldOf(of: unknown, name: string): unknown {
  return typeof of === "object" && of !== null && Object.hasOwn(of, name)
    ? (of as Record<string, unknown>)[name]
    : undefined;
}

/** The part of that name in one of the file's lists. */
function named(document: unknown, kind: "context" | "cluster" | "user", name: unknown): object {
  const list = fieldOf(document, `${kind}s`);
  const found = Array.isArray(list) ? list.find((each) => fieldOf(each, "name") === name) : undefined;
  const part = fieldOf(found, kind);
  if (name === undefined || typeof part !== "object" || part === null)
    throw badKubeconfig(`${kind} ${name === undefined ? "for current-context" : `"${name}"`} not found`);
  return part;
}

export function badKubeconfig(why: string, cause?: unknown): SchedulerError {
  return new SchedulerError(`Failed to load KUBECONFIG: ${why}.`, {
    code: "SCHEDULER_FAILED",
    nextStep:
      "Provide a single kubeconfig with the server URL, CA certificate and service account token. See `ringrift manual recovery`.",
    cause,
  });
}
