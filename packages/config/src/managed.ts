import type { DefaultFacts } from "./setting.ts";

const agentUnit = /\/ringrift-agent(?:-with-daemons)?\.service(?:\/|$)/m;
const chartKeyFile = "/run/secrets/ringrift/mesh.keys";

/** Recognizes our systemd units and Helm chart. */
export function isManaged({ machine, env }: Pick<DefaultFacts, "machine" | "env">): boolean {
  if (env.KUBERNETES_SERVICE_HOST && env.RINGRIFT_MESH_KEY_FILE === chartKeyFile) return true;
  try {
    return agentUnit.test(machine.readFile("/proc/self/cgroup"));
  } catch {
    return false;
  }
}
