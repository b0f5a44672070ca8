import type { MountedDevice } from "@ringrift/probe-kit/internal";
import type { RecordedErrors } from "../storage/recorded-errors.ts";
import type { Mount } from "./mounts.ts";

/** Space and inodes of one filesystem. `inodes` is null where their number is not fixed. */
export interface Space {
  readonly totalBytes: number;
  /** What an unprivileged program can still write. */
  readonly availableBytes: number;
  readonly inodes: { readonly total: number; readonly free: number } | null;
}

export type MountAnswer =
  | { readonly kind: "space"; readonly space: Space }
  /** The call is still open. In the first look the agent may be late, and not the disk. */
  | { readonly kind: "hung"; readonly afterSeconds: number; readonly isFirstLook: boolean }
  /** Every access ends in an I/O error. */
  | { readonly kind: "broken" }
  | { readonly kind: "failed"; readonly reason: string }
  /** Not asked, since others hang: these have the fault. */
  | { readonly kind: "notAsked" };

export interface CheckedMount {
  readonly mount: Mount;
  readonly answer: MountAnswer;
  readonly device?: MountedDevice;
  readonly errors?: RecordedErrors | undefined;
  /** At the rate of the last hour; null while it does not fill up, or too little is known. */
  readonly fullInSeconds?: number | null;
  /** Its ZFS pool, where it stands for several datasets of that. */
  readonly pool?: string;
}
