import type { StatusDocument } from "@ringrift/protocol";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Member } from "../harness/cluster/cluster.ts";
import { Truth } from "../harness/faults/truth.ts";

/** A server that says of two agents what it is told to say. */
function server(title: string, states: readonly string[], fields: Partial<StatusDocument> = {}): Member {
  const status = {
    node: { role: "server" },
    headline: { severity: "critical", title },
    nodes: states.map((state, index) => ({ id: `agent-${index + 1}`, state })),
    pipeline: { state: "running", text: "" },
    level: "HEALTHY",
    score: 100,
    timestamp: 1_800_000_000,
    ...fields,
  } as unknown as StatusDocument;
  return { id: "server-1", status: async () => status } as unknown as Member;
}
const agents = ["agent-1", "agent-2"].map((id) => ({ id }) as Member);

describe("the truth about agents", () => {
  let now = 0;
  let truth: Truth;
  beforeEach(() => {
    vi.spyOn(performance, "now").mockImplementation(() => now);
    truth = new Truth(agents);
    now += 20_000;
  });
  const wrong = async (...asked: Parameters<typeof server>): Promise<string[]> => {
    await truth.ask([server(...asked)]);
    return truth.result.wrong.map(({ says }) => says.slice(13));
  };

  it("finds nothing wrong with a server that knows it", async () => {
    expect(await wrong("All 2 nodes are usable", ["healthy", "healthy"])).toEqual([]);
    truth.note("agent-2", false);
    now += 20_000;
    expect(await wrong("1 of 2 nodes needs attention", ["healthy", "offline"])).toEqual([]);
  });

  it("notices a living agent that is called offline, and a dead one that is called healthy", async () => {
    truth.note("agent-2", false);
    now += 20_000;
    expect(await wrong("1 of 2 nodes needs attention", ["offline", "healthy"])).toEqual([
      "agent-1 is offline, and its agent runs",
      "agent-2 is healthy, and its agent is dead",
    ]);
  });

  it("notices a first line that counts wrong, a bad score and a pause without a cause", async () => {
    const pipeline = { state: "paused", text: "Training is paused: 100 %." } as StatusDocument["pipeline"];
    expect(await wrong("2 of 2 nodes need attention", ["healthy", "healthy"], { pipeline })).toEqual([
      '"2 of 2 nodes need attention", and 0 agents are dead',
      "Training is paused: 100 %.",
    ]);
    truth = new Truth(agents);
    now += 20_000;
    expect(
      await wrong("All 2 nodes are usable", ["healthy", "healthy"], { level: "CRITICAL", score: 39 }),
    ).toEqual(["score 39, CRITICAL"]);
  });

  it("lets a change take its time, and what is unknown be unknown", async () => {
    truth.note("agent-2", false);
    now += 7_000;
    expect(await wrong("All 2 nodes are usable", ["healthy", "healthy"])).toEqual([]);
    now += 12_000;
    expect(await wrong("1 of 2 nodes needs attention", ["unknown", "unknown"])).toEqual([]);
  });
});
