import { RingRiftError } from "@ringrift/protocol";
import { maxAgreedLength } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { cleanupProposal } from "./cleanup.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import { maxAcknowledged, type Proposal } from "./proposal-schema.ts";
import { maxSilences } from "./silences.ts";
import { readDecisions } from "./value.ts";

const now = 1_800_000_000;
const ids = Array.from({ length: maxAcknowledged + 1 }, (_, index) => index.toString(16).padStart(10, "0"));
const [first = "", second = "", third = ""] = ids;

const applied = (value: string, ...proposals: readonly Proposal[]): string =>
  proposals.reduce((before, proposal) => applyProposal(before, proposalText(proposal)), value);
const acknowledge = (
  alerts: readonly string[],
  reason = "replacing the power supply",
  by = "anna",
): Proposal => ({
  type: "acknowledge",
  alerts,
  by,
  reason,
  at: now,
});
const silence = (fields: Partial<Extract<Proposal, { type: "silence" }>>): Proposal => ({
  type: "silence",
  id: "ab3d",
  by: "anna",
  reason: "work on the rack",
  at: now,
  until: now + 3600,
  ...fields,
});
const codeOf = (act: () => unknown): string | null => {
  try {
    act();
    return null;
  } catch (error) {
    return error instanceof RingRiftError ? error.code : "no RingRiftError";
  }
};

const acknowledgements = (value: string) => readDecisions(value).acknowledged;
const silences = (value: string) => readDecisions(value).silences;

describe("an acknowledgement", () => {
  it("records the operator and reason for several alerts until it is removed", () => {
    const value = applied("", acknowledge([first, second]), acknowledge([third], "ordered a new one", "ben"));
    expect([...acknowledgements(value)]).toEqual([
      [first, { by: "anna", reason: "replacing the power supply", at: now }],
      [second, { by: "anna", reason: "replacing the power supply", at: now }],
      [third, { by: "ben", reason: "ordered a new one", at: now }],
    ]);
    const less = applied(value, { type: "unacknowledge", alerts: [first, third] });
    expect([...acknowledgements(less).keys()]).toEqual([second]);
  });

  it("is idempotent, and is replaced by a newer one", () => {
    const value = applied("", acknowledge([first]));
    expect(applied(value, acknowledge([first]))).toBe(value);
    const renewed = applied(value, { ...acknowledge([first]), at: now + 9 } as Proposal);
    expect(acknowledgements(renewed).get(first)?.at).toBe(now + 9);
    expect(applied(value, { type: "unacknowledge", alerts: [second] })).toBe(value);
    const newer = acknowledgements(applied(value, acknowledge([first], "", "ben")));
    expect([...newer]).toEqual([[first, { by: "ben", reason: "", at: now }]]);
  });

  it("is rejected for more than 300 alerts", () => {
    const value = applied("", acknowledge(ids.slice(0, 300)));
    expect(codeOf(() => applied(value, acknowledge(ids.slice(300))))).toBe("TOO_MANY_ACKNOWLEDGED");
    expect(acknowledgements(applied(value, acknowledge(ids.slice(299, 300), "", "ben"))).size).toBe(300);
  });
});

