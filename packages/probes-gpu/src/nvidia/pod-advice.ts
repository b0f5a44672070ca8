// core: pure

import type { ProgramRun } from "@ringrift/probe-kit/internal";
import { advise, type Remedy } from "@ringrift/protocol/internal";
import { saysWrongLibraries } from "./smi-failure.ts";

/** `node`: the pod has the node's root mounted, as under the Helm chart. `workload`: it has only what Kubernetes gave it. */
export type PodKind = "node" | "workload";

const checkInstaller = [
  advise.task(
    "Check the driver installer on NODE, such as the GPU Operator's driver pod: `kubectl get pods -A -o wide | grep nvidia`.",
    "kubectl get pods -A -o wide | grep nvidia",
  ),
];

/** Kubernetes advice for a failed nvidia-smi; null where the general advice applies. */
export function podAdvice(run: ProgramRun, pod: PodKind, driverLoaded: boolean): Remedy | null {
  const code = run.kind === "exited" ? run.code : 0;
  const lacksFiles = run.kind === "missing" || [12, 126, 127].includes(code);
  if (pod === "workload")
    return lacksFiles
      ? [
          advise.task(
            "Request nvidia.com/gpu for this pod, or monitor the node with the Helm chart: ringrift manual kubernetes",
          ),
        ]
      : null;
  if (saysWrongLibraries(run) || [13, 18].includes(code))
    return [
      advise.note(
        "If nvidia-smi works on the node, delete the agent's pod to restart it. If not, the driver upgrade is incomplete: drain the node and reboot it.",
      ),
    ];
  if (!lacksFiles && ![4, 9, 17, 255].includes(code)) return null;
  if (!driverLoaded)
    return [...checkInstaller, advise.note("After a kernel update, the NVIDIA module must be rebuilt.")];
  return lacksFiles
    ? [
        advise.note("The driver is loaded, but the agent's pod cannot use its tools."),
        advise.task("Set the Helm value agent.runtimeClassName=nvidia."),
      ]
    : [
        ...checkInstaller,
        advise.note(
          "If nvidia-smi works on the node, check that the agent's pod is privileged, and delete it to restart it.",
        ),
      ];
}
