import { stateText, stateTone } from "@ringrift/presentation/internal";
import type { LiveHome, LiveNodePage, LiveSummary } from "@ringrift/protocol";
import { capitalized, type LiveHost, type LiveNeed, type StateTone } from "@ringrift/protocol/internal";
import { count, counted, jobName, timeText } from "../words.ts";

/** How things are, in a title and a line below it. What stands between two stars is bold. */
export interface Headline {
  readonly tone: StateTone;
  readonly title: string;
  readonly text: string;
}

type Facts = Pick<LiveHome, "hosts" | "gpus" | "runningJobs">;

/**
 * The server says how bad it is. Its title counts nodes; where there is more to say in as few words, this one names the thing.
 *
 * @param home Null until it has been received.
 */
export function clusterHeadline(summary: LiveSummary, home: Facts | null): Headline {
  const { headline, needs, counts, firstRun, training } = summary;
  const tone = headline.severity;
  const open = needs.filter(
    ({ handled, phase, fault }) => !handled && phase !== "back" && fault.severity !== "info",
  );
  const [only] = home?.hosts?.length === 1 ? home.hosts : [];
  const gate = training.known ? training.text : "The training gate has no leader and defaults to open.";
  const said = (title: string, ...texts: string[]): Headline => ({
    tone,
    title,
    text: [...texts, gate].filter(Boolean).join(" "),
  });
  const named = tone === "ok" || tone === "unknown" || summary.moreNeeds > 0 ? null : faultsTitle(open, only);
  const costs = waitingText(open, home?.runningJobs ?? 0);
  if (named !== null && only !== undefined)
    return said(named, costs, moreText(open), costs ? "" : workText(only));
  if (named !== null) return said(named, `${headline.title}.`, costs);
  if (firstRun !== undefined) return said(firstRun.title, firstRun.text.replace(/^[^.]+/, "**$&**"));
  const busy = home?.gpus.busy ?? null;
  if (tone !== "ok" || needs.length > 0 || busy === null)
    return said(headline.title, costs || countsText(summary));
  const nodes =
    counts.takeWork === counts.total
      ? `All **${counted(counts.total, "node")}** are usable.`
      : `${headline.title}.`;
  return said(
    busyTitle(busy, counts),
    only === undefined ? nodes : workText(only),
    "Nothing needs attention.",
  );
}

/** The same for the page of one node. */
export function nodeHeadline({ host, needs, reasons }: LiveNodePage): Headline {
  const open = needs.filter(({ phase }) => phase !== "back");
  const [worst] = open;
  if (worst !== undefined) {
    const tone = worst.fault.severity === "critical" ? "critical" : "warning";
    const texts = [workText(host, "The node"), waitingText(open, 0), moreText(open)];
    return { tone, title: `${host.id}: ${shortText(worst, host)}`, text: texts.filter(Boolean).join(" ") };
  }
  const gpus = host.gpus ?? [];
  const busy = gpus.filter(({ isBusy }) => isBusy).length;
  const isKnown = gpus.length > 0 && gpus.every(({ isBusy }) => isBusy !== null);
  const checks = host.checks.all === 0 ? "" : `${capitalized(checksText(host))}.`;
  const state = `is ${stateText(host.state)}`;
  const texts = [
    isKnown
      ? `${busyTitle(busy, { gpus: gpus.length, usableGpus: gpus.filter(({ tone }) => tone === "ok").length })}.`
      : "",
    host.silentSince === null ? checks : `No data since ${timeText(host.silentSince)}.`,
    ...reasons.slice(0, 3).map((reason) => `${capitalized(reason.replace(/\.$/, ""))}.`),
  ];
  return { tone: stateTone(host.state), title: `${host.id} ${state}`, text: texts.filter(Boolean).join(" ") };
}

function busyTitle(
  busy: number,
  { gpus, usableGpus }: Pick<LiveSummary["counts"], "gpus" | "usableGpus">,
): string {
  const all = gpus === 1 ? "The GPU is" : `All ${count(gpus)} GPUs are`;
  if (busy === 0) return usableGpus === gpus ? `${all} free` : "No GPUs are in use";
  return busy >= gpus
    ? `${all} in use`
    : `${count(busy)} of ${count(gpus)} GPUs ${busy === 1 ? "is" : "are"} in use`;
}

function countsText({ counts: { total, takeWork, gpus, usableGpus }, headline }: LiveSummary): string {
  // In the other states the title usually has this count.
  const nodes =
    total < 2 || headline.severity !== "critical"
      ? ""
      : `**${count(takeWork)} of ${count(total)}** nodes are usable. `;
  return gpus === 0 ? nodes.trim() : `${nodes}**${count(usableGpus)} of ${count(gpus)}** GPUs are usable.`;
}

