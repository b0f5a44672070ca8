// core: pure
import { type Fault, naturalOrder } from "@ringrift/protocol";
import { clip, maxTextLength, type ShareableKind } from "@ringrift/protocol/internal";
import { labelOfDomain, wholeCluster } from "./failure-domains.ts";
import { shortNodeList } from "./outage-text.ts";

const leaf = "Check the switch that these ports connect to, including its power and uplinks.";
const nvSwitch = "Check the NVLink switch trays and the fabric manager of these nodes.";
const cooling = "Check the cooling that these nodes share: inlet temperature, airflow and coolant flow.";

/** `ofPort` follows the name of a port. */
const texts: Readonly<Record<ShareableKind, { symptom: string; ofPort?: string; action: string }>> = {
  port_down: { symptom: "Network ports are down", ofPort: "is down", action: leaf },
  port_not_ready: {
    symptom: "Network ports are not ready",
    ofPort: "is not ready",
    action: "Check the subnet manager (sminfo), and the uplinks of the switch that these ports connect to.",
  },
  port_slow: { symptom: "Network ports are slow", ofPort: "is slow", action: leaf },
  port_errors: { symptom: "Network ports have errors", ofPort: "has errors", action: leaf },
  port_flapping: { symptom: "Network ports are flapping", ofPort: "is flapping", action: leaf },
  nvlink_down: { symptom: "NVLinks are down", action: nvSwitch },
  nvlink_errors: { symptom: "NVLinks have errors", action: nvSwitch },
  nvlink_fabric_error: { symptom: "The NVLink fabric has errors", action: nvSwitch },
  gpu_overheating: { symptom: "GPUs are overheating", action: cooling },
  cpu_overheating: { symptom: "CPUs are overheating", action: cooling },
  gpu_slowed: {
    symptom: "GPUs are throttled",
    action: "Check the power that these nodes share: feeds, PDUs, power shelves and power caps.",
  },
};

export function portOf({ subject }: Pick<Fault, "subject">): string | undefined {
  return subject.startsWith("port:") ? subject.slice("port:".length) : undefined;
}

/** Such as "mlx5_4 is down on 18 of 18 nodes in rack r3". */
export function sharedFaultText(
  example: Fault,
  nodes: readonly string[],
  domain: string,
  total: number,
): Pick<Fault, "summary" | "action" | "evidence"> {
  const { symptom, ofPort, action } = texts[example.kind as ShareableKind];
  const port = portOf(example)?.replace(/[/:]1$/, "");
  const what = port && ofPort ? `${port} ${ofPort}` : symptom;
  return {
    summary: clip(`${what} on ${nodes.length} of ${total} nodes in ${domainName(domain)}`, maxTextLength),
    action,
    evidence: clip(`Affected: ${shortNodeList(nodes.toSorted(naturalOrder))}`, maxTextLength),
  };
}

function domainName(domain: string): string {
  if (domain === wholeCluster) return "the cluster";
  const label = labelOfDomain(domain);
  return `${label === "nvlink_domain" ? "NVLink domain" : label} ${domain.slice(label.length + 1)}`;
}
