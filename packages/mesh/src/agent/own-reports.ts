import type { Link } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import { numbersPerReport, packedWhole, sendReport } from "../report/send-report.ts";
import { SentSeries } from "../report/sent-series.ts";

export interface OwnReportsOptions {
  readonly nodeId: string;
  /** Called with the names of all facts and checks that servers have only in part, whenever there are others. */
  readonly onCut: (cut: readonly string[]) => void;
}

/** Numbers and sends the reports of an agent's own node. */
export class OwnReports {
  readonly #options: OwnReportsOptions;
  readonly #sent = new WeakMap<Link, SentSeries>();
  #seq = 0;
  #cut: readonly string[] = [];

  constructor(options: OwnReportsOptions) {
    this.#options = options;
  }

  /** @param reachesAll These are links to all servers. Otherwise they relay the report, which needs its series for that. */
  send(links: readonly Link[], unnumbered: NodeReport, reachesAll = false): void {
    if (links.length === 0) return;
    this.#seq = Math.max(this.#seq + numbersPerReport, unnumbered.seq);
    const report = { ...unnumbered, seq: this.#seq };
    const isWhole = (reachesAll && this.#sendUpdates(links, report)) || this.#sendWithSeries(links, report);
    for (const link of links) {
      const sent = this.#sent.get(link) ?? new SentSeries();
      sent.record(report);
      if (isWhole) this.#sent.set(link, sent);
      else this.reset(link);
    }
  }

  /** The server may have missed a report, so it gets all series until the next full one. */
  reset(link: Link): void {
    this.#sent.delete(link);
  }

  /** Sends nothing unless every server knows the series. */
  #sendUpdates(links: readonly Link[], report: NodeReport): boolean {
    const updates = links.flatMap((link) => {
      const text = this.#sent.get(link)?.encodeUpdate(report);
      return text == null ? [] : { link, text };
    });
    if (updates.length < links.length) return false;
    for (const { link, text } of updates) link.sendMessage("report", text);
    this.#noteCut(report, []);
    return true;
  }

  /** @returns whether it fit into one frame */
  #sendWithSeries(links: readonly Link[], report: NodeReport): boolean {
    const { nodeId } = this.#options;
    const message = packedWhole(nodeId, report);
    this.#noteCut(report, sendReport(links, { nodeId, report, message: message ?? undefined }));
    return message !== null;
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
