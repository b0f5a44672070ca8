import type { SimulatedMesh } from "@ringrift/health-server/test-kit";

/** One alert in a webhook payload. */
export interface NotifiedAlert {
  readonly id: string;
  readonly node: string | null;
  readonly kind: string;
  readonly subject: string;
  readonly severity: string;
  readonly summary: string;
  readonly evidence?: string;
  readonly state: string;
  readonly resolution?: string;
}

export interface WebhookPayload {
  readonly id: string;
  readonly data: {
    readonly reason: string;
    readonly title: string;
    readonly lines: readonly string[];
    readonly command: string | null;
    readonly alerts: readonly NotifiedAlert[];
  };
}

export interface OwnerPayload {
  readonly id: string;
  readonly data: {
    readonly user: string;
    readonly title: string;
    readonly events: readonly { readonly type: string; readonly jobs: readonly string[] }[];
  };
}

/** `order`: a server requests a bundle, a reboot or a validation, which a slow node can start much later. */
type NodeEffect =
  "order" | "drain" | "approval" | "reboot" | "boot" | "validation" | "undrain" | FabricEffect;
type FabricEffect = "fabricTest" | "transfer" | "portPassed" | "portFailed";

/** The steps of a job's restart, in order. Only `requeueRequest` is recorded before it reaches Slurm. */
export const jobEffects = [
  "conflictCheck",
  "lastRead",
  "requeueRequest",
  "requeue",
  "postpone",
  "resume",
  "jobStart",
] as const;
export const reservationEffects = ["reserve", "attach", "endReservation"] as const;
export type JobEffect = (typeof jobEffects | typeof reservationEffects)[number];

/** Something that is about to happen in the world. Drains, undrains and reboots are those of the automation. */
export type Effect =
  | { readonly type: NodeEffect; readonly node: string }
  | { readonly type: JobEffect; readonly job: string; readonly sentAt: number }
  | { readonly type: "handover"; readonly from: string; readonly to: string }
  | { readonly type: "ownerNotification"; readonly payload: OwnerPayload }
  | { readonly type: "page"; readonly payload: WebhookPayload }
  | { readonly type: "notification"; readonly payload: WebhookPayload };

export interface Environment {
  readonly mesh: SimulatedMesh;
  readonly hasRebootCommand: boolean;
  record(effect: Effect): void;
  trace(text: string): void;
}
