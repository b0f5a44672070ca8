import {
  loadMaintenanceConfig,
  type MaintenanceOptions,
  maintenanceFileOf,
} from "@ringrift/maintenance/internal";
import { type Finding, failure, finding } from "./finding.ts";

const check = "maintenance file";

/** Otherwise a mistake in the file would go unnoticed until the node needs a validation or a reboot. */
export function checkMaintenanceFile(options: MaintenanceOptions): readonly Finding[] {
  const file = maintenanceFileOf(options);
  if (file === null) return [];
  try {
    loadMaintenanceConfig(options);
    return [finding(check, "ok", `${file} is valid`)];
  } catch (error) {
    return [failure(check, error)];
  }
}
