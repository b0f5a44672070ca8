import {
  arrayHeadline,
  attemptTimeline,
  doingText,
  endedJobState,
  groupRanks,
  isRequeued,
  jobState,
  maxTimelineAttempts,
  type RankGroup,
  rankRow,
  requeuePath,
  restartText,
  signs,
  type TimelineAttempt,
  usageHints,
} from "@ringrift/presentation/internal";
import type { JobDetail, JobOwner, PastJob, PastJobList } from "@ringrift/protocol";
import {
  arrayIdOf,
  capitalized,
  type JobArray,
  type JobRequeueAnswer,
  jobText,
  jobUser,
  type LiveHost,
  type Usage,
} from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { link, nodeLink } from "../address.ts";
import { type Answer, useAnswer } from "../ask.ts";
import { useTitle } from "../frame/tab.ts";
import { Hero } from "../hero.tsx";
import type { Headline } from "../home/headline.ts";
import { Answers, handledText, Told } from "../home/needs.tsx";
import { GpuRows } from "../host/gpu-rows.tsx";
import { useRecent } from "../host/hour.ts";
import { Incomplete } from "../incomplete.tsx";
import { ArrayOutcomes } from "../job/array-outcomes.tsx";
import { Attempts, Coverage } from "../job/attempts.tsx";
import { Diagnosis } from "../job/diagnosis.tsx";
import { PastTime } from "../job/past-time.tsx";
import { RankMap } from "../job/rank-map.tsx";
import { dataTime, summary } from "../live.ts";
import { Sign } from "../sign.tsx";
import { StepList } from "../step-list.tsx";
import { type Column, Table } from "../table.tsx";
import { JobUsage } from "../usage/job-usage.tsx";
import { counted, jobName, span } from "../words.ts";
import { Faults, PastJobsTable } from "./jobs.tsx";
import { Page } from "./page.tsx";

/** One job: whether it moves, which rank holds it up, what to do, and what came before it. */
export function JobPage({ id }: { id: string }): JSX.Element {
  const answer = useAnswer<JobDetail>(`v1/jobs/${encodeURIComponent(id)}`, 2);
  const { value: past, problem: pastProblem } = useAnswer<PastJobList>(
    `v1/past-jobs?job=${encodeURIComponent(id)}&limit=${maxTimelineAttempts}`,
    5,
    undefined,
    // An attempt enters the history when it leaves the running jobs.
    answer.problem,
  );
  const { value: detail, problem } = answer;
  const ended = attemptsOf(past, id);
  const [last] = ended;
  const owner = detail?.job ?? last;
  const array = past?.array;
  const name = owner && !array ? `${owner.kind}:${owner.id}` : id;
  const ledger = useAnswer<Usage>(`v1/usage?job=${encodeURIComponent(name)}`, 60);
  const usage = ledger.value;
  const { attempts, namesakes, requeue } = useAttempts(array ? undefined : owner, ended, answer);
  const restarts = (
    <>
      <Attempts attempts={attempts} past={past} requeue={requeue.value} />
      <Coverage answer={requeue} attempts={attempts} />
    </>
  );
  const footer = (
    <>
      <JobUsage usage={usage} />
      <Namesakes jobs={namesakes} past={past} />
    </>
  );
  if (array) return <ArrayPage array={array} past={past} problem={pastProblem} usage={usage} own={owner} />;
  if (last && (problem !== "" || detail?.job.endedAt))
    return (
      <>
        <EndedJob job={last} detail={detail?.job.endedAt ? detail : null} attempts={attempts} />
        {restarts}
        {footer}
      </>
    );
  if (detail !== null)
    return (
      <>
        <Job detail={detail} problem={problem} restarts={restarts} />
        {footer}
      </>
    );
  const isSearching = (past === null && pastProblem === "") || (usage === null && ledger.problem === "");
  if (answer.isNotFound && !isSearching && usage?.total) return <LedgerJob id={id} usage={usage} />;
  return (
    <>
      <Page
        title={`Job ${id}`}
        answer={answer.isNotFound && isSearching ? { value: null, problem: "" } : answer}
      >
        {null}
      </Page>
      {answer.isNotFound && <Incomplete of={past} />}
    </>
  );
}

