import { checkCluster, checkNode, nodeScreen, statusScreen } from "@ringrift/cli/test-kit";
import { member } from "@ringrift/cluster-state/test-kit";
import { applyProposal } from "@ringrift/decisions/internal";
import { interceptHttp, now, ScriptedLeader } from "@ringrift/health-server/test-kit";
import { createFault, type FaultKind } from "@ringrift/protocol";
import {
  faultsByPart,
  type LiveNeed,
  nodeDetailSchema,
  statusDocumentSchema,
} from "@ringrift/protocol/internal";
import { UnguardedNode, VirtualSlurm } from "@ringrift/recovery/test-kit";

const ids = ["gpu-1", "gpu-2", "gpu-3", "gpu-4", "gpu-5", "gpu-6"];

/** A production leader in virtual time, with simulated Slurm nodes in one rack and faults of one kind. */
export class AdviceScenario extends ScriptedLeader {
  readonly nodes: readonly UnguardedNode[] = ids.map((id) => new UnguardedNode(id));
  readonly slurm: VirtualSlurm = new VirtualSlurm(ids, now);
  readonly kind: FaultKind;
  readonly #restore = interceptHttp(async () => 200);

  constructor(kind: FaultKind) {
    super();
    this.kind = kind;
  }

  async begin(): Promise<void> {
    await this.start({
      rules: this.#rules(),
      schedulerAdapters: [
        Object.assign(this.slurm, { reboot: async () => {}, rebootWarnings: async () => [] }),
      ],
      agents: () => ids.map((id) => member(id)),
      mesh: {
        ask: async (id, request) => {
          const node = this.nodes.find((each) => each.id === id);
          if (node === undefined || request.type !== "maintenance") throw new Error("Unexpected request.");
          return await node.receive(request.order);
        },
        propose: async (proposal) => {
          const agreed = {
            value: applyProposal(this.overview.serializedDecisions(), proposal),
            stamp: "1.2",
            confirmed: true,
          };
          this.emit({ type: "agreed", agreed });
          return agreed;
        },
        assertLeader() {},
        isWaking: () => false,
      },
    });
    this.elect();
    await this.tick(1, 600);
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.#restore();
  }

  #rules(policy: string = ""): string {
    return `receivers:\n  webhook: https://chat.invalid/hook\n${policy}`;
  }

  /** Returns false for a kind that the rules cannot drain for. */
  enableDrains(): boolean {
    try {
      this.server.loadRules(this.#rules(`faults:\n  ${this.kind}: { recovery: act }\n`));
      return true;
    } catch {
      return false;
    }
  }

  /** Gives the first nodes a critical fault that has lasted for an hour. */
  addFault(count: number = 1, needsInspection?: true): void {
    const isOf = (part: string): boolean => this.kind in (faultsByPart[part] ?? {});
    const subject = isOf("GPU") ? "gpu:0000:3b:00.0" : isOf("Jobs") ? "job:slurm:7" : "node";
    const fault = createFault(this.kind, subject, "a component failed", {
      severity: "critical",
      needsInspection,
    });
    for (const node of this.nodes.slice(0, count)) node.report({ faults: [{ ...fault, ageSeconds: 3600 }] });
  }

  async tick(steps: number, seconds: number = 10): Promise<void> {
    for (let step = 0; step < steps; step += 1)
      await this.step(seconds, () => {
        for (const node of this.nodes) {
          const { id, faults, bootId, maintenance } = node.health();
          this.report(id, { faults, labels: { rack: "r1" }, bootId, maintenance });
        }
      });
  }

  async post(action: "drain" | "repair"): Promise<void> {
    const response = await this.server.request("POST", `/v1/nodes/gpu-1/${action}`, { reason: "test" });
    if (!response.ok) throw new Error(await response.text());
  }

  /** What each interface shows for gpu-1. */
  async interfaces(): Promise<Interfaces> {
    const { overview } = this;
    const get = async (path: string): Promise<unknown> =>
      await (await this.server.request("GET", path)).json();
    const status = statusDocumentSchema.parse(await get("/status"));
    const detail = nodeDetailSchema.parse(await get("/v1/nodes/gpu-1"));
    const notifications = overview.notifications().filter(({ isOver }) => !isOver);
    const alerts = overview.notifiedAlerts().filter(({ state }) => state === "firing");
    return {
      api: detail.advice?.[0]?.steps ?? [],
      home: overview.live(null).needs[0],
      alertsPage: overview.alertsPage("", null, []).cards[0],
      nodePage: overview.nodePage("gpu-1")?.needs[0],
      notifications: notifications.map((each) => overview.adviseOn(each)),
      alertmanager: alerts.map(overview.currentActions()).join(" "),
      status: statusScreen(status, { failed: [], all: false }),
      node: nodeScreen(detail, false),
      check: checkCluster(status).text,
      checkNode: checkNode(status, "gpu-1")?.text ?? "",
    };
  }
}

export interface Interfaces
  extends Readonly<Record<"home" | "alertsPage" | "nodePage", LiveNeed | undefined>>,
    Readonly<Record<"alertmanager" | "status" | "node" | "check" | "checkNode", string>> {
  readonly api: NonNullable<LiveNeed["steps"]>;
  readonly notifications: readonly { readonly action: string; readonly command: string | null }[];
}

export type NodeState = "schedulable" | "drained" | "being repaired" | "held" | "one of several";

/** Each brings gpu-1 into its state. */
export const nodeStates: Readonly<Record<NodeState, (scenario: AdviceScenario) => Promise<void>>> = {
  schedulable: async (scenario) => scenario.addFault(),
  drained: async (scenario) => {
    scenario.addFault();
    await scenario.post("drain");
  },
  "being repaired": async (scenario) => {
    scenario.addFault();
    scenario.slurm.jobs.set("gpu-1", ["7"]);
    await scenario.tick(2);
    await scenario.post("repair");
  },
  held: async (scenario) => {
    const isAutomatic = scenario.enableDrains();
    scenario.addFault(1, true);
    await scenario.tick(2, 20);
    if (isAutomatic) scenario.nodes[0]?.boot();
    else await scenario.post("drain");
  },
  // An incident, if the kind can be shared.
  "one of several": async (scenario) => scenario.addFault(4),
};
