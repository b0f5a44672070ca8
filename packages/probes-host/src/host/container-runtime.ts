import { statSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import {
  type Check,
  type Clock,
  followLinks,
  type Judgement,
  noResult,
  reading,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord, withRemedy } from "@ringrift/protocol/internal";
import { createHeldSockets, type HeldSocket, type SocketRoots } from "./held-socket.ts";

/** What the socket of one runtime answered. */
export interface RuntimeAnswer {
  readonly runtime: string;
  /** Not asked were those that systemd would have started for it: `stopped`, `failed` and, where that is not known, `unsure`. */
  readonly answer: "alive" | "silent" | "refused" | "denied" | HeldSocket["state"];
  /** The service that systemd would have started. */
  readonly service?: string;
}

interface Runtime {
  readonly runtime: string;
  /** From /run. */
  readonly socket: string;
  readonly request: string;
  isAnswer(text: string): boolean;
}

/**
 * How gRPC begins: the preface of HTTP/2 and settings without any, to which a server answers with its own. Merely to accept says
 * nothing, since the kernel accepts for a process that hangs.
 */
const settingsFrame = 4;
const grpc = {
  request: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0",
  // The fourth byte is the kind of the frame.
  isAnswer: (text: string) => text.charCodeAt(3) === settingsFrame,
};

const runtimes: readonly Runtime[] = [
  {
    runtime: "docker",
    socket: "docker.sock",
    request: "GET /_ping HTTP/1.0\r\nHost: docker\r\n\r\n",
    isAnswer: (text) => /^HTTP\/1\.\d 200 /.test(text),
  },
  { runtime: "containerd", socket: "containerd/containerd.sock", ...grpc },
  { runtime: "cri-o", socket: "crio/crio.sock", ...grpc },
  { runtime: "cri-dockerd", socket: "cri-dockerd.sock", ...grpc },
  // These bring a containerd of their own, which may run beside that of Docker. RKE2 uses the folder of k3s.
  { runtime: "k3s-containerd", socket: "k3s/containerd/containerd.sock", ...grpc },
  { runtime: "k0s-containerd", socket: "k0s/containerd.sock", ...grpc },
  { runtime: "microk8s-containerd", socket: "../var/snap/microk8s/common/run/containerd.sock", ...grpc },
];

/** Where the runtime has no unit of its own name. */
const advice: Readonly<Record<string, string>> = {
  "cri-dockerd": "Run: systemctl status cri-docker docker",
  "k3s-containerd":
    "Run: systemctl status 'k3s*' 'rke2*'. These services manage containerd, which logs to /var/lib/rancher/*/agent/containerd/containerd.log.",
  "k0s-containerd": "Run: k0s status; systemctl status 'k0s*'. k0s manages containerd.",
  "microk8s-containerd": "Run: microk8s inspect; systemctl status snap.microk8s.daemon-containerd",
};

export const answerMs = 2000;
const maxAnswerBytes = 4096;

const askAsRoot = [
  advise.task("Add the agent's user to the group that owns the socket, or run the agent as root."),
];

function faultsOf({ runtime, answer, service = runtime }: RuntimeAnswer): Fault[] {
  const subject = `runtime:${runtime}`;
  switch (answer) {
    case "alive":
      return [];
    case "silent":
      return [
        createFault(
          "container_runtime_down",
          subject,
          `${runtime} did not respond within ${answerMs / 1000} s`,
        ),
      ];
    case "refused":
      return [
        createFault(
          "container_runtime_down",
          subject,
          `${runtime} is not running: connection refused on its socket`,
        ),
      ];
    case "denied":
      return [noResult(subject, `Permission denied on the ${runtime} socket`, askAsRoot)];
    case "stopped":
      return [
        createFault("container_runtime_down", subject, `${runtime} is stopped; systemd starts it on demand`, {
          severity: "info",
          remedy: [
            advise.note(
              `No action required if it was stopped intentionally. Otherwise, run: systemctl start ${shellWord(service)}`,
            ),
          ],
        }),
      ];
    case "failed":
      return [
        createFault("container_runtime_down", subject, `${runtime} is not running: ${service} has failed`),
      ];
    case "unsure":
      return [
        noResult(subject, `Failed to determine whether ${runtime} is running`, [
          advise.task(
            `Run: systemctl status ${shellWord(service)}. The check avoids connecting because that could trigger socket activation.`,
          ),
        ]),
      ];
  }
}

function isDown(answer: RuntimeAnswer["answer"]): boolean {
  return answer === "silent" || answer === "refused" || answer === "failed";
}

/** A distribution that was stopped leaves its socket, and jobs may use another runtime. That of MicroK8s even outlives a reboot. */
function mayBeLeftOver({ runtime, answer }: RuntimeAnswer, all: readonly RuntimeAnswer[]): boolean {
  if (answer === "silent") return false;
  return runtime === "microk8s-containerd" || all.some((other) => !isDown(other.answer));
}

export function judgeRuntimes(answers: readonly RuntimeAnswer[]): Judgement {
  if (answers.length === 0)
    return { faults: [], absence: "not_applicable", reason: "no container runtime socket found" };
  return {
    faults: answers.flatMap((answer) => {
      const action = isDown(answer.answer) ? advice[answer.runtime] : undefined;
      if (action === undefined) return faultsOf(answer);
      const more = mayBeLeftOver(answer, answers) && ({ severity: "warning" } as const);
      return faultsOf(answer).map((fault) => ({ ...withRemedy(fault, [advise.task(action)]), ...more }));
    }),
    reason: answers.map(({ runtime }) => `${runtime} is responding`).join("; "),
    // The other results come from systemd, without connecting to the socket.
    accesses: answers
      .filter(({ service }) => service === undefined)
      .map(({ runtime, answer }) => ({
        source: "container runtime",
        subject: `runtime:${runtime}`,
        isReadable: answer !== "denied",
      })),
    details: { answers: answers.map((each) => ({ ...each })) },
    measures: answers.map(({ runtime, answer }) => ({
      name: "container_runtime_up",
      labels: { runtime },
      value: answer === "alive" ? 1 : isDown(answer) ? 0 : null,
      // One that was stopped on purpose is not down, for which a rule of Prometheus would call a person.
      ...(answer === "stopped" ? { absence: "not_applicable" as const } : {}),
    })),
  };
}

/** Connects, asks, and waits for the first bytes of the answer. */
export function askRuntime(
  path: string,
  { runtime, request, isAnswer }: Omit<Runtime, "socket">,
  waitMs: number = answerMs,
): Promise<RuntimeAnswer> {
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(path);
    const finish = (answer: RuntimeAnswer["answer"]): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ runtime, answer });
    };
    const timer = setTimeout(() => finish("silent"), waitMs);
    socket.on("connect", () => socket.write(request, "latin1"));
    socket.on("data", (chunk) => {
      text += chunk.toString("latin1");
      if (isAnswer(text)) finish("alive");
      else if (text.includes("\r\n") || text.length > maxAnswerBytes) finish("silent");
    });
    socket.on("error", (error: NodeJS.ErrnoException) =>
      finish(error.code === "EACCES" || error.code === "EPERM" ? "denied" : "refused"),
    );
    socket.on("close", () => finish("silent"));
  });
}

