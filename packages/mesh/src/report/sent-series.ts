// core: pure
import type { CheckReport, NodeReport } from "@ringrift/protocol";
import {
  encodeFrame,
  maxChecksPerReport,
  maxFrameBytes,
  nextReportChain,
  toReportUpdate,
} from "@ringrift/protocol/internal";

/** What an agent has sent on one connection, so that later reports can omit it. */
export class SentSeries {
  /** Null until a full report has been sent. */
  #checks: Map<string, CheckReport> | null = null;
  #chain = 0;

  /** The report as a `report_update` frame; null if it must be sent with its series. */
  encodeUpdate(report: NodeReport): string | null {
    const update = this.#checks && toReportUpdate(report, this.#checks);
    const text = update && encodeFrame({ type: "report_update", chain: this.#chain, update });
    // A character takes up to 3 bytes.
    return text !== null && text.length * 3 <= maxFrameBytes ? text : null;
  }

  /** Call it for each report that was sent as a single frame, in either form. */
  record(report: NodeReport): void {
    if (report.full) this.#checks = new Map();
    for (const check of report.checks) this.#checks?.set(check.check, check);
    if (this.#checks !== null && this.#checks.size > maxChecksPerReport) this.#checks = null;
    this.#chain = nextReportChain(this.#chain, report);
  }
}
