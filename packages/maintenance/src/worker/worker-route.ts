// core: pure

export interface AgentEnvironment {
  /** The contents of the agent's /proc/self/cgroup. */
  readonly cgroups: string;
  readonly isInPod: boolean;
  /** `mounted`: the real host, seen from a container. */
  readonly host: "own" | "mounted" | "simulated";
}

export interface SocketRoute {
  readonly type: "socket";
  readonly path: string;
  readonly ifUnreachable: string;
  readonly ifFailed: string;
}

export type WorkerRoute = SocketRoute | { readonly type: "child" | "none" };

const systemdSocket: SocketRoute = {
  type: "socket",
  path: "/run/ringrift/maintenance.sock",
  ifUnreachable:
    "Run `sudo ringrift up` on the node, and check `systemctl status ringrift-maintenance.socket`.",
  ifFailed: "Check its log on the node: journalctl --unit 'ringrift-maintenance@*'",
};

const sidecarSocket: SocketRoute = {
  type: "socket",
  path: "/run/ringrift-maintenance/worker.sock",
  ifUnreachable: "Set the Helm value maintenance.enabled=true, and check that the agent pod is ready.",
  ifFailed: "Check the log of the container `maintenance` in the agent pod.",
};

/**
 * A child would inherit the limits of a confined agent, under which healthy hardware fails tests. Other agents never use a
 * socket, because its worker has the settings and the reboot command of another installation.
 */
export function workerRoute({ cgroups, isInPod, host }: AgentEnvironment): WorkerRoute {
  if (/\/ringrift-agent\.service(?:\/|$)/m.test(cgroups))
    return host === "own" ? systemdSocket : { type: "none" };
  return isInPod && host === "mounted" ? sidecarSocket : { type: "child" };
}
