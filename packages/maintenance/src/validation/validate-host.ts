import { hostname } from "node:os";
import { join } from "node:path";
import type { ValidationProgress } from "@ringrift/protocol";
import type { ValidationResult } from "@ringrift/protocol/internal";
import { runLocalValidation } from "./local-validation.ts";

export interface ValidateHostOptions {
  /** Default: the host's /etc/ringrift/maintenance.yaml, if it exists. */
  readonly maintenanceFile?: string | null;
  /** A host with fewer GPUs fails. */
  readonly expectedGpus?: number | null;
  /** Where the host's root file system is mounted. Default: `/`. */
  readonly hostRoot?: string;
  /** Path or name of the executable. Default: `nvidia-smi`. */
  readonly nvidiaSmi?: string;
  /** The node's name in Slurm. Default: the hostname. */
  readonly nodeId?: string;
  /** Proceeds if the drain cannot be verified, as in Kubernetes. */
  readonly assumeDrained?: boolean;
  /** Called before each test. */
  readonly onProgress?: (progress: ValidationProgress) => void;
  readonly signal?: AbortSignal;
}

/**
 * Tests this host under load, and checks its health before and after. Requires root.
 * While it runs, the caller's child processes count as tests, not as jobs.
 *
 * @throws if `hostRoot` has no readable /proc
 */
export function validateHost({
  maintenanceFile = null,
  expectedGpus = null,
  hostRoot = "/",
  nvidiaSmi = "nvidia-smi",
  nodeId = hostname(),
  assumeDrained = false,
  onProgress = () => {},
  signal = new AbortController().signal,
}: ValidateHostOptions = {}): Promise<ValidationResult> {
  return runLocalValidation(
    {
      maintenanceFile,
      expectedGpus,
      hostRoot,
      nvidiaSmi,
      nodeId,
      assumeDrained,
      dataDir: join(hostRoot, "var/lib/ringrift"),
    },
    onProgress,
    signal,
  );
}
