import { silenceOf } from "@ringrift/alerts/internal";
import { isDrainSilence, silencedNodes } from "@ringrift/presentation/internal";
import { type NodeHealth, RingRiftError, type Silence } from "@ringrift/protocol";
import type { DrainResponse } from "@ringrift/protocol/internal";
import { labelsOf } from "@ringrift/rules/internal";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import { releaseProposals } from "../alerts/drain-silences.ts";
import { type ProposalParts, propose } from "../decisions/proposals.ts";

type PlannedWorkParts = ProposalParts<
  "orchestrator" | "fleet" | "recovery" | "operatorDecisions" | "areDecisionsCurrent" | "wallSeconds"
>;

export type SilenceOutcome = Pick<DrainResponse, "unsilenced" | "silence">;

/** Undraining a rack can exceed the limit of 10 changes per second. */
const retryMs = 200;
const maxRetries = 10;
/** `drain --silence` repeats some drains after it has created the silence. */
const minSilenceSeconds = 60;

/** The nodes that an operator has drained with a silence. */
export class PlannedWork {
  readonly #parts: PlannedWorkParts;
  /** Each release rewrites a silence's node list, so concurrent ones would undo each other. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(parts: PlannedWorkParts) {
    this.#parts = parts;
  }

  /** The fleet as automatic recovery sees it: these nodes must not return to service. */
  fleet(): readonly (NodeHealth & { readonly hasPlannedWork?: boolean })[] {
    const fleet = this.#parts.cluster.fleet();
    const silences = this.#silences().filter(isDrainSilence);
    if (silences.length === 0) return fleet;
    const held = new Set(silences.flatMap(({ node = "" }) => silencedNodes(node)));
    return fleet.map((node) => (held.has(node.id) ? { ...node, hasPlannedWork: true } : node));
  }

  /** Ends the drain silence of a node that is in service again, and reports any silence that still covers all its alerts. */
  async end(node: string): Promise<SilenceOutcome> {
    const { cluster } = this.#parts;
    const release = this.#queue.then(() => this.#release(node));
    this.#queue = release.catch(() => undefined);
    const isReleased = await release;
    const health = cluster.orchestrator.getNodeHealth(node);
    const labels = health === null ? {} : labelsOf(health);
    const silence = silenceOf({ node, kind: "" }, labels, this.#silences(), cluster.wallSeconds());
    if (silence !== null) return { silence };
    return isReleased ? { unsilenced: true } : {};
  }

  /** On the leader: a node that was undrained directly in its scheduler runs jobs again, so it must not stay silenced. */
  async endForNodesInService(inventory: SchedulerInventory): Promise<void> {
    const { cluster } = this.#parts;
    const { isKnown, drains } = cluster.recovery();
    const drained = new Set(drains.map(({ node }) => node));
    const unlisted = (): string[] =>
      this.#silences()
        .filter(
          (silence) => isDrainSilence(silence) && cluster.wallSeconds() - silence.at >= minSilenceSeconds,
        )
        .flatMap(({ node = "" }) => silencedNodes(node))
        .filter((node) => !drained.has(node));
    if (!isKnown || unlisted().length === 0) return;
    for (const node of (await inventory.inService(unlisted(), inventory.schedulers)).keys()) {
      // Both listings can predate a new drain.
      if ((await inventory.read(node))?.drain === null && unlisted().includes(node)) await this.end(node);
    }
  }

  async #release(node: string, retries: number = maxRetries): Promise<boolean> {
    // An outdated copy could restore a silence that has been expired.
    if (!this.#parts.cluster.areDecisionsCurrent()) return false;
    const proposals = releaseProposals(this.#silences(), [node]);
    try {
      for (const proposal of proposals) await propose(this.#parts, proposal);
      return proposals.length > 0;
    } catch (error) {
      if (!(error instanceof RingRiftError)) throw error;
      // The undrain has succeeded, and its response names the remaining silence.
      if (retries === 0 || !["PROPOSALS_FULL", "AGREED_MOVED"].includes(error.code)) return false;
      await new Promise((resolve) => setTimeout(resolve, retryMs));
      return await this.#release(node, retries - 1);
    }
  }

  #silences(): readonly Silence[] {
    const { cluster } = this.#parts;
    return cluster.operatorDecisions().silences.filter(({ until }) => until > cluster.wallSeconds());
  }
}