function useAttempts(
  owner: JobOwner | undefined,
  ended: readonly PastJob[],
  { value, isNotFound }: Answer<JobDetail>,
): {
  attempts: readonly TimelineAttempt[];
  namesakes: readonly PastJob[];
  requeue: Answer<JobRequeueAnswer>;
} {
  const requeue = useAnswer<JobRequeueAnswer>((owner && requeuePath(owner)) ?? "", 5);
  const isOwn = (job: JobOwner): boolean => job.kind === owner?.kind && job.id === owner.id;
  const running = value?.job.endedAt === null && !isNotFound ? value.job : null;
  const history = { ended: ended.filter(isOwn), running, records: requeue.value?.records ?? [] };
  return {
    attempts: attemptTimeline(history, dataTime.value),
    namesakes: ended.filter((job) => !isOwn(job)),
    requeue,
  };
}

function Namesakes({
  jobs,
  past,
}: {
  jobs: readonly PastJob[];
  past: PastJobList | null;
}): JSX.Element | null {
  return jobs.length === 0 ? null : (
    <section class="card" aria-labelledby="namesakes">
      <h2 id="namesakes">Other jobs with this name {past?.truncated && <small>older ones omitted</small>}</h2>
      <PastJobsTable jobs={jobs} />
    </section>
  );
}

function attemptsOf(past: PastJobList | null, id: string): readonly PastJob[] {
  const matches = past?.jobs ?? [];
  const ofId = matches.filter((job) => job.id === id);
  return ofId.length > 0 ? ofId : matches;
}

/** @param own The task that has the array's ID. Its alerts link to this page. */
function ArrayPage({
  array,
  past,
  problem,
  usage,
  own,
}: {
  array: JobArray;
  past: PastJobList;
  problem: string;
  usage: Usage | null;
  own: JobOwner | undefined;
}): JSX.Element {
  const headline = arrayHeadline(array);
  return (
    <>
      <Top
        job={{ ...array, kind: "slurm" }}
        facts={[array.name, `user ${array.user ?? "unknown"}`]}
        headline={problem === "" ? headline : { ...headline, tone: "unknown", text: problem }}
      />
      {own?.id === array.id && own.arrayId && (
        <p class="say neutral">
          {array.id} is also the job ID of <a href={link(["jobs", own.arrayId])}>task {own.arrayId}</a>.
        </p>
      )}
      <ArrayOutcomes array={array} />
      <JobUsage usage={usage} />
      {past.jobs.length > 0 && (
        <section class="card" aria-labelledby="tasks">
          <h2 id="tasks">Ended tasks {past.truncated && <small>older ones omitted</small>}</h2>
          <PastJobsTable jobs={past.jobs} />
        </section>
      )}
    </>
  );
}

/** A job that only the usage ledger knows, such as an allocation without processes. */
function LedgerJob({ id, usage }: { id: string; usage: Usage }): JSX.Element {
  const job = usage.rows.length === 1 ? usage.rows[0]?.job : undefined;
  // A short idle startup is not worth a warning.
  const loss = usage.losses.find(
    ({ kind, gpuHours }) => kind !== "idle" || gpuHours >= 0.1 * (usage.total?.gpuHours ?? 0),
  );
  return (
    <>
      {job ? (
        <Top
          job={job}
          facts={[job.kind === "slurm" ? job.name : "", `user ${jobUser(job) ?? "unknown"}`]}
          headline={{
            tone: loss ? "warning" : "unknown",
            title: loss?.text ?? capitalized(jobText(job)),
            text: usageHints.ledgerOnly,
          }}
        />
      ) : (
        <Page title={`Jobs matching ${id}`} answer={{ value: usage, problem: "" }}>
          <p class="dim">The totals include every job in the list below.</p>
        </Page>
      )}
      <JobUsage usage={usage} />
    </>
  );
}

