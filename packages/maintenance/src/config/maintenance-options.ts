/** The agent settings that validations and repairs use. */
export interface MaintenanceOptions {
  readonly hostRoot: string;
  readonly nvidiaSmi: string;
  readonly expectedGpus: number | null;
  /** Null selects /etc/ringrift/maintenance.yaml under `hostRoot`, if it exists. */
  readonly maintenanceFile: string | null;
  readonly dataDir: string;
  readonly nodeId: string;
}

export type HostOptions = Omit<MaintenanceOptions, "dataDir" | "nodeId">;
