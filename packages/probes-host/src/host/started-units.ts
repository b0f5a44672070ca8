import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import { readIfPossible } from "@ringrift/probe-kit/internal";
import { parsePopulated, type Unit } from "./services.ts";

/** Cluster managers start it themselves once the shared folders are there, so it need not be enabled. */
export const slurmd = "slurmd.service";

/**
 * slurmd, where it is not enabled but has run on this host.
 * @param isActive Null while it is enabled: whoever disables it then wants it to end.
 */
export function startedSlurmd(isActive: boolean | null, parts: HostParts): readonly Unit[] {
  const seen = isActive ? [{ id: slurmd, place: "", name: slurmd, model: "", size: 1 }] : [];
  const isMissed = parts.update("slurmd", seen, () => isActive === null).length > 0;
  return isActive || isMissed ? [{ name: slurmd, running: !isMissed, startedBy: "other" }] : [];
}

/** The kubelet of Talos, which has no systemd, but a control group for each of its services. */
export async function talosKubelet(sysRoot: string, signal: AbortSignal): Promise<readonly Unit[]> {
  const group = join(sysRoot, "fs/cgroup/podruntime");
  if (!isPresent(join(group, "runtime"))) return [];
  const events = await readIfPossible(join(group, "kubelet/cgroup.events"), signal);
  const running = isPresent(join(group, "kubelet")) && parsePopulated(events ?? "");
  return [{ name: "kubelet", running, startedBy: "talos" }];
}