/** @param detail The faults that began when it ended, which are shown if there is no verdict. */
function EndedJob({
  job,
  detail,
  attempts,
}: {
  job: PastJob;
  attempts: readonly TimelineAttempt[];
  detail: JobDetail | null;
}): JSX.Element {
  const faults = (job.diagnosis?.verdict ?? "unknown") === "unknown" ? detail : null;
  const state = endedJobState(job);
  return (
    <>
      <Top
        job={job}
        headline={{
          tone: job.failed || job.outcome ? state.tone : (faults?.headline.tone ?? "unknown"),
          title: `${job.name || jobText(job)} ${state.text} ${span(job.endedAt, dataTime.value)} ago${isRequeued(attempts.at(-1)?.decision) ? " and was requeued" : ""}`,
          text: [job.why, restartText(job), ...(faults?.headline.more ?? [])].filter(Boolean).join(" · "),
        }}
      />
      {job.diagnosis && <Diagnosis diagnosis={job.diagnosis} />}
      {faults && (
        <section class="card">
          <Faults job={faults.job} />
        </section>
      )}
    </>
  );
}

function Top({
  job,
  headline,
  facts = [],
}: {
  job: JobOwner;
  headline: Headline;
  facts?: readonly string[];
}): JSX.Element {
  useTitle(jobText(job));
  const array = arrayIdOf(job);
  return (
    <Hero
      headline={headline}
      above={
        <p class="crumb">
          <a href={link(["jobs"])}>Jobs</a> /{" "}
          {array && (
            <>
              <a href={link(["jobs", array])}>array {array}</a> /{" "}
            </>
          )}
          {[jobText(job), ...facts].filter(Boolean).join(" · ")}
        </p>
      }
    />
  );
}

function Job({
  detail,
  problem,
  restarts,
}: {
  detail: JobDetail;
  problem: string;
  restarts: JSX.Element;
}): JSX.Element {
  const { job, headline, advice, ranks, withoutSteps } = detail;
  const { kind, id, nodes, startedAt } = job;
  const { title, more } = headline;
  const tone = problem === "" ? headline.tone : "unknown";
  const need = summary.value?.needs.find(({ fault }) => fault.subject === `job:${kind}:${id}`);
  const ago = startedAt === null ? "" : ` ${span(startedAt, dataTime.value)} ago`;
  const start = `Started by **${jobUser(job) ?? "an unknown user"}**${ago} on **${nodes.length > 1 ? counted(nodes.length, "node") : nodes[0]?.node}**`;
  const state = jobState(job).text;
  const isFromLog = job.progress?.log !== undefined;
  const { hosts = [], moreHosts = 0 } = withoutSteps ?? {};
  return (
    <>
      {problem !== "" && (
        <p role="alert" class="say bad">
          {problem}
        </p>
      )}
      {withoutSteps && !isFromLog ? (
        <Top
          job={job}
          facts={[state]}
          headline={{
            tone,
            title: `${jobName(job)}: ${title.charAt(0).toLowerCase()}${title.slice(1)}`,
            text: `${[start, ...more.map(capitalized)].join(". ")}.`,
          }}
        />
      ) : (
        <Top
          job={job}
          facts={[kind === "slurm" ? job.name : "", state, start.replaceAll("**", "")]}
          headline={{ tone, title, text: more.join(" · ") }}
        />
      )}
      {isFromLog && <PastTime detail={detail} />}
      <div class="job">
        {advice.length > 0 && (
          <section class="card aside" aria-labelledby="todo">
            <h2 id="todo">Recommended actions</h2>
            <StepList steps={advice} />
            {need && (
              <>
                <p class="dim">{need.handled ? handledText(need.handled) : <Told need={need} />}</p>
                <div class="acts">
                  <Answers need={need} />
                </div>
              </>
            )}
          </section>
        )}
        {withoutSteps && <Uninstrumented {...withoutSteps} isFromLog={isFromLog} />}
        <div>
          {ranks.length > 0 && (!withoutSteps || advice.length > 0) && <Ranks detail={detail} />}
          {hosts.map((host) => (
            <Gpus key={host.id} host={host} />
          ))}
          {moreHosts > 0 && (
            <p class="card dim">and {counted(moreHosts, "more node")}. Anomalous nodes are listed first.</p>
          )}
        </div>
      </div>
      {restarts}
      {!isFromLog && <PastTime detail={detail} />}
    </>
  );
}