function checksText({ checks: { passed, all } }: LiveHost): string {
  return `${passed === all ? "all" : `${passed} of`} ${counted(all, "check")} passed`;
}

function workText(host: LiveHost, name = `**${host.id}**`): string {
  const { state, takesWork, silentSince } = host;
  if (silentSince !== null) return `${name} has sent no data since ${timeText(silentSince)}.`;
  // Passing checks do not explain a fault such as a failed validation.
  if (!takesWork || (state !== "healthy" && host.checks.passed === host.checks.all))
    return `${name} is ${stateText(state)}.`;
  return `${name} is ${stateText(state)}: ${checksText(host)}.`;
}

/** A fault without its details: "GPU 5 is lost", "job 88121 is stuck". */
function shortText({ fault: { kind, summary } }: LiveNeed, { gpus }: LiveHost): string {
  const [lost, ...more] = (kind === "gpu_lost" && gpus?.filter(({ lostAt }) => lostAt !== null)) || [];
  if (more.length > 0) return `${more.length + 1} of ${gpus?.length} GPUs are lost`;
  if (lost !== undefined) return `GPU ${lost.number} is lost`;
  return summary.replace(/ \([^)]*\)/g, "").replace(/(?<= .*)[:;.] .*/, "");
}

/** Null where the server's title says more: it knows of servers, refused agents and many kinds of faults. */
function faultsTitle(open: readonly LiveNeed[], only: LiveHost | undefined): string | null {
  const [worst] = open;
  const isOfCluster = ({ node, nodes, fault }: LiveNeed): boolean =>
    !node && !nodes && !fault.subject?.startsWith("job:");
  if (
    worst === undefined ||
    open.some((need) => isOfCluster(need) && need.fault.kind !== "messages_not_taken")
  )
    return null;
  if (only !== undefined) {
    const title = shortText(worst, only);
    const stands = worst.node !== null && stoppedJobs([worst]).length > 0 ? ", and a job is stuck" : "";
    // The name of a mount or a daemon keeps its spelling.
    return (
      title.replace(
        /^(job|the|not?|an?|pod|container|work(load)?|notifications?|daemon|agent)\b/,
        capitalized,
      ) + stands
    );
  }
  const critical = open.filter(({ fault }) => fault.severity === "critical");
  const parts = { job_stuck: 0, gpu_lost: 0, node_down: 0 };
  for (const { fault, parts: affected } of critical) {
    if (!(fault.kind in parts)) return null;
    parts[fault.kind as keyof typeof parts] += affected;
  }
  const texts = [
    [Math.max(parts.job_stuck, stoppedJobs(critical).length), "job", "stuck"] as const,
    [parts.gpu_lost, "GPU", "lost"] as const,
    [parts.node_down, "node", "down"] as const,
  ].flatMap(([many, thing, state]) =>
    many === 0 ? [] : `${counted(many, thing)} ${many === 1 ? "is" : "are"} ${state}`,
  );
  return texts.length === 0 ? null : new Intl.ListFormat("en-GB").format(texts);
}

function stoppedJobs(needs: readonly LiveNeed[]): LiveNeed["cost"]["jobs"] {
  const jobs = needs.flatMap(({ cost }) => cost.jobs).filter(({ stoppedAt }) => stoppedAt !== null);
  return [...new Map(jobs.map((job) => [`${job.kind} ${job.id}`, job])).values()];
}

/** "**128 GPUs** wait since 02:22. 11 other jobs run." */
function waitingText(needs: readonly LiveNeed[], runningJobs: number): string {
  const jobs = stoppedJobs(needs);
  const [first] = jobs;
  if (first === undefined) return "";
  const gpus = jobs.reduce((total, job) => total + job.gpus, 0);
  const who =
    gpus === 0
      ? `**${jobName(first)}** has been stuck`
      : `**${counted(gpus, "GPU")}** ${gpus === 1 ? "has" : "have"} been stalled`;
  const others = runningJobs - jobs.length;
  const rest =
    others <= 0 ? "" : ` **${counted(others, "other job")}** ${others === 1 ? "is" : "are"} running.`;
  return `${who} since ${timeText(Math.max(...jobs.map(({ stoppedAt }) => stoppedAt ?? 0)))}.${rest}`;
}

function moreText(needs: readonly LiveNeed[]): string {
  const more = needs.reduce((total, need) => total + need.otherCount, needs.length - 1);
  return more === 0 ? "" : `There ${more === 1 ? "is" : "are"} **${counted(more, "more fault")}**.`;
}
