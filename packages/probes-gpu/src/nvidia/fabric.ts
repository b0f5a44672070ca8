// core: pure
import { descend, textAt } from "./smi-document.ts";
import type { SmiElement } from "./smi-elements.ts";
import { absent, cellFault, isErrorText, isFailedRead } from "./smi-value.ts";

/** How far the GPU has joined its NVLink fabric; null where it has none. */
export interface Fabric {
  /** `Completed` once it is part of it. */
  readonly state: string;
  readonly status: string | null;
  /** The driver's summary of the fabric's health, from driver 580 on. */
  readonly health: string | null;
  /** Its fabric and the part of it whose GPUs it reaches. */
  readonly clique?: string;
}

export function parseFabric(gpu: SmiElement): Fabric | null {
  const said = (...path: readonly string[]): string | null => {
    const text = textAt(gpu, "fabric", ...path);
    return text === null ||
      text === "" ||
      absent(text).absence === "not_applicable" ||
      isErrorText(text) ||
      cellFault(text) !== null
      ? null
      : text.slice(0, 60);
  };
  const state = said("state");
  if (state === null || /not supported/i.test(state)) return null;
  const summary = said("health", "summary");
  // Beside a state, an error is what the fabric manager answered.
  const refused = /^unknown error$/i.exec(textAt(gpu, "fabric", "status") ?? "")?.[0] ?? null;
  const cluster = said("clusterUuid");
  return {
    ...(cluster === null ? {} : { clique: `${cluster}.${said("cliqueId")}` }),
    state,
    status: said("status") ?? refused,
    health: isBroken(summary) ? summary : (limits(gpu) ?? summary),
  };
}

/** The cluster UUID that all registered GPUs share. A clique is only a partition of this domain. */
export function nvlinkDomain(fabrics: readonly (Fabric | null)[]): string | undefined {
  const registered = fabrics.filter((fabric) => /^completed$/i.test(fabric?.state ?? ""));
  const uuids = new Set(
    registered.flatMap(
      (fabric) => /^(?![0-]+\.)[\da-f-]{32,36}(?=\.)/.exec(fabric?.clique?.toLowerCase() ?? "")?.[0] ?? [],
    ),
  );
  return uuids.size === 1 ? [...uuids][0] : undefined;
}

/** Lines of the fabric's health that show a fault. Some drivers have no summary of them. */
const badLines: Readonly<Record<string, RegExp>> = {
  bandwidth: /(?<!not )\bdegraded/i,
  route_recovery_in_progress: /^(true|yes)$/i,
  route_unhealthy: /^(true|yes)$/i,
  access_timeout_recovery: /^(true|yes)$/i,
  incorrect_configuration: /^(?!(none|no|false)$)./i,
  partition_assigned: /^(false|no)$/i,
};

function limits(gpu: SmiElement): string | null {
  const bad = (descend(gpu, "fabric", "health")?.children ?? []).filter(
    ({ name, text }) =>
      badLines[name]?.test(text) === true && !isErrorText(text) && absent(text).absence !== "not_applicable",
  );
  const names = bad.map(({ name }) =>
    name.replace("partition_assigned", "no partition").replaceAll("_", " "),
  );
  return bad.length === 0 ? null : `limited (${names.join(", ")})`;
}

/**
 * What is wrong with the fabric; null when nothing is. `broken`: it will not mend by waiting.
 * @param others Those of the other GPUs of its model in the host.
 */
export function fabricFault(
  fabric: Fabric | null,
  others: readonly (Fabric | null)[] = [],
): { readonly reason: string; readonly broken: boolean } | null {
  if (fabric === null) return null;
  const { state, status, health } = fabric;
  if (isNotReady(state)) return { reason: `the NVLink fabric is not ready (${state})`, broken: false };
  if (status !== null && !/^(?:(?:nvml_)?success|ok\b)/i.test(status))
    return { reason: `failed to join the NVLink fabric (${status})`, broken: true };
  if (health !== null && /(?<!not )\b(?:unhealthy|limited|degraded)/i.test(health))
    return { reason: `the NVLink fabric reports "${health}"`, broken: isBroken(health) };
  return isApart(fabric, others)
    ? { reason: "NVLink clique differs from the other GPUs", broken: false }
    : null;
}

/** Whether the state says that the GPU has yet to register with the fabric. */
export function isWaiting(state: string): boolean {
  return /\b(?:not|progress|pending|standby|waiting|initializing)\b/i.test(state) && !isFailedRead(state);
}

function isNotReady(state: string): boolean {
  return isWaiting(state) || isFailedRead(state);
}

/** Whether the fabric's state is a word that this version does not know. */
export function hasUnfamiliarState(fabric: Fabric | null): boolean {
  return fabric !== null && !/^completed$/i.test(fabric.state) && !isNotReady(fabric.state);
}

function isApart({ clique }: Fabric, others: readonly (Fabric | null)[]): boolean {
  const usual = others[0]?.clique;
  if (clique === undefined || usual === undefined || others.length < 2) return false;
  // GPUs that are still joining have no clique yet.
  return (
    clique !== usual && others.every((other) => other?.clique === usual && /^completed$/i.test(other.state))
  );
}

function isBroken(health: string | null): boolean {
  return health !== null && /unhealthy/i.test(health);
}
