import type { Link } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import { numbersPerReport, sendReport } from "../report/send-report.ts";

export interface OwnReportsOptions {
  readonly nodeId: string;
  /** Called with the names of all facts and checks that servers have only in part, whenever there are others. */
  readonly onCut: (cut: readonly string[]) => void;
}

/** Numbers and sends the reports of an agent's own node. */
export class OwnReports {
  readonly #options: OwnReportsOptions;
  #seq = 0;
  #cut: readonly string[] = [];

  constructor(options: OwnReportsOptions) {
    this.#options = options;
  }

  send(links: readonly Link[], report: NodeReport): void {
    if (links.length === 0) return;
    this.#seq = Math.max(this.#seq + numbersPerReport, report.seq);
    const { nodeId } = this.#options;
    this.#noteCut(report, sendReport(links, { nodeId, report: { ...report, seq: this.#seq } }));
  }

  #noteCut(report: NodeReport, cut: readonly string[]): void {
    if (cut.length === 0 && this.#cut.length === 0) return;
    const isRenewed = (name: string): boolean =>
      report.full || Object.hasOwn(report, name) || report.checks.some(({ check }) => check === name);
    const all = [...this.#cut.filter((name) => !isRenewed(name)), ...cut].sort();
    if (all.join() === this.#cut.join()) return;
    this.#cut = all;
    this.#options.onCut(all);
  }
}
