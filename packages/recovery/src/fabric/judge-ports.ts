// core: pure
import { gigabitText } from "@ringrift/presentation/internal";
import { clip, fabricLimits, type PortResult, validationLimits } from "@ringrift/protocol/internal";
import { bestOf, type Direction, networkLabels, type Rail, type RailPort, speedsOf } from "./rails.ts";
import { domainOf, isConfirmedBad, type Suspect, suspectsOf } from "./suspects.ts";

type Verdict = Pick<PortResult, "outcome" | "summary" | "paths">;

/** Low, because PCIe and host memory can limit a healthy adapter to about half of its link rate. */
const minLinkRatio = 0.4;

/** The results by node. */
export function judgePorts(rails: readonly Rail[]): ReadonlyMap<string, readonly PortResult[]> {
  const results = new Map<string, PortResult[]>();
  for (const rail of rails.toSorted((a, b) => a.index - b.index)) {
    const suspects = suspectsOf(rail);
    for (const port of [...rail.ports, ...rail.untestable]) {
      const verdict = verdictOf(rail, port, suspects);
      const result = {
        rail: rail.index,
        port: port.facts.name,
        ...verdict,
        summary: clip(verdict.summary, validationLimits.text),
        inBytesPerSecond: bestSpeed(port, "in"),
        outBytesPerSecond: bestSpeed(port, "out"),
      };
      results.set(port.node.id, [...(results.get(port.node.id) ?? []), result]);
    }
  }
  return results;
}

function verdictOf(rail: Rail, port: RailPort, suspects: ReadonlyMap<RailPort, Suspect>): Verdict {
  if (port.facts.problem !== undefined) return untested(port.facts.problem);
  if (rail.ports.length < fabricLimits.minNodes)
    return untested(
      `A rail needs ${fabricLimits.minNodes} nodes with the same setup, and this one has ${rail.ports.length}: ${port.node.endpoint.setup}.`,
    );
  const suspect = suspects.get(port);
  if (suspect !== undefined) return judgeSuspect(rail, suspect);
  const { linkBytesPerSecond: link = 0 } = port.node.endpoint;
  if (rail.expectedBytesPerSecond < minLinkRatio * link)
    return untested(
      `Even the fastest pairs reach only ${gigabitText(rail.expectedBytesPerSecond)} on links of ${gigabitText(link)}. Check the switches, the PCIe links and rdma.args.`,
    );
  const paths = [...new Set([...port.in.keys(), ...port.out.keys()])]
    .flatMap((other) => (suspects.has(other) ? [] : slowPath(rail, port, other)))
    .slice(0, fabricLimits.paths);
  return { outcome: "passed", summary: "", ...(paths.length > 0 && { paths }) };
}

function judgeSuspect(rail: Rail, { port, unproven, partners, company }: Suspect): Verdict {
  const bad = unproven.filter(
    (way) => partners.length > 0 && partners.every((partner) => isConfirmedBad(rail, port[way].get(partner))),
  );
  const domain = domainOf(port.node);
  if (bad.length > 0) {
    const symptoms = bad.map(
      (way) => `${way === "in" ? "Receives" : "Sends"} ${speedText(rail, bestSpeed(port, way))}`,
    );
    const isAlone = domain !== undefined && !partners.some(({ node }) => domainOf(node) === domain);
    const doubt = isAlone ? ` Neither is in ${domain}, so its uplinks are not ruled out.` : "";
    const names = partners.map(({ node }) => node.id).join(" and ");
    return {
      outcome: "failed",
      summary: `${symptoms.join(". ")}. Tested with ${names}, which passed.${doubt}`,
    };
  }
  // Its own attempts have the real error. A partner only sees that nothing listens.
  const problems = [...port.out.values(), ...port.in.values()].flat().filter((each) => "problem" in each);
  const wasMeasured = unproven.some((way) => bestSpeed(port, way) !== undefined);
  if (company === null || !wasMeasured)
    return untested(problems[0]?.problem ?? "The results with different partners did not agree.");
  const who =
    company === "rail"
      ? "Most ports of this rail"
      : `${company} neighboring ports${domain ? ` (${domain})` : ""}`;
  return untested(
    `${who} are slow or unreachable, so none is blamed. Check their switches and configuration.`,
  );
}

/** The same sentence for both ends. */
function slowPath(rail: Rail, one: RailPort, other: RailPort): readonly string[] {
  const [a, b] = one.node.id < other.node.id ? [one, other] : [other, one];
  const [forth, back] = [a.out.get(b), b.out.get(a)].map((each) =>
    isConfirmedBad(rail, each) ? bestOf(each) : null,
  );
  const speed = forth ?? back;
  if (speed == null) return [];
  const [from, to] = (forth === null ? [b, a] : [a, b]).map(placeText);
  const path = forth !== null && back !== null ? `between ${from} and ${to}` : `from ${from} to ${to}`;
  const text = `Rail ${rail.index}: the path ${path} carries ${speedText(rail, speed)}. Both ports passed with other partners, so check the links between their switches.`;
  return [clip(text, validationLimits.text)];
}

function placeText({ node: { id, labels } }: RailPort): string {
  const place = networkLabels.flatMap((name) =>
    labels[name] === undefined ? [] : `${name}=${labels[name]}`,
  );
  return place.length === 0 ? id : `${id} (${place.join(", ")})`;
}

function speedText({ expectedBytesPerSecond: expected }: Rail, speed: number = 0): string {
  return speed === 0
    ? "no data"
    : `${gigabitText(speed)}, ${Math.floor((100 * speed) / expected)}% of the expected ${gigabitText(expected)}`;
}

function bestSpeed(port: RailPort, way: Direction): number | undefined {
  const speeds = speedsOf([...port[way].values()].flat());
  return speeds.length === 0 ? undefined : Math.max(...speeds);
}

function untested(summary: string): Verdict {
  return { outcome: "could_not_test", summary };
}
