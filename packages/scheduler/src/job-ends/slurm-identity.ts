// core: pure

/**
 * Whose job an ID is. `unlisted`: no such job exists, or `PrivateData` hides it. `unavailable`: the query failed.
 * `no_slurm`: Slurm is not installed or not configured on this host.
 */
export type SlurmIdentity =
  | { readonly uid: number; readonly isActive: boolean; readonly arrayId: string | null }
  | "unlisted"
  | "unavailable"
  | "no_slurm";

export const identityColumns = "UserID:16,StateCompact:8,JobArrayID:48";

/** Running, configuring, completing, suspended, stopped, signaling and resizing. */
const activeStates: ReadonlySet<string> = new Set(["R", "CF", "CG", "S", "ST", "SI", "RS"]);

export function parseSlurmIdentity([uid = "", state = "", task = ""]: readonly string[]): SlurmIdentity {
  if (!/^\d+$/.test(uid)) return uid === "" ? "unlisted" : "unavailable";
  return {
    uid: Number(uid),
    isActive: activeStates.has(state),
    arrayId: /^\d+_\d+$/.test(task) ? task : null,
  };
}
