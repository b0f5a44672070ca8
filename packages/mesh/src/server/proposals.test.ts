import { Counts } from "@ringrift/mesh-link/internal";
import { expect, it } from "vitest";
import type { Elector } from "../elector.ts";
import { Proposals } from "./proposals.ts";
import type { ServerLinks } from "./server-links.ts";

/** Proposes at a leader whose lease has lapsed, and applies `change` while the proposal is waiting. */
async function proposeWithoutLease(change: {
  leader?: string;
  hasLease?: boolean;
  now?: number;
}): Promise<string> {
  const state = { leader: "a", hasLease: false, now: 0 };
  const proposals = new Proposals({
    mesh: { nodeId: "server-a", applyProposal: (value, proposal) => value + proposal, log: () => undefined },
    voter: "a",
    elector: {
      view: () => ({ leader: state.leader }),
      leaseHeld: () => state.hasLease,
      agreed: () => ({ value: "old", stamp: "1.1", confirmed: true }),
      agree: async (value: string) => ({ value, stamp: "1.2", confirmed: true }),
    } as unknown as Elector,
    links: {} as ServerLinks,
    dropped: new Counts(),
    assertLeader: () => {
      if (!state.hasLease) throw new Error("no lease");
    },
    now: () => state.now,
  });
  setImmediate(() => Object.assign(state, change));
  return (await proposals.propose("+new")).value;
}

it("applies a change once the lease is renewed", async () => {
  expect(await proposeWithoutLease({ hasLease: true })).toBe("old+new");
});

it.each([{ leader: "b" }, { now: 3_000 }])(
  "rejects the change with a definite outcome after %j",
  async (change) => {
    await expect(proposeWithoutLease(change)).rejects.toMatchObject({ code: "NO_LEADER" });
  },
);