describe("a silence", () => {
  it("stores its matchers, operator and expiry", () => {
    const value = applied(
      "",
      silence({ node: "gpu-0*", label: "rack=r12" }),
      silence({ id: "x", kind: "gpu_lost" }),
    );
    expect(silences(value)).toEqual([
      {
        id: "ab3d",
        node: "gpu-0*",
        label: "rack=r12",
        by: "anna",
        reason: "work on the rack",
        at: now,
        until: now + 3600,
      },
      { id: "x", kind: "gpu_lost", by: "anna", reason: "work on the rack", at: now, until: now + 3600 },
    ]);
    expect(silences(applied(value, { type: "end_silence", id: "ab3d" })).map(({ id }) => id)).toEqual(["x"]);
    expect(applied(value, { type: "end_silence", id: "none" })).toBe(value);
  });

  it.each([
    ["nothing", {}],
    ["every node", { node: "*" }],
    ["every node behind another", { node: "gpu-1,*" }],
    ["every node, said three times", { node: "**", kind: "*", label: "rack=*" }],
  ])("is rejected when it matches %s", (_name, fields) => {
    expect(codeOf(() => applied("", silence(fields)))).toBe("SILENCE_FITS_ALL");
  });

  it("lists several nodes, including in the format of 0.4.0", () => {
    const value = applied("", silence({ node: "gpu-1,gpu-2" }));
    expect(silences(value)[0]?.node).toBe("gpu-1,gpu-2");
    expect(silences(value.replace("gpu-2", "gpu-2,*"))[0]?.node).toBe("gpu-1,gpu-2");
  });

  it("may match a fault kind on all nodes, for at most 30 days", () => {
    const wide = { node: "*", kind: "gpu_lost" };
    expect(silences(applied("", silence({ ...wide, until: now + 30 * 86_400 })))).toHaveLength(1);
    expect(codeOf(() => applied("", silence({ ...wide, until: now + 30 * 86_400 + 1 })))).toBe(
      "SILENCE_TOO_LONG",
    );
    expect(codeOf(() => applied("", silence({ ...wide, until: now })))).toBe("SILENCE_TOO_LONG");
  });
});

describe("the replicated state", () => {
  /** As after a bad week: each alert acknowledged for itself, and 100 silences. */
  function busy(): string {
    let value = "";
    for (const id of ids.slice(0, maxAcknowledged)) value = applied(value, acknowledge([id]));
    for (let index = 0; index < maxSilences; index += 1)
      value = applied(
        value,
        silence({ id: `s${index}`, node: `gpu-${index}`, reason: "waits for a new riser" }),
      );
    return value;
  }

  it("holds 300 acknowledgements and 100 silences, added one by one", () => {
    const value = busy();
    expect(acknowledgements(value).size).toBe(300);
    expect(silences(value)).toHaveLength(100);
    expect(codeOf(() => applied(value, silence({ id: "more", node: "gpu-1" })))).toBe("TOO_MANY_SILENCES");
  });

  it("rejects an oversized change with a next step, but can still shrink", () => {
    let value = busy();
    const retire = (): void => {
      for (let index = 0; index < 100; index += 1)
        value = applied(value, { type: "retire", node: `gpu-${index}`, reason: "x".repeat(200), at: now });
    };
    expect(retire).toThrow(/state is full.* the limit is 32768/);
    expect(codeOf(retire)).toBe("DECISIONS_FULL");
    expect(value.length).toBeLessThanOrEqual(maxAgreedLength);
    expect(silences(applied(value, { type: "end_silence", id: "s3" }))).toHaveLength(99);
  });

  it("is cleaned of obsolete acknowledgements and expired silences by the leader", () => {
    const value = applied("", acknowledge([first, second]), silence({ node: "a" }));
    const listed = [{ id: first }, { id: second }];
    expect(cleanupProposal(value, listed, now + 3599)).toBeNull();
    const proposal = cleanupProposal(value, listed.slice(1), now + 3600);
    if (proposal === null) throw new Error("nothing to tidy");
    const tidy = applied(value, proposal);
    expect([...acknowledgements(tidy).keys()]).toEqual([second]);
    expect(silences(tidy)).toEqual([]);
  });

  it("preserves the data of older and newer versions", () => {
    const future = {
      retired: {},
      mutes: 1,
      acks: [{ new: 1 }, ["anna", "", now, `${first} ${second}`, "phone"]],
      silences: [7, ["ab3d", "a", "", "", "anna", "", now, now + 60, "weekly"]],
    };
    const value = JSON.stringify(future);
    expect(acknowledgements(value).size).toBe(2);
    expect(silences(value)).toHaveLength(1);
    const after = applied(
      value,
      acknowledge([third], "", "ben"),
      { type: "unacknowledge", alerts: [first] },
      silence({ id: "x", node: "b" }),
      { type: "end_silence", id: "x" },
    );
    expect(JSON.parse(after)).toEqual({
      ...future,
      acks: [{ new: 1 }, ["anna", "", now, second, "phone"], ["ben", "", now, third]],
    });
    expect(readDecisions(after).retired.size).toBe(0);
  });
});
