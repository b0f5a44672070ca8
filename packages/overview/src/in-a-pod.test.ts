import { homeSteps } from "@ringrift/api/internal";
import { createHost, type Host } from "@ringrift/api/test-kit";
import { member } from "@ringrift/cluster-state/test-kit";
import { createFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";

const ownHost = { address: null, joinOptions: "--servers ws://10.0.0.5:8790/mesh", isInPod: true };
const find = "kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=";

function withStopped(stopped: readonly string[], isInPod = true): Host {
  const ids = ["a", "b", "c"];
  const members = ids.map((id) => member(id, { address: "10.0.0.7" }));
  const host = createHost({ members, ownHost: () => ({ ...ownHost, isInPod }) });
  for (const id of ids) host.report(id, { gpus: [] });
  host.at(1);
  const down = { link: "down", hostAnswers: true, lastSeenSeconds: 70 } as const;
  host.mesh.members = members.map((one) => (stopped.includes(one.id) ? { ...one, ...down } : one));
  for (const second of [2, 72]) host.at(second);
  for (const id of ids) if (!stopped.includes(id)) host.report(id, { gpus: [] });
  host.at(73);
  return host;
}

describe("a server in a pod", () => {
  it("offers kubectl for an agent that stopped, and to forget its node", () => {
    const { overview } = withStopped(["a"]);
    expect(overview.status().headline.text).toMatch(
      /spec.nodeName=a`.* permanently removed: ringrift forget a\b/,
    );
    expect(overview.live(null).needs[0]?.steps?.[0]).toEqual({
      type: "task",
      isNext: true,
      text: "Find the agent's pod:",
      command: `${find}a`,
    });
    expect(withStopped(["a"], false).overview.status().headline.text).toContain("systemctl restart");
  });

  it("shows several agents that stopped as one cause", () => {
    expect(withStopped(["a", "b"]).overview.live(null).needs).toMatchObject([
      { nodes: ["a", "b"], fault: { action: expect.stringContaining(`${find}NODE`) } },
    ]);
  });

  it("offers kubectl for an agent that is refused", () => {
    const host = withStopped([]);
    host.mesh.members = [member("a", { link: "down" })];
    const fault = createFault("agent_refused", "node", "", {
      action: "Run `systemctl reload ringrift-agent`.",
    });
    host.overview.onMeshEvent({
      type: "refused",
      refusal: { nodeId: "a", address: "10.0.0.7", fault, lastsSeconds: 40 },
    });
    host.at(74);
    const [shown] = host.overview.node("a")?.faults ?? [];
    expect(shown).toMatchObject({ kind: "agent_refused", action: expect.stringContaining(`${find}a`) });
    expect(shown?.action).not.toContain("systemctl");
  });

  it("says in the status and on the page that each node gets an agent by itself", () => {
    const [watch] = homeSteps({ nodes: [], hasSteps: false, hasReceivers: false, ownHost });
    for (const step of [watch, withStopped([]).overview.status().firstRun?.steps[0]]) {
      expect(step?.text).toContain("An agent runs on every");
      expect(step?.commands[0]?.command).toMatch(/^kubectl get pods .*component=agent/);
    }
  });
});
