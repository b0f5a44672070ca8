import { maxAgreedLength } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { applyProposal, proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";
import { readDecisions } from "./value.ts";

const at = 1_800_000_000.123;
const reason = (index: number): string => `${index}`.padEnd(200, "x");
const node = (index: number): string => `gke-training-a3-highgpu-spot-pool-7f3a9c1e-${index}`;
const kinds = {
  retire: (index) => ({ type: "retire", node: node(index), reason: reason(index), at }),
  acknowledge: (index) => ({
    type: "acknowledge",
    alerts: [`${index}`.padStart(10, "a")],
    by: "op",
    reason: reason(index),
    at,
  }),
  silence: (index) => ({
    type: "silence",
    id: `s${index}`,
    node: node(index),
    by: "op",
    reason: reason(index),
    at,
    until: at + 60,
  }),
  receiver: (index) => ({
    type: "set_receiver",
    receiver: {
      name: `r${index}`,
      type: "webhook",
      target: `https://example.org/${reason(index)}`,
      severity: "warning",
      remindSeconds: null,
      quiet: null,
      timeZone: null,
      besideAlertmanager: false,
    },
  }),
} satisfies Record<string, (index: number) => Proposal>;
type Kind = keyof typeof kinds;

/** Adds records until one is refused. */
function fill(start: string, kind: Kind): { readonly value: string; readonly count: number } {
  let value = start;
  for (let count = 0; ; count += 1)
    try {
      value = applyProposal(value, proposalText(kinds[kind](count)));
    } catch {
      return { value, count };
    }
}

it.each(["acknowledge", "silence", "receiver"] as const)("other records leave room for: %s", (kind) => {
  const others = (Object.keys(kinds) as Kind[]).filter((other) => other !== kind);
  const { value, count } = fill(
    others.reduce((text, other) => fill(text, other).value, ""),
    kind,
  );
  expect(count).toBeGreaterThanOrEqual(8);
  expect(value.length).toBeLessThanOrEqual(maxAgreedLength);
});

it("makes room in a state that an older version filled, and keeps every retirement", () => {
  const retirement = { reason: "preempted by the cloud provider, removed by the autoscaler", at };
  const retired = Object.fromEntries(Array.from({ length: 233 }, (_, index) => [node(index), retirement]));
  const full = JSON.stringify({ retired });
  expect(maxAgreedLength - full.length).toBeLessThan(200);
  const { value, count } = fill(full, "silence");
  expect(count).toBeGreaterThanOrEqual(8);
  expect(Object.fromEntries(readDecisions(value).retired)).toEqual(retired);
  // Older versions require both fields.
  expect(JSON.parse(value).retired[node(0)]).toMatchObject({ reason: "", at });
});
