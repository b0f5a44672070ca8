import type { AlertRow } from "@ringrift/protocol";
import type { AlertList, ReceiverList, SilenceList } from "@ringrift/protocol/internal";
import type { Member } from "../cluster/cluster.ts";

/** @throws unless the response is a success */
export async function call<T>({ id, url }: Member, method: string, path: string, body?: object): Promise<T> {
  const response = await fetch(`${url}${path}`, {
    method,
    signal: AbortSignal.timeout(30_000),
    ...(body && { headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
  });
  if (response.ok) return (await response.json()) as T;
  throw new Error(`${method} ${path} on ${id} returned ${response.status}: ${await response.text()}`, {
    cause: response.status,
  });
}

/** Creates a silence that mutes no alert of the tests. Repeating the request is harmless. */
export function addSilence(server: Member, id: string): Promise<SilenceList> {
  return call(server, "POST", "/v1/silences", { id, kind: "kernel_limit", durationSeconds: 7200 });
}

export function trySilence(server: Member, id: string): Promise<"saved" | "rejected" | "unknown"> {
  return addSilence(server, id).then(
    () => "saved",
    ({ cause }: Error) => (cause === 503 ? "rejected" : "unknown"),
  );
}

export async function firingAlerts(server: Member): Promise<AlertRow[]> {
  const { alerts } = await call<AlertList>(server, "GET", "/v1/alerts");
  return alerts.filter(({ state }) => state === "firing");
}

export function alertRecord({ id, node, kind, subject }: AlertRow): string {
  return `alert ${id} ${node} ${kind} ${subject}`;
}

/** The replicated state and the agents' open alerts as this server reports them, one sorted line each. */
export async function recordsOn(server: Member): Promise<string[]> {
  const { receivers } = await call<ReceiverList>(server, "GET", "/v1/receivers");
  const { silences } = await call<SilenceList>(server, "GET", "/v1/silences");
  const { nodes } = await server.status();
  const alerts = (await firingAlerts(server)).filter(({ node }) => node?.startsWith("agent-"));
  return [
    ...receivers.map(({ name }) => `receiver ${name}`),
    ...silences.map(({ id }) => `silence ${id}`),
    ...nodes.filter(({ state }) => state === "retired").map(({ id }) => `retirement ${id}`),
    ...alerts.map(alertRecord),
    ...alerts.filter(({ acknowledged }) => acknowledged !== null).map(({ id }) => `acknowledgement ${id}`),
  ].sort();
}
