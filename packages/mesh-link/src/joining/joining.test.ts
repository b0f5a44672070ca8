import { expect, it } from "vitest";
import { fingerprint } from "../credentials/fingerprints.ts";
import { agentKey, type Keyring, type MeshKey, parseKeyring } from "../credentials/keyring.ts";
import { joinToken } from "./join-token.ts";
import { answerJoin, askToJoin } from "./joining.ts";

const now = Date.parse("2030-01-01T00:00:00Z");
const hour = 3_600_000;
const key = (kid: string, fill: number, notAfterMs: number | null = null): MeshKey => ({
  kid,
  secret: Buffer.alloc(32, fill),
  notAfterMs,
});
const [k1, k2] = [key("k1", 1), key("k2", 2, now + 24 * hour)];
const cluster: Keyring = { keys: [k1, k2] };
const { token } = joinToken(cluster, now);
const own: Keyring = { keys: [agentKey(k1, "gpu-1")] };

function join(
  held: Parameters<typeof askToJoin>[1],
  { keyring = cluster, at = now, isTaken = false, nodeId = "gpu-1" } = {},
) {
  const joining = askToJoin(nodeId, held, at);
  return joining.open(
    answerJoin(
      joining.call,
      { keyring, facts: "facts", links: () => [{ peer: isTaken ? nodeId : "other", kid: `k1/${nodeId}` }] },
      at,
    ),
  );
}
const refused = (code: string): unknown => expect.objectContaining({ code });

it("gives for a token the node's own key of each key of the cluster", () => {
  const { keys, facts } = join({ token });
  expect(parseKeyring(keys ?? "", "answer").keys).toEqual([agentKey(k1, "gpu-1"), agentKey(k2, "gpu-1")]);
  expect(facts).toBe("facts");
});

it("gives nothing of a key that has ended, nor the key of another agent", () => {
  const keyring = { keys: [key("k0", 3, now - 1), agentKey(k2, "gpu-9"), k1] };
  const { keys } = join({ token: joinToken(keyring, now).token }, { keyring });
  expect(parseKeyring(keys ?? "", "answer").keys).toEqual([agentKey(k1, "gpu-1")]);
  expect(() => joinToken(own, now)).toThrow(refused("BAD_KEYRING"));
});

it("takes a token at every server that has its key, for an hour", () => {
  expect(joinToken(cluster, now).endsAtMs).toBe(now + hour);
  expect(join({ token }, { keyring: { keys: [k2, k1] }, at: now + hour }).keys).not.toBeNull();
  expect(() => join({ token }, { at: now + hour + 1 })).toThrow(refused("JOIN_TOKEN_ENDED"));
  expect(() => join({ token }, { keyring: { keys: [k2] } })).toThrow(refused("JOIN_REFUSED"));
});

it("makes each token anew, and takes none whose end was moved", () => {
  const later = joinToken(cluster, now + 5 * hour).token;
  expect(joinToken(cluster, now).token).not.toBe(token);
  const moved = `${later.split(".")[0]}.${token.split(".")[1]}`;
  expect(() => join({ token: moved }, { at: now + 5 * hour })).toThrow(refused("JOIN_REFUSED"));
});

it.each([token.slice(0, -1), `${token}x`, "", "a".repeat(50)])("says that %j is no token", (text) => {
  expect(() => askToJoin("gpu-1", { token: text }, now)).toThrow(refused("BAD_TOKEN"));
});

it("shows a listener neither secret nor key, and lets nobody use the call again", () => {
  const joining = askToJoin("gpu-1", { token: `${token}\n` }, now);
  const server = { keyring: cluster, facts: "facts", links: () => [] };
  const answer = answerJoin(joining.call, server, now);
  const heard = JSON.stringify([
    joining.call,
    answer,
    Buffer.from(answer.sealed, "base64url").toString("latin1"),
  ]);
  for (const secret of [token.split(".")[1], "k1/gpu-1", "facts"]) expect(heard).not.toContain(secret);
  // Even with the token, found later.
  const listener = askToJoin("gpu-1", { token }, now);
  expect(() => listener.open(answer)).toThrow(refused("JOIN_NOT_PROVEN"));
  for (const change of [{ publicKey: listener.call.publicKey }, { nodeId: "gpu-2" }])
    expect(() => answerJoin({ ...joining.call, ...change }, server, now)).toThrow(refused("JOIN_REFUSED"));
});

