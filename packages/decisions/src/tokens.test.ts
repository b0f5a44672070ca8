import { expect, it } from "vitest";
import { missingProposals } from "./missing-proposals.ts";
import { applyProposal, proposalText } from "./proposal.ts";
import { readDecisions } from "./value.ts";

const createdAt = 1_800_000_000;
function create(value: string, name: string, expiresAt: number | null = null): string {
  const hash = name.padEnd(22, "_");
  return applyProposal(
    value,
    proposalText({ type: "create_token", name, role: "operator", hash, createdAt, expiresAt }),
  );
}
const revoke = (value: string, name: string): string =>
  applyProposal(value, proposalText({ type: "revoke_token", name }));
const names = (value: string) => readDecisions(value).tokens?.map(({ name }) => name);

it("rejects names that would be ambiguous in the audit log", () => {
  expect(() => create(create("", "ci"), "CI")).toThrow("already exists");
  expect(() => create("", "API-token")).toThrow("reserved");
});

it("frees the name of an expired token", () => {
  expect(names(create(create("", "ci", createdAt), "CI"))).toEqual(["CI"]);
});

it("stores 200 tokens, and revokes one at the limit", () => {
  let value = "";
  for (let index = 0; index < 200; index += 1)
    value = create(value, `service-account-${index}`, createdAt + 1);
  expect(() => create(value, "more")).toThrow("limit of 200");
  expect(names(revoke(value, "service-account-7"))).toHaveLength(199);
  expect(() => revoke(value, "typo")).toThrow("not found");
});

it("keeps rows from a newer version without granting access", () => {
  const value = create(
    JSON.stringify({ tokens: [["scoped", "admin", "h".repeat(22), 0, null, "rack-1"]] }),
    "ci",
  );
  expect([names(value), value.includes("rack-1")]).toEqual([["ci"], true]);
});

it("carries tokens into a cluster that started without them", () => {
  const agreed = create("", "new");
  expect(names(missingProposals(create("", "old"), agreed).reduce(applyProposal, agreed))).toEqual([
    "new",
    "old",
  ]);
});

it("stores a repeated proposal once, with its role and expiry, and revokes only the named token", () => {
  const value = create(create("", "old"), "ci", createdAt + 60);
  expect(create(value, "ci", createdAt + 60)).toBe(value);
  expect(readDecisions(revoke(value, "OLD")).tokens).toEqual([
    { name: "ci", role: "operator", hash: "ci".padEnd(22, "_"), createdAt, expiresAt: createdAt + 60 },
  ]);
  expect(() => revoke(value, "typo")).toThrow("not found");
});
