// core: pure

/** The labels that name a failure domain. Of two domains with the same nodes, the first names the incident. */
export const domainLabels = ["rack", "nvlink_domain", "switch", "zone"] as const;

/** Faults in one domain that begin within this time can have one cause. */
export const sharedWindowSeconds = 300;

/** The faults that a switch, a cooling loop or a power feed causes on many nodes at once. */
const shareableKinds = [
  "port_down",
  "port_not_ready",
  "port_slow",
  "port_errors",
  "port_flapping",
  "nvlink_down",
  "nvlink_errors",
  "nvlink_fabric_error",
  "gpu_overheating",
  "cpu_overheating",
  "gpu_slowed",
] as const;
export type ShareableKind = (typeof shareableKinds)[number];

export function isShareable(kind: string): kind is ShareableKind {
  return shareableKinds.includes(kind as ShareableKind);
}

export function isSharedFault({ kind }: { readonly kind: string }): boolean {
  return kind === "shared_fault";
}

/** True for an alert that stands for the alerts of several nodes. */
export function isGroupAlert(alert: { readonly kind: string }): boolean {
  return alert.kind === "nodes_down_together" || isSharedFault(alert);
}

/** The fault kind of a shared incident's members, from a subject such as `port_down:mlx5_4@rack=r3`. */
export function memberKindOf(subject: string): string {
  return subject.split(/[:@]/, 1)[0] ?? "";
}
