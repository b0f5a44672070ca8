// core: pure

import type { OwnHost } from "@ringrift/cluster-state/internal";
import type { LiveHome, NodeHealth } from "@ringrift/protocol";
import { type NextStep, shellWord } from "@ringrift/protocol/internal";

const notifyStep: NextStep = {
  title: "Set up notifications",
  text: "Then run `ringrift notify test` to verify delivery.",
  commands: [
    { label: "Slack", command: "ringrift notify add slack URL" },
    {
      label: "Email",
      command: 'ringrift notify add email "smtp://mail.example.org?from=gpu@example.org&to=you@example.org"',
    },
  ],
};

const ownAgent: Omit<NextStep, "title"> = {
  text: "Start the agent on the server's host.",
  commands: [{ label: "", command: "ringrift agent" }],
};

const demo: NextStep = {
  title: "Try the demo: 12 simulated GPU nodes",
  text: "The demo runs on this host and does not affect this cluster.",
  commands: [{ label: "", command: "ringrift demo" }],
};

/** The demo's dashboard would be unreachable inside a server pod. */
function demoOn({ isInPod }: OwnHost): readonly NextStep[] {
  return isInPod === true ? [] : [demo];
}

/**
 * Next steps after a first start without GPUs, with ready-to-run commands.
 *
 * @param hasReceivers Whether a notification receiver is configured.
 */
export function nextSteps(ownHost: OwnHost, hasReceivers: boolean): readonly NextStep[] {
  return [addNode(ownHost), ...(hasReceivers ? [] : [notifyStep]), ...demoOn(ownHost)];
}

export interface StepFacts {
  readonly nodes: readonly NodeHealth[];
  /** Whether any job has reported training steps. */
  readonly hasSteps: boolean;
  readonly ownHost: OwnHost;
  readonly hasReceivers: boolean;
}

/** The setup checklist, from the first start to notifications for faults and stuck jobs. */
export function homeSteps({ nodes, hasSteps, ownHost, hasReceivers }: StepFacts): LiveHome["steps"] {
  const monitoring = {
    ...(ownHost.joinOptions === null ? ownAgent : addNode(ownHost)),
    title: "Monitor a node",
    name: "watch",
    isDone: nodes.length > 0,
  };
  const notify = { ...notifyStep, title: "Set up notifications", name: "message", isDone: hasReceivers };
  if (nodes.length === 0) return [monitoring, notify];
  if (nodes.every(({ gpus }) => gpus?.length === 0))
    return [
      monitoring,
      { ...addNode(ownHost), name: "gpus", isDone: false },
      notify,
      ...demoOn(ownHost).map((step) => ({ ...step, name: "demo", isDone: false })),
    ];
  return [
    monitoring,
    notify,
    { ...addNode(ownHost), title: "Add a node", name: "node", isDone: nodes.length > 1 },
    { ...jobSteps(nodes[0]?.endpoint?.port), name: "job", isDone: hasSteps },
  ];
}

/** What a training script needs to report its steps. */
export const watchLines = ["import ringrift", "for batch in ringrift.watch(loader):"] as const;

/** The command that downloads the Python module from an agent, by default the local one. */
export function fetchModule(host = "127.0.0.1", port = 8791): string {
  const url = `http://${host.includes(":") ? `[${host}]` : host}:${port}/ringrift.py`;
  // Some shells treat brackets as a glob pattern.
  return `curl -O ${shellWord(url)}`;
}

function jobSteps(port: number | undefined): NextStep {
  return {
    title: "Track training progress",
    text: "Wrap your data loader to see a job's steps and identify stalled ranks.",
    commands: [
      { label: "On the node, in the script's directory", command: fetchModule(undefined, port) },
      { label: "In the script", command: watchLines.join("\n") },
    ],
  };
}

function addNode({ address, joinOptions, inviteCommand, isInPod }: OwnHost): NextStep {
  const title = "Add a GPU node";
  if (isInPod === true)
    return {
      title,
      text: "An agent runs on every Kubernetes node that matches the Helm chart's `agent.nodeSelector`. To list the agents:",
      commands: [
        {
          label: "",
          command:
            "kubectl get pods -A -o wide -l app.kubernetes.io/name=ringrift,app.kubernetes.io/component=agent",
        },
      ],
    };
  if (inviteCommand !== undefined)
    return {
      title,
      text: "Run this on the server to print the join command for the new node.",
      commands: [{ label: "", command: inviteCommand }],
    };
  if (joinOptions === null)
    return {
      title,
      text: "Stop `ringrift start` with Ctrl-C and restart it on an address that other nodes can reach. It prints the command to run on them.",
      commands: [{ label: "", command: `ringrift start --host ${shellWord(address ?? "ADDRESS")}` }],
    };
  return {
    title,
    text: "Install the same package on the node, copy the key or certificate, and start the agent.",
    commands: [{ label: "", command: `ringrift agent ${joinOptions}` }],
  };
}
