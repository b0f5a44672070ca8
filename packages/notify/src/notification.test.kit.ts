import type { Alert, Notification } from "@ringrift/protocol";
import type { MessageContext } from "./message.ts";
import type { ReceiverRules } from "./plan/due-message.ts";

/** Any moment: 18 December 2026, 02:14 in UTC. */
export const began = 1_797_560_040;

export function alert(node: string | null, fields: Partial<Alert> = {}): Alert {
  return {
    kind: "gpu_lost",
    subject: "gpu:0000:65:00.0",
    severity: "critical",
    summary: "GPU 5 fell off the bus (Xid 79)",
    action: "Drain the node, then reboot it.",
    evidence: "NVRM: Xid (PCI:0000:65:00): 79, pid=4242, GPU has fallen off the bus",
    id: `k${(node ?? "cluster").replace(/[^a-z0-9]/g, "")}000000000`.slice(0, 10),
    node,
    state: "firing",
    since: began,
    ageSeconds: 0,
    presentSeconds: 0,
    goneSeconds: null,
    returns: 0,
    explainedBy: null,
    told: true,
    notification: null,
    ...fields,
  };
}

export function notification(fields: Partial<Notification> = {}): Notification {
  const { kind, subject, severity, summary, action, evidence } = alert("gpu-03");
  return {
    kind,
    subject,
    severity,
    summary,
    action,
    evidence,
    id: "k3f9a8b7c6",
    node: "gpu-03",
    since: began,
    ageSeconds: 10,
    grownAt: 0,
    nodes: 1,
    names: ["gpu-03"],
    lastedSeconds: 2880,
    isOver: false,
    deliveries: [],
    ...fields,
  };
}

export const context: MessageContext = {
  cluster: "prod-h100",
  pageUrl: "https://health.example.org",
  timeZone: "UTC",
  wallSeconds: began + 2880,
  effects: ["The node is unhealthy.", "Job 88121 ended."],
  command: "scontrol update nodename=gpu-03 state=drain reason='GPU 5 fell off the bus (Xid 79)'",
  isRepeat: false,
};

export const slackRules: ReceiverRules = {
  name: "slack",
  severity: "warning",
  remindSeconds: 4 * 3600,
  isQuiet: false,
  timeZone: null,
};
