// core: pure

import type { MeshStatus } from "@ringrift/mesh";
import { credentialFaults, credentialsReport } from "@ringrift/mesh/internal";
import { NodeCondition } from "@ringrift/node-state/internal";
import type { Clock } from "@ringrift/program";
import {
  type CheckReport,
  createFault,
  type Fault,
  type FaultKind,
  type NodeReport,
  type ThresholdValues,
} from "@ringrift/protocol";
import type { HistoryDamage } from "../history/history-damage.ts";

/** A fixed interval makes consecutive failures count like those of other checks. */
const checkIntervalSeconds = 60;
const damageShownSeconds = 86_400;

/** Problems with the server's host. Null means no problem. */
export interface HostProblems {
  /** Why files cannot be saved. */
  readonly files: string | null;
  /** Why events cannot be stored. */
  readonly history: string | null;
  /** Descriptions of the files that were corrupt, in the order of their discovery. */
  readonly damaged: readonly string[];
  readonly lostHistory?: HistoryDamage | null | undefined;
}

export interface ServerReportOptions {
  readonly version: string;
  /** A Unix timestamp. */
  readonly startedAt: number;
  readonly bootId?: string | null;
  readonly thresholds: ThresholdValues;
  readonly clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
}

/** A server's own node report. It covers credentials, storage, reloads and the listen address, but no host checks. */
export class ServerReport {
  readonly #options: ServerReportOptions;
  readonly #condition: NodeCondition;
  #check: CheckReport | null = null;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #seq = 0;
  #damage = { count: 0, foundAt: Number.NEGATIVE_INFINITY };
  /** Whether a job has recently polled this server's training gate. */
  gateAsked = false;
  diskBudget: CheckReport | null = null;
  /** Why the server cannot listen on its address. */
  addressProblem: string | null = null;

  constructor(options: ServerReportOptions) {
    this.#options = options;
    this.#condition = new NodeCondition(options.thresholds);
  }

  /** Makes the next update check the credentials, after a reload. */
  recheckCredentials(): void {
    this.#checkedAt = Number.NEGATIVE_INFINITY;
  }

  setRejectedReloads(faults: readonly Fault[]): void {
    this.#condition.setFaults("reloads", faults, this.#options.clock.nowSeconds());
  }

  /** Updates the faults from the server's current state. */
  update({ proof, elector }: Pick<MeshStatus, "proof" | "elector">, problems: HostProblems): void {
    const { thresholds, clock } = this.#options;
    const now = clock.nowSeconds();
    if (now - this.#checkedAt >= checkIntervalSeconds) {
      const report = credentialsReport(proof, thresholds, clock.wallSeconds());
      const faults = credentialFaults(proof, thresholds, clock.wallSeconds());
      this.#condition.observe({ check: report.check, state: report.state, faults }, now);
      this.#check = report;
      this.#checkedAt = now;
    }
    this.#condition.setFaults("host", this.#hostFaults(elector, problems), now);
  }

  full(): NodeReport {
    const { version, startedAt, bootId, clock } = this.#options;
    const now = clock.nowSeconds();
    this.#seq += 1;
    return {
      full: true,
      seq: this.#seq,
      sentAt: clock.wallSeconds(),
      version,
      startedAt,
      checks: [this.#check, this.diskBudget].filter((check) => check !== null),
      state: this.#condition.state(now),
      faults: this.#condition.faults(now),
      gateAsked: this.gateAsked,
      ...(bootId ? { bootId } : {}),
    };
  }

  #hostFaults(
    vote: MeshStatus["elector"],
    { files, history, lostHistory, damaged }: HostProblems,
  ): readonly Fault[] {
    const { clock } = this.#options;
    const faults: Fault[] = [];
    const add = (kind: FaultKind, summary: string, evidence: string): void => {
      const voting = kind === "server_cannot_save" && { blocksVoting: vote?.cannotSave === true };
      faults.push({ ...createFault(kind, "node", summary, { evidence }), ...voting });
    };
    if (vote?.cannotSave === true)
      add(
        "server_cannot_save",
        "The server cannot save its election state and is not voting",
        vote.detail ?? "",
      );
    else if (files !== null) add("server_cannot_save", "The server cannot save its data", files);
    else if (history !== null) add("server_cannot_save", "The server cannot save its history", history);
    const address = this.addressProblem;
    if (address !== null) add("address_missing", "The server cannot listen on its address", address);
    const lost = [...(vote?.damagedFiles ?? []), ...damaged];
    if (lost.length > this.#damage.count) this.#damage = { count: lost.length, foundAt: clock.nowSeconds() };
    const recent = clock.nowSeconds() - this.#damage.foundAt < damageShownSeconds ? lost : [];
    if (lostHistory)
      add("server_file_damaged", lostHistory.summary, [lostHistory.evidence, ...recent].join(" "));
    else if (recent.length > 0)
      add("server_file_damaged", "The server replaced an unusable state file with a new one", lost.join(" "));
    return faults;
  }
}
