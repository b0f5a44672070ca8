import type { NodeHealth } from "@ringrift/protocol";
import { parseRulesFile } from "@ringrift/rules/internal";
import { complete } from "@ringrift/rules/test-kit";
import { expect, it } from "vitest";
import { member, setUp, start } from "./orchestrator.test.kit.ts";
import { HealthCheckOrchestrator } from "./orchestrator.ts";

const rules = (text: string) => parseRulesFile(text, "rules.yaml", complete);

/** One healthy node, and one whose provider is down and for which a rule has found a fault. */
function cluster() {
  const kit = setUp();
  const { orchestrator } = kit;
  orchestrator.setRules(rules("rules:\n  errors: GPU_ERROR 1 times within 1h\n"));
  kit.members(0, member("alive"), member("alive", "gpu-2"), member("alive", "gpu-3"));
  for (const id of ["gpu-1", "gpu-2", "gpu-3"]) kit.report(0, "healthy", { provider: `of-${id}` }, id);
  orchestrator.markProviderDown("of-gpu-2", "no power");
  orchestrator.rules.replayEvents([{ name: "GPU_ERROR", node: "gpu-3", time: start }]);
  return kit;
}

const changes: Readonly<Record<string, (kit: ReturnType<typeof cluster>) => void>> = {
  "a report": ({ report }) => report(0, "unhealthy"),
  "a report that is dropped, but brings the time": ({ report }) => report(5, "unhealthy", { seq: 0 }),
  "the list of members": ({ members }) => members(0, member("down")),
  "one member": ({ orchestrator }) => orchestrator.applyMember(member("suspect"), start),
  time: ({ orchestrator }) => orchestrator.tick(start + 100),
  "nodes of an earlier run": ({ orchestrator }) =>
    orchestrator.restoreNodes([{ id: "gpu-9", knownSince: 0, lastSeenAt: 0, left: false }]),
  "a retirement": ({ orchestrator }) => orchestrator.retire("gpu-1", "sold"),
  "a provider that goes down": ({ orchestrator }) => orchestrator.markProviderDown("of-gpu-1", "fire"),
  "a provider that is back": ({ orchestrator }) => orchestrator.markProviderUp("of-gpu-2"),
  "other rules": ({ orchestrator }) => orchestrator.setRules(rules("rules: {}\n")),
  "an event that a rule counts": ({ orchestrator }) =>
    orchestrator.rules.replayEvents([{ name: "GPU_ERROR", node: "gpu-1", time: start }]),
};

it.each(Object.entries(changes))("the list of nodes shows %s at once", (_, change) => {
  const [asked, notAsked] = [cluster(), cluster()];
  const before = asked.orchestrator.getNodes();
  change(asked);
  change(notAsked);
  expect(asked.orchestrator.getNodes()).not.toEqual(before);
  expect(asked.orchestrator.getNodes()).toEqual(notAsked.orchestrator.getNodes());
});

it("composes the nodes once, and returns a separate list to each caller", () => {
  const { orchestrator } = cluster();
  const [first] = orchestrator.getNodes();
  (orchestrator.getNodes() as NodeHealth[]).reverse();
  expect(orchestrator.getNodes()[0]).toBe(first);
});

it("shows a listener the node states that match its event", () => {
  const seen: string[] = [];
  const orchestrator: HealthCheckOrchestrator = new HealthCheckOrchestrator({
    emit: ({ name }) => seen.push(`${name} ${orchestrator.getNodes()[0]?.link}`),
  });
  orchestrator.applyMember(member("alive"), start);
  orchestrator.applyMembers([member("down")], start + 1);
  expect(seen).toEqual(["NODE_UP alive", "NODE_DOWN down"]);
});
