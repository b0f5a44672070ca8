// core: pure
import { type LiveHome, type NextStep, type NodeHealth, shellWord } from "@ringrift/protocol";

/** The host of this server. */
export interface OwnHost {
  /** For other hosts, while they do not reach the server; null where it has none. */
  readonly address: string | null;
  /** With which an agent of another host joins; null where only this host reaches the server. */
  readonly joinOptions: string | null;
  /** The command that prints a line for other hosts, where `ringrift up` looks after this server. */
  readonly inviteCommand?: string | undefined;
  /** The server runs in Kubernetes, which starts the agents. */
  readonly isInPod?: boolean;
}

const message: NextStep = {
  title: "Get a message when a node has a fault",
  text: "Then `ringrift notify test` sends a first one.",
  commands: [
    { label: "Slack", command: "ringrift notify add slack URL" },
    {
      label: "E-mail",
      command: 'ringrift notify add email "smtp://mail.example.org?from=gpu@example.org&to=you@example.org"',
    },
  ],
};

const ownAgent: Omit<NextStep, "title"> = {
  text: "Start the agent on the host of this server.",
  commands: [{ label: "", command: "ringrift agent" }],
};

const demo: NextStep = {
  title: "See the demo: 12 GPU nodes and their faults",
  text: "It runs on this host, beside this cluster. It changes nothing here.",
  commands: [{ label: "", command: "ringrift demo" }],
};

/** Nobody reaches its page in the pod of a server. */
function demoOn({ isInPod }: OwnHost): readonly NextStep[] {
  return isInPod === true ? [] : [demo];
}

/**
 * What to do after the first start without GPUs, with the commands as people type them.
 *
 * @param hasReceivers Somebody gets messages already.
 */
export function nextSteps(ownHost: OwnHost, hasReceivers: boolean): readonly NextStep[] {
  return [addNode(ownHost), ...(hasReceivers ? [] : [message]), ...demoOn(ownHost)];
}

export interface StepFacts {
  readonly nodes: readonly NodeHealth[];
  /** A job has told its steps. */
  readonly hasSteps: boolean;
  readonly ownHost: OwnHost;
  readonly hasReceivers: boolean;
}

/** The steps from the first start to a cluster that tells people of faults and stuck jobs, and which are done. */
export function homeSteps({ nodes, hasSteps, ownHost, hasReceivers }: StepFacts): LiveHome["steps"] {
  const watch = {
    ...(ownHost.joinOptions === null ? ownAgent : addNode(ownHost)),
    title: "Watch a node",
    name: "watch",
    isDone: nodes.length > 0,
  };
  const tell = { ...message, title: "Get messages about faults", name: "message", isDone: hasReceivers };
  if (nodes.length === 0) return [watch, tell];
  if (nodes.every(({ gpus }) => gpus?.length === 0))
    return [
      watch,
      { ...addNode(ownHost), name: "gpus", isDone: false },
      tell,
      ...demoOn(ownHost).map((step) => ({ ...step, name: "demo", isDone: false })),
    ];
  return [
    watch,
    tell,
    { ...addNode(ownHost), title: "Add a node", name: "node", isDone: nodes.length > 1 },
    { ...jobSteps(nodes[0]?.endpoint?.port), name: "job", isDone: hasSteps },
  ];
}

/** What a training script needs to report its steps. */
export const watchLines = ["import ringrift", "for batch in ringrift.watch(loader):"] as const;

/** Fetches the Python module from an agent; from that of the same node unless given. */
export function fetchModule(host = "127.0.0.1", port = 8791): string {
  const url = `http://${host.includes(":") ? `[${host}]` : host}:${port}/ringrift.py`;
  // Some shells take brackets for a pattern.
  return `curl -O ${shellWord(url)}`;
}

function jobSteps(port: number | undefined): NextStep {
  return {
    title: "See the steps of a job",
    text: "With one line, a job shows its steps here, and which rank holds it up.",
    commands: [
      { label: "On the node, beside the script", command: fetchModule(undefined, port) },
      { label: "In the script", command: watchLines.join("\n") },
    ],
  };
}

function addNode({ address, joinOptions, inviteCommand, isInPod }: OwnHost): NextStep {
  const title = "Add a node with GPUs";
  if (isInPod === true)
    return {
      title,
      text: "Each node of Kubernetes gets an agent by itself, if it matches `agent.nodeSelector` of the Helm chart. This lists the agents:",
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
      text: "On the host of the server, this prints the line to run on the new node.",
      commands: [{ label: "", command: inviteCommand }],
    };
  if (joinOptions === null)
    return {
      title,
      text: "Stop `ringrift start` with Ctrl-C, and start it so that other nodes reach it. It prints what to type there.",
      commands: [{ label: "", command: `ringrift start --host ${shellWord(address ?? "ADDRESS")}` }],
    };
  return {
    title,
    text: "Install the same package there, copy the key or the certificate, and start the agent.",
    commands: [{ label: "", command: `ringrift agent ${joinOptions}` }],
  };
}
