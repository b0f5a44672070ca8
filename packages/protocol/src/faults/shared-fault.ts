// core: pure
import { catalogEntry } from "./fault-catalog.ts";

/** The labels that name a failure domain. Of two domains with the same nodes, the first names the incident. */
export const domainLabels = ["rack", "nvlink_domain", "switch", "zone"] as const;

/** Faults in one domain that begin within this time can have one cause. */
export const sharedWindowSeconds = 300;

export function isShareable(kind: string): boolean {
  return catalogEntry(kind)?.shared !== undefined;
}

export function isSharedFault({ kind }: { readonly kind: string }): boolean {
  return kind === "shared_fault";
}

/** True for an alert that stands for the alerts of several nodes. */
export function isGroupAlert(alert: { readonly kind: string }): boolean {
  return (
    alert.kind === "nodes_down_together" || alert.kind === "nodes_out_of_service" || isSharedFault(alert)
  );
}

/** The fault kind of a shared incident's members, from a subject such as `port_down:mlx5_4@rack=r3`. */
export function memberKindOf(subject: string): string {
  return subject.split(/[:@]/, 1)[0] ?? "";
}
