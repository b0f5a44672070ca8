import { member } from "@ringrift/cluster-state/test-kit";
import { applyProposal } from "@ringrift/decisions/internal";
import type { MemberView } from "@ringrift/mesh";
import { RingRiftError } from "@ringrift/protocol";
import type { ScheduledNode } from "@ringrift/recovery";
import { UnguardedNode, VirtualSlurm } from "@ringrift/recovery/test-kit";
import { onTestFinished } from "vitest";
import { now, ScriptedLeader } from "../../sim/index.ts";

/** A production server that leads two simulated Slurm nodes until the test ends. */
export class RecoveryServer extends ScriptedLeader {
  node: UnguardedNode = new UnguardedNode("gpu-1");
  readonly peer: UnguardedNode = new UnguardedNode("gpu-2");
  readonly slurm: VirtualSlurm = new VirtualSlurm(["gpu-1", "gpu-2", "server-1"], now);
  /** The members besides this server and `node`. */
  readonly others: MemberView[] = [member("gpu-2")];
  /** Replaced to simulate a leader of another version. */
  applyProposal: typeof applyProposal = applyProposal;
  hasLease = true;
  hasQuorum = true;
  isWaking = false;
  hasOtherServers = false;
  serverUrl = "ws://server-1.invalid/mesh";

  static async create(nodeId: string = "gpu-1", env: Record<string, string> = {}): Promise<RecoveryServer> {
    const server = Object.assign(new RecoveryServer(), { node: new UnguardedNode(nodeId) });
    onTestFinished(() => server.stop());
    const agent = (id: string): UnguardedNode => (id === nodeId ? server.node : server.peer);
    const slurm = Object.assign(server.slurm, {
      reboot: async ({ name }: ScheduledNode) => agent(name).requestReboot(),
      serviceStates: async () => {
        const names = await server.slurm.nodeNames();
        const inService = await server.slurm.inService(names);
        const others = names.filter((name) => !inService.includes(name));
        return {
          inService,
          outOfService: others.map((node) => ({
            node,
            reason: "",
            isPlanned: !server.overview.recovery().drains.some((drain) => drain.node === node && drain.alert),
          })),
        };
      },
      rebootWarnings: async () => [{ problem: "No RebootProgram.", nextStep: "Set it." }],
      restartWarnings: async () => [{ setting: "MinJobAge", problem: "Too short.", nextStep: "Raise it." }],
    });
    await server.start({
      rules: "",
      env,
      schedulerAdapters: [slurm],
      agents: () => [member(nodeId), ...server.others],
      mesh: {
        ask: async (id, request) => {
          if (request.type !== "maintenance") throw new Error(`Unexpected request: ${request.type}`);
          return await agent(id).receive(request.order);
        },
        propose: async (proposal) => {
          assert(server.hasQuorum, "NO_LEADER");
          const agreed = {
            value: server.applyProposal(server.overview.serializedDecisions(), proposal),
            stamp: "1.2",
            confirmed: true,
          };
          server.emit({ type: "agreed", agreed });
          return agreed;
        },
        assertLeader: () => assert(server.hasLease, "NOT_LEADER"),
        servers: () => [
          { voter: "server-1", url: server.serverUrl },
          ...(server.hasOtherServers ? [{ voter: "server-2", url: "ws://server-2.invalid/mesh" }] : []),
        ],
        isWaking: () => server.isWaking,
      },
    });
    server.elect();
    return server;
  }

  /** @param entry A line in the `faults` section of the rules file. */
  loadRules(entry: string): void {
    this.server.loadRules(`faults:\n  ${entry}\n`);
  }

  /** False as just after an election, when the replicated state may be outdated. */
  confirmDecisions(confirmed: boolean, value: string = this.overview.serializedDecisions()): void {
    this.emit({ type: "agreed", agreed: { value, stamp: "1.2", confirmed } });
  }

  /** Advances time in steps of this length. The nodes report at each one. Recovery tasks are due every 2 s. */
  async tick(seconds: number, steps: number = 1): Promise<void> {
    for (let step = 0; step < steps; step += 1)
      await this.step(seconds, () => {
        for (const agent of [this.node, this.peer]) {
          const { id, faults, labels, bootId, maintenance } = agent.health();
          this.report(id, { faults, labels, bootId, maintenance });
        }
      });
  }

  async request(method: "GET" | "POST", path: string, body?: object): Promise<{ readonly status: number }> {
    const response = await this.server.request(method, `/v1/${path}`, body);
    return { ...((await response.json()) as object), status: response.status };
  }
}

function assert(holds: boolean, code: string): void {
  if (!holds) throw new RingRiftError("Refused by the mesh.", { code });
}

/** A leader that may act, at the moment when gpu-1 loses a GPU. */
export async function serverWithFault(
  entry: string = "gpu_lost: { recovery: repair }",
  nodeId?: string,
): Promise<RecoveryServer> {
  const server = await RecoveryServer.create(nodeId);
  server.loadRules(entry);
  await server.tick(600);
  server.node.loseGpu();
  return server;
}

/** The repair actions that have started: drain, support bundle, reboot, validation and undrain. */
export const actionCount = ({ node, slurm }: RecoveryServer): number =>
  node.reboots +
  node.count("save_evidence") +
  node.count("validate") +
  slurm.calls.filter(({ act }) => act.endsWith("drain")).length;

/** Plays the node's part of a repair until this many of its 5 actions have started. */
export async function repairUntil(
  server: RecoveryServer,
  count: number,
  seconds: number = 10,
): Promise<void> {
  const { node } = server;
  for (let step = 0; step < 25 && actionCount(server) < count; step += 1) {
    if (node.reboots > 0 && node.health().faults.length > 0) node.boot();
    if (node.count("validate") > 0) node.finishValidation("passed");
    await server.tick(seconds);
  }
}

/** Requests a repair of gpu-1, and overrides the hold that a refusal names. */
export async function repairOverriding(server: RecoveryServer): Promise<object> {
  const post = (body: object): Promise<object> =>
    server.request("POST", "nodes/gpu-1/repair", { by: "on-call", ...body });
  const first = await post({});
  return "hold" in first ? await post({ overrideHolds: [first.hold] }) : first;
}
