import type { Scheduler, ValidationProgress } from "@ringrift/protocol";
import type { FabricStatus, FabricStep, ValidationResult } from "@ringrift/protocol/internal";

export interface HostInspection {
  /** Why the host is not known to be free of jobs, as a sentence. Null if it is. */
  readonly occupied: string | null;
  /** The scheduler whose node daemon runs on the host. */
  readonly scheduler: Scheduler | null;
  /** Whether a health-server is installed on the host, even if it is stopped. Null if that is unknown. */
  readonly hostsServer: boolean | null;
  readonly hasRebootCommand: boolean;
}

/** Connects a fabric test to the leader. Steps arrive only after the first report. */
export interface FabricLink {
  /** Replaces the listener. */
  onStep(listener: (step: FabricStep) => void): void;
  report(status: FabricStatus): void;
}

export const serverUnknown =
  "It is unknown whether a health-server is on this host, because a process or directory could not be read.";

/**
 * The privileged operations that an agent can request on its host. Their commands come from the node's configuration.
 * Each rejects with a RingRiftError that has a next step.
 */
export interface HostActions {
  /** Settles within 3 minutes, even if the GPU driver hangs. */
  inspect(): Promise<HostInspection>;
  /**
   * Resolves when all test processes have exited. The tests stop when a job appears, when the caller dies, and on the
   * signal, whose reason is a sentence. The outcome is then `could_not_test`, unless a test has already failed.
   */
  validate(
    onProgress: (progress: ValidationProgress) => void,
    signal: AbortSignal,
    fabric?: FabricLink,
  ): Promise<ValidationResult>;
  /** Writes a support bundle within 15 minutes. @returns its path on the host */
  saveEvidence(alert: string): Promise<string>;
  /**
   * Runs the configured reboot command, if the host is still in this boot, unoccupied and hosts no server.
   * After the error `NODE_BUSY`, the command has certainly not run.
   */
  reboot(bootId: string): Promise<void>;
}
