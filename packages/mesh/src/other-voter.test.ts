import type { LocalPeer } from "@ringrift/mesh-link/internal";
import { frameVersion } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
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
