import type { LocalPeer } from "@ringrift/mesh-link/internal";
import { type CheckReport, frameVersion } from "@ringrift/protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { emptyReport, eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
import { Stranger } from "../test/stranger.ts";

let cluster: LocalCluster;
let server: LocalNode;
let other: Stranger;

/** A voter of the next version, which still supports this one. */
const newerVoter: Partial<LocalPeer> = {
  role: "server",
  nodeId: "server-2",
  voter: "v2",
  voters: ["v1", "v2"],
  programVersion: "9.0.0",
  versions: { oldest: 1, newest: frameVersion + 1 },
};

beforeEach(async () => {
  cluster = new LocalCluster();
  await cluster.reserve(2);
  server = await cluster.server(1);
  other = new Stranger(cluster.servers[0]?.url ?? "", cluster.keyring);
});
afterEach(async () => {
  other.close();
  await cluster.close();
});

it("a newer voter's unknown kind of election message and unknown field are counted or ignored, and its link votes on", async () => {
  const made = await other.link(newerVoter);
  if (made === null) throw new Error("the link was refused");
  const answers: string[] = [];
  made.socket.on("message", (data) => answers.push(String(data)));
  made.link.sendMessage(null, '{"type":"election","message":{"type":"from_the_future","term":1}}');
  await eventually("it is counted", () => server.mesh.status().dropped.unknown_type === 1);
  made.link.sendMessage(null, '{"type":"election","message":{"type":"pre_vote","term":3,"novelty":1}}');
  await eventually("its poll is answered", () =>
    answers.some((text) => text.includes('"type":"pre_vote_reply","term":3')),
  );
  expect(server.mesh.status().links.map(({ peer }) => peer)).toEqual(["server-2"]);
});

it("an older voter gets the reports of agents in the frames that it reads, however large they are", async () => {
  const older = { ...newerVoter, programVersion: "0.0.9", versions: { oldest: 1, newest: 2 } };
  const made = await other.link(older);
  if (made === null) throw new Error("the link was refused");
  const heard: { binary: boolean; text: string }[] = [];
  made.socket.on("message", (data, binary) => heard.push({ binary, text: String(data) }));
  const check = (name: string): CheckReport => ({
    check: name,
    state: "healthy",
    reason: "",
    details: { text: "x".repeat(200 * 1024) },
    readings: [],
    observedAt: 1000,
    durationSeconds: 0,
  });
  const full = { ...emptyReport(1, true), checks: [check("gpu"), check("disks")] };
  await cluster.agent(1, { fullReport: () => full });
  const reports = (): string[] =>
    heard.flatMap(({ text }) => (text.startsWith('{"type":"report","nodeId":"agent-1"') ? [text] : []));
  await eventually("both checks are there", () => reports().length === 2);
  expect(reports().map((text) => /"check":"(\w+)"/.exec(text)?.[1])).toEqual(["gpu", "disks"]);
  expect(heard.some(({ binary }) => binary)).toBe(false);
});

it("an older voter whose list of voters is another is refused: an old list and a new one never vote together", async () => {
  expect(
    await other.link({ ...newerVoter, versions: { oldest: 1, newest: 5 }, voters: ["v1", "v2", "v3"] }),
  ).toBeNull();
  await eventually("it is counted", () => server.mesh.status().refused.voters_differ === 1);
  expect(server.mesh.status().links).toEqual([]);
});
