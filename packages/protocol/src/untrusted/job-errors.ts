// core: pure
import type { Fault } from "../faults/fault.ts";
import type { LeaderView } from "../messages/leader-view.ts";
import type { SomeFacts } from "../messages/node-report.ts";
import type { NodeRun } from "../messages/node-run.ts";
import { endOrder, rankEnds } from "../messages/rank-end.ts";
import { maskSecrets } from "./mask-secrets.ts";

/** How much of a job's error is published: its text with credentials masked, or only its exception class. */
export type JobErrorDetail = "masked" | "class";

type FaultText = Pick<Fault, "kind" | "subject" | "summary" | "evidence">;

const withheld = "error text withheld";
/** Keeps {@link endOrder} from blaming a rank that only lost its peer. */
const peerHint = " (possibly caused by a peer)";
/** What agents and clients send in the same field when there is no exception. */
const fixedText = new RegExp(`^(?:exit code -?\\d+|${Object.values(rankEnds).join("|")})(?=$|:)`);
/** A name with a conventional suffix or in CamelCase. Text from `sys.exit` and HTTP reports may have no class. */
const exceptionClass =
  /^(?:[a-z_]\w*\.)*(?:\w{0,60}(?:[Ee]rror|Exception)|(?:[A-Z]{1,5}[a-z]+){1,8})(?=$|: | \()/;

/** The publishable form of an error text that a job supplied. */
export function maskJobError(text: string, detail: JobErrorDetail = "masked"): string {
  const masked = maskSecrets(text);
  if (detail === "masked" || text === "") return masked;
  const kept = (fixedText.exec(masked) ?? exceptionClass.exec(masked))?.[0].slice(0, 100) ?? withheld;
  return endOrder(text) === 2 && endOrder(kept) !== 2 ? kept + peerHint : kept;
}

/** Masks the job errors in a node's report. The agent's setting may be less strict than the server's. */
export function maskReport<Report extends SomeFacts>(report: Report, detail?: JobErrorDetail): Report {
  const { runs, endedRuns, stages, faults } = report;
  return {
    ...report,
    ...(runs && { runs: runs.map((run) => maskRun(run, detail)) }),
    ...(endedRuns && { endedRuns: endedRuns.map((run) => maskRun(run, detail)) }),
    ...(faults && { faults: faults.map((fault) => maskFault(fault, detail)) }),
    ...(stages && {
      stages: stages.map(({ failure, ...stage }) => {
        // Any other stage gets its errors from the operator's command or directory, not from a job.
        const own = (stage.source ?? "reports") === "reports" ? detail : "masked";
        return {
          ...stage,
          ...(failure && { failure: { ...failure, text: maskJobError(failure.text, own) } }),
        };
      }),
    }),
  };
}

/** Masks the job errors in a view from the leader or from disk. */
export function maskView(view: LeaderView, detail?: JobErrorDetail): LeaderView {
  const masked = <Item extends FaultText>(items: readonly Item[]): Item[] =>
    items.map((item) => maskFault(item, detail));
  return {
    ...view,
    faults: masked(view.faults),
    nodes: view.nodes.map((node) => ({ ...node, faults: masked(node.faults) })),
    alerts: masked(view.alerts),
    notifications: masked(view.notifications).map((item) =>
      item.members ? { ...item, members: masked(item.members) } : item,
    ),
  };
}

/** Masks the job errors in an event of any version. */
export function maskEvent<Event extends { readonly data: Readonly<Record<string, unknown>> }>(
  event: Event,
  detail?: JobErrorDetail,
): Event {
  const { data } = event;
  const { first, summary } = data;
  if (typeof summary === "string")
    return { ...event, data: { ...data, summary: maskQuoted(summary, detail) } };
  if (typeof first !== "object" || first === null || !("how" in first) || typeof first.how !== "string")
    return event;
  return { ...event, data: { ...data, first: { ...first, how: maskJobError(first.how, detail) } } };
}

function maskRun(run: NodeRun, detail?: JobErrorDetail): NodeRun {
  if (run.ranks.every(({ end }) => !end)) return run;
  const ranks = run.ranks.map((rank) => (rank.end ? { ...rank, end: maskJobError(rank.end, detail) } : rank));
  return { ...run, ranks };
}

function maskFault<Item extends FaultText>(fault: Item, detail?: JobErrorDetail): Item {
  const { kind, subject, summary, evidence } = fault;
  if (kind === "stage_failing" && evidence) return { ...fault, evidence: maskJobError(evidence, detail) };
  if (!subject.startsWith("job:")) return fault;
  return {
    ...fault,
    summary: maskQuoted(summary, detail),
    ...(evidence && { evidence: maskQuoted(evidence, detail) }),
  };
}

/**
 * Alert events hold a rank's error only inside these sentences, so every version's wording is part of the stored
 * format. The names of jobs, pods and nodes around the error stay as they are.
 */
const quotedError =
  /(?<=(?:ha(?:s|ve) ended|do(?:es)? not end|exited): ).+?(?=(?: \(on \S+\))?(?: \((?:\d+ more as well|and \d+ more)\))?(?:; the job runs on |; (?:rank|process) \d+ (?:on|in pod) |$))/gs;

function maskQuoted(text: string, detail?: JobErrorDetail): string {
  return text.replace(quotedError, (error) => maskJobError(error, detail)).slice(0, text.length);
}
