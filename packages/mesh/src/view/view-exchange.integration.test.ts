import { setImmediate as nextTurn } from "node:timers/promises";
import { Counts } from "@ringrift/mesh-link/internal";
import { inflateFrame } from "@ringrift/mesh-link/test-kit";
import type { LeaderView } from "@ringrift/protocol";
import { decodeFrame, encodeFrame, type PeerIdentity } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, it } from "vitest";
import { badView } from "../../test/bad-view.ts";
import { eventually, LocalCluster } from "../../test/local-cluster.ts";
import type { ElectorView } from "../elector.ts";
import { deflateView } from "./deflated-view.ts";
import { ViewExchange, type ViewPeer } from "./view-exchange.ts";

/** One direction of a link, whose messages wait until the test delivers them. */
class Way implements ViewPeer {
  readonly messages: (string | Buffer)[] = [];
  readonly peer: PeerIdentity;
  constructor(voter: string, version = 5) {
    this.peer = { role: "server", nodeId: voter, voter, version } as PeerIdentity;
  }
  send: ViewPeer["send"] = (frame) => this.sendMessage(null, encodeFrame(frame));
  sendMessage: ViewPeer["sendMessage"] = (_kind, message) => this.messages.push(message) > 0;
  deliver(to: ViewExchange, back: Way): void {
    for (const message of this.messages.splice(0)) {
      const frame = decodeFrame(typeof message === "string" ? message : (inflateFrame(message) ?? ""));
      to.receive(back, frame as Parameters<ViewExchange["receive"]>[1], message);
    }
  }
}

describe("the view between two servers", () => {
  const large = badView(4_000);
  const numbered = (total: number): LeaderView => ({ ...large, counts: { ...large.counts, total } });
  let now: number;
  let known: { leader: string | null; epoch: { term: number } };
  let dropped: Counts;
  let heard: LeaderView[];
  let leader: ViewExchange;
  let follower: ViewExchange;
  let out: Way;
  let back: Way;
  beforeEach(() => {
    [now, known, dropped, heard] = [0, { leader: "a", epoch: { term: 1 } }, new Counts(), []];
    const elector = { view: () => known as ElectorView };
    const create = (): ViewExchange =>
      new ViewExchange(
        elector,
        dropped,
        () => now,
        (view) => heard.push(view),
      );
    [leader, follower, out, back] = [create(), create(), new Way("b"), new Way("a")];
  });

  async function send(view: LeaderView): Promise<void> {
    leader.send([out], view, 1);
    await deflateView(view);
    await nextTurn();
  }
  function deliverAll(): void {
    while (out.messages.length > 0) {
      out.deliver(follower, back);
      back.deliver(leader, out);
    }
  }
  const totals = (): number[] => heard.map(({ counts }) => counts.total);

  it("takes at most 256 KiB of a slow link, which skips views and gets the newest", async () => {
    for (const total of [1, 2, 3]) await send(numbered(total));
    expect(out.messages).toHaveLength(4);
    deliverAll();
    await expect.poll(totals).toEqual([1, 3]);
    expect(heard[1]).toEqual(numbered(3));
    expect(dropped.snapshot()).toEqual({});
  });

  it("is never made of some parts, and the next one comes whole", async () => {
    await send(numbered(1));
    out.messages.splice(1, 1);
    deliverAll();
    await send(numbered(2));
    deliverAll();
    await expect.poll(totals).toEqual([2]);
    expect(Object.keys(dropped.snapshot())).toEqual(["stray_view_part"]);
  });

  it("goes on after 2 s without an answer", async () => {
    await send(numbered(1));
    out.messages.length = 0;
    now = 2_000;
    await send(numbered(2));
    deliverAll();
    await expect.poll(totals).toEqual([2]);
  });

  it("counts only from the leader, also where another one is elected while it is read", async () => {
    await send(badView(1));
    deliverAll();
    known = { leader: "b", epoch: { term: 2 } };
    await send(badView(2));
    deliverAll();
    await expect.poll(() => dropped.snapshot()).toEqual({ stale_leader_view: 2 });
    expect(heard).toEqual([]);
  });

  it("counts where its leader dies while it is read", async () => {
    await send(badView(1));
    deliverAll();
    known = { leader: null, epoch: { term: 2 } };
    await expect.poll(totals).toEqual([1]);
  });

  it("is dropped and counted if it exceeds the limits", async () => {
    await send({ ...badView(1), returned: Array(1_000_000).fill(["a", 1]) });
    deliverAll();
    expect(heard).toEqual([]);
    expect(dropped.snapshot()).toEqual({ sent_view_too_large: 1 });
  });
});

it("all servers get the view of 10,000 bad nodes over real sockets, also one that starts later", async () => {
  const view = badView(10_000);
  const cluster = new LocalCluster();
  try {
    await cluster.reserve(3);
    const servers = await Promise.all([1, 2, 3].map((index) => cluster.server(index)));
    const lastView = ({ events }: (typeof servers)[number]): LeaderView | undefined =>
      events.findLast((event) => event.type === "view")?.view;
    let others = servers;
    await eventually("the others have it", () => {
      // Only the leader's call counts.
      for (const { mesh } of servers) mesh.publishView(view);
      others = servers.filter(({ mesh }) => !mesh.status().isLeader);
      return others.length === 2 && others.every((server) => lastView(server) !== undefined);
    });
    const [first, second] = others as [(typeof servers)[number], (typeof servers)[number]];
    await second.mesh.stop();
    const again = await cluster.server(servers.indexOf(second) + 1);
    await eventually("the new one has it", () => {
      // A server drops a view that comes before it knows the leader. Real leaders publish each second.
      for (const { mesh } of servers) if (mesh !== second.mesh) mesh.publishView(view);
      return lastView(again) !== undefined;
    });
    expect(lastView(first)).toEqual(view);
    expect(lastView(again)).toEqual(view);
  } finally {
    await cluster.close();
  }
});
