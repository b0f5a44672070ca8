import type { Collector } from "./collector.ts";

export interface BundleOptions {
  readonly hostRoot: string;
  readonly nvidiaSmi: string;
  readonly dataDir: string;
  readonly nodeId: string;
  /** The `kmsg` setting. */
  readonly kernelLog?: string | null;
  /** Searched for the names of secret files, in addition to the host's default configuration file. */
  readonly configFile?: string | undefined;
}

export interface BundleRequest {
  readonly alert?: string;
  /** Stops the collectors. The bundle still contains everything collected until then. */
  readonly signal?: AbortSignal;
  readonly skipsBugReport?: boolean;
  readonly collectors?: readonly Collector[];
  readonly timeoutMs?: number;
  readonly bugReportTimeoutMs?: number;
  /** Gets an archive of everything else before nvidia-bug-report.sh starts, because that can hang the whole host. */
  readonly beforeBugReport?: (archive: Buffer) => void;
}