function Uninstrumented({
  known,
  setup,
  isFromLog,
}: NonNullable<JobDetail["withoutSteps"]> & { isFromLog: boolean }): JSX.Element {
  return (
    <>
      <section class="card aside known" aria-labelledby="known">
        <h2 id="known">GPU and node status</h2>
        {known.map(({ tone, text }) => (
          <p key={text}>
            <Sign tone={tone} /> {text}
          </p>
        ))}
      </section>
      <section class="card aside" aria-labelledby="setup">
        <h2 id="setup">Enable {isFromLog ? "per-rank" : "progress"} tracking</h2>
        <StepList steps={setup} />
      </section>
    </>
  );
}

function Gpus({ host }: { host: LiveHost }): JSX.Element {
  const recent = useRecent(host.id, 600);
  return (
    <section class="card gpus" aria-label={host.id}>
      <div class="head">
        <h2>
          GPUs on <a href={nodeLink(host.id)}>{host.id}</a>
        </h2>
        <span class="dim">{host.model}</span>
      </div>
      <GpuRows host={host} recent={recent} />
    </section>
  );
}

const columns: readonly Column<RankGroup>[] = [
  {
    name: "Rank",
    value: ({ name }) => name,
    show: ({ tone, name }) => (
      <b class={tone === "ok" ? "unknown" : tone}>
        <span aria-hidden="true">{signs[tone === "ok" ? "unknown" : tone]}</span> {name}
      </b>
    ),
  },
  {
    name: "Node",
    value: ({ ranks }) => ranks[0]?.node ?? "",
    show: ({ ranks }) => {
      const nodes = new Set(ranks.map(({ node }) => node));
      const [node = ""] = nodes;
      return (
        <>
          {nodes.size === 1 ? <a href={nodeLink(node)}>{node}</a> : counted(nodes.size, "node")}
          <div class="dim">{ranks.length === 1 && ranks[0]?.pod}</div>
        </>
      );
    },
  },
  {
    name: "Activity",
    value: (group) => doingText(group, dataTime.value) || null,
  },
  { name: "Step", value: ({ step }) => step || null },
  { name: "Data loader", value: ({ loaderShare }) => loaderShare || null },
  { name: "GPU utilization", value: ({ gpuUse }) => gpuUse || null },
  {
    name: "GPU power",
    value: ({ power }) => power || null,
    show: ({ power }) => <span class="power">{power}</span>,
  },
];

function Ranks({ detail: { ranks, knownFrom } }: { detail: JobDetail }): JSX.Element {
  const [isLong, setLong] = useState(false);
  return (
    <section class="card" aria-labelledby="ranks">
      <div class="head">
        <h2 id="ranks">{counted(ranks.length, "rank")}</h2>
        {ranks.length > 1 && (
          <button type="button" class="right" aria-pressed={isLong} onClick={() => setLong(!isLong)}>
            Show all ranks
          </button>
        )}
      </div>
      {ranks.length > 1 && ranks.some(({ rank }) => rank !== null) && <RankMap ranks={ranks} />}
      <Table
        isPart={!isLong}
        label="ranks"
        columns={columns}
        rows={isLong ? ranks.map(rankRow) : groupRanks(ranks)}
        keyOf={(group) => `${group.name} ${group.ranks[0]?.node}`}
        empty="No ranks detected."
      />
      {knownFrom.length > 0 && <p class="dim">Data sources: {knownFrom.join(", ")}.</p>}
    </section>
  );
}
