// core: pure
import type { Fault } from "@ringrift/protocol";
import { catalogEntry, clip, maxTextLength, naturalOrder, remedyText } from "@ringrift/protocol/internal";
import { labelOfDomain, wholeCluster } from "./failure-domains.ts";
import { shortNodeList } from "./outage-text.ts";

export function portOf({ subject }: Pick<Fault, "subject">): string | undefined {
  return subject.startsWith("port:") ? subject.slice("port:".length) : undefined;
}

/** Such as "mlx5_4 is down on 18 of 18 nodes in rack r3". */
export function sharedFaultText(
  example: Fault,
  nodes: readonly string[],
  domain: string,
  total: number,
): Pick<Fault, "summary" | "action" | "remedy" | "evidence"> {
  const { symptom = example.kind, ofPort, remedy = [] } = catalogEntry(example.kind)?.shared ?? {};
  const port = portOf(example)?.replace(/[/:]1$/, "");
  const what = port && ofPort ? `${port} ${ofPort}` : symptom;
  return {
    summary: clip(`${what} on ${nodes.length} of ${total} nodes in ${domainName(domain)}`, maxTextLength),
    action: remedyText(remedy),
    remedy,
    evidence: clip(`Affected: ${shortNodeList(nodes.toSorted(naturalOrder))}`, maxTextLength),
  };
}

function domainName(domain: string): string {
  if (domain === wholeCluster) return "the cluster";
  const label = labelOfDomain(domain);
  return `${label === "nvlink_domain" ? "NVLink domain" : label} ${domain.slice(label.length + 1)}`;
}