/** What is the same for all paths to one file; null where there is none to be seen. */
function fileAt(path: string): string | null {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats === undefined ? null : `${stats.dev} ${stats.ino}`;
  } catch {
    return null;
  }
}

interface RuntimeNeeds extends SocketRoots, Clock {
  readonly systemctl?: string;
}

export const containerRuntimeCheck: Check<RuntimeNeeds> = {
  name: "container-runtime",
  title: "Container runtime",
  reads:
    "/run/docker.sock, /run/containerd/containerd.sock, /run/crio/crio.sock, and the sockets of cri-dockerd, k3s, RKE2, k0s and MicroK8s: runtime responsiveness",
  intervalSeconds: 30,
  timeoutSeconds: 10,
  cost: "under 0.3 ms per runtime; if the service is stopped, systemctl at most every 15 minutes",
  faults: ["container_runtime_down"],
  readings: [reading("container_runtime_up", "1 if the container runtime is responding", "runtime")],
  start,
};

function start(roots: RuntimeNeeds): Started {
  const { nowSeconds, systemctl } = roots;
  const { runRoot, hostRoot } = roots;
  const heldBySystemd = createHeldSockets(roots, nowSeconds, systemctl);
  return {
    async check(signal) {
      const answers: RuntimeAnswer[] = [];
      const asked = new Set<string>();
      for (const runtime of runtimes) {
        // Podman offers its socket under docker's name, by an absolute link.
        const path = followLinks(hostRoot, join(runRoot, runtime.socket));
        const file = fileAt(path);
        // People link the usual place to the socket of k3s, for programs that know no other.
        if (file === null || asked.has(file)) continue;
        asked.add(file);
        const held = await heldBySystemd(path, signal);
        if (held === null) answers.push(await askRuntime(path, runtime));
        else answers.push({ runtime: runtime.runtime, answer: held.state, service: held.service });
      }
      return { judgement: judgeRuntimes(answers) };
    },
  };
}