it("takes no answer of a server that does not know the token", () => {
  const joining = askToJoin("gpu-1", { token }, now);
  const other = { keys: [key("k1", 9)] };
  const { call } = askToJoin("gpu-1", { token: joinToken(other, now).token }, now);
  const answer = answerJoin(call, { keyring: other, facts: "", links: () => [] }, now);
  expect(() => joining.open(answer)).toThrow(refused("JOIN_NOT_PROVEN"));
});

it("gives the key of a connected node only to who has it already", () => {
  const isTaken = true;
  expect(() => join({ token }, { isTaken })).toThrow(refused("JOIN_NAME_TAKEN"));
  expect(() => join({ token, keyring: own }, { isTaken, nodeId: "gpu-2" })).toThrow(
    refused("JOIN_NAME_TAKEN"),
  );
  const renewed = { keys: [k2] };
  expect(join({ ...joinToken(renewed, now), keyring: own }, { isTaken, keyring: renewed }).keys).toContain(
    "k2/gpu-1:",
  );
  const guessed = { keys: [key("k1/gpu-1", 7)] };
  expect(() => join({ token, keyring: guessed }, { isTaken })).toThrow(refused("JOIN_NAME_TAKEN"));
  for (const keyring of [own, cluster])
    expect(join({ token, keyring }, { isTaken }).keys).toContain("k2/gpu-1:");
});

it("tells a node with a key the facts, and gives it no new key without a valid token", () => {
  expect(join({ keyring: own })).toEqual({ keys: null, facts: "facts" });
  expect(join({ token, keyring: own }, { at: now + 2 * hour })).toEqual({ keys: null, facts: "facts" });
  expect(() => join({ keyring: own }, { keyring: { keys: [k2] } })).toThrow(refused("JOIN_REFUSED"));
  expect(() => join({})).toThrow(refused("JOIN_REFUSED"));
});

it("replaces a revoked node's key only for the cluster keys of that time, and only for a later token", () => {
  const revocation = {
    at: now / 1000,
    sources: [fingerprint(k1.secret)],
    credential: "node",
    isBlocked: false,
  };
  const keyring = { ...cluster, revocations: new Map([["gpu-1", revocation]]) };
  expect(() => join({ token, keyring: own }, { keyring })).toThrow("a node was revoked");
  const { keys } = parseKeyring(join(joinToken(cluster, now + 1000), { keyring }).keys ?? "", "answer");
  expect(keys).toMatchObject([{ kid: "k1/gpu-1" }, agentKey(k2, "gpu-1")]);
  expect(keys[0]).not.toEqual(agentKey(k1, "gpu-1"));
});

it("accepts no key for a blocked name, but a later token despite its old link", () => {
  const revocation = { at: now / 1000 - 1, sources: [], credential: "cluster" as const, isBlocked: true };
  const keyring = { ...cluster, revocations: new Map([["gpu-1", revocation]]) };
  expect(() => join({ keyring: cluster }, { keyring })).toThrow(refused("JOIN_REFUSED"));
  expect(join({ token }, { keyring, isTaken: true }).keys).not.toBeNull();
});

it("invalidates a token when any node is revoked afterward", () => {
  const revocation = (at: number) => ({ at, sources: [], credential: "node" as const, isBlocked: true });
  const keyring = {
    ...cluster,
    revocations: new Map([
      ["gpu-8", revocation(1)],
      ["gpu-9", revocation(now / 1000)],
    ]),
  };
  expect(() => join({ token }, { keyring })).toThrow(refused("JOIN_TOKEN_ENDED"));
});
