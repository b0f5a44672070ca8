import { defaultElectionTiming } from "@ringrift/consensus";
import { parseEpoch } from "@ringrift/consensus/internal";
import { type Counts, type Link, peerKey } from "@ringrift/mesh-link/internal";
import { MeshElector } from "../elector/mesh-elector.ts";
import { WaitingElector } from "../elector/waiting-elector.ts";
import type { Elector, ElectorView } from "../elector.ts";
import type { ServerCircle } from "../server/server-circle.ts";
import { BuiltinBackend } from "./builtin-backend.ts";
import { EtcdBackend } from "./etcd-backend.ts";
import type { GatedElector, GateOptions, ServerParts } from "./gated-elector.ts";

export interface ElectionBackend {
  readonly elector: Elector;
  /** The built-in election. Null with other backends: then no frame can make a leader. */
  readonly ballots: MeshElector | null;
  /** Null for a custom elector, which has a fixed server list and cannot migrate. */
  readonly gate: GatedElector | null;
  readonly custom: WaitingElector | null;
}

interface Options extends GateOptions {
  readonly parts: () => ServerParts & { readonly circle: ServerCircle };
  readonly dropped: Counts;
}

export function createBackend(options: Options): ElectionBackend {
  const { mesh, self, parts, now } = options;
  const { elector } = mesh;
  if (elector === undefined) {
    const ballots = createBallots(options);
    const gate = new BuiltinBackend(ballots, options);
    return { elector: gate, ballots, gate, custom: null };
  }
  const address = mesh.servers.find(({ voter }) => voter === self);
  if (elector.store !== undefined && address !== undefined) {
    const gate = new EtcdBackend(elector, elector.store, address, options);
    return { elector: gate, ballots: null, gate, custom: null };
  }
  const custom = new WaitingElector(elector, { ...mesh, electors: () => parts().circle.electors(), now });
  return { elector: custom, ballots: null, gate: null, custom };
}

function createBallots({ mesh, self, parts, dropped, now, wallMs }: Options): MeshElector {
  return new MeshElector({
    self,
    servers: mesh.servers,
    timing: mesh.electionTiming ?? defaultElectionTiming,
    dataDir: mesh.dataDir,
    now,
    wallMs,
    random: Math.random,
    send: (to, message) => {
      const sent = parts()
        .links.of(to)
        .some((link) => link.send({ type: "election", message }));
      if (!sent) dropped.add("unreachable_voter");
    },
    mayVote: (peer) => parts().circle.mayVote(peer),
    unwanted: () => [...parts().views.differences().keys()],
    log: mesh.log,
  });
}

/**
 * The leader whose alerts and sent notifications this server takes over. A server that cannot see the election, because it is
 * migrating or cut off from etcd, trusts the leader's own word. Otherwise it would repeat notifications once it leads.
 */
export function viewSource({ elector, ballots }: ElectionBackend, servers: readonly Link[]): ElectorView {
  const view = elector.view();
  if (view.leader !== null || view.quorum.held) return view;
  for (const link of servers) {
    const { says } = link.view();
    const isOutside = ballots === null || link.peer.timing.election === null;
    if (isOutside && says?.leaderId === link.peer.nodeId)
      return { ...view, leader: peerKey(link.peer), epoch: parseEpoch(says.epoch) };
  }
  return view;
}
