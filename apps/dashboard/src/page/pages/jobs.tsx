import {
  endedJobState,
  figureText,
  jobFaultText,
  jobState,
  partialExitText,
  restartText,
  signs,
  slowdownText,
  stalledRankText,
} from "@ringrift/presentation/internal";
import type { JobList, JobOwner, JobRow, PastJob, PastJobList } from "@ringrift/protocol";
import { jobText, jobUser } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { jobLink, nodeLink, setQuery, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { Incomplete } from "../incomplete.tsx";
import { LogSource, UsualRate } from "../job/value-notes.tsx";
import { now } from "../live.ts";
import { Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { counted, gibibytes, span, timeText } from "../words.ts";
import { Page } from "./page.tsx";

const mostNodes = 6;
const mostFaults = 4;

const ownerColumns: readonly Column<JobOwner>[] = [
  {
    name: "Job",
    value: (job) => `${jobText(job)} ${job.name}`,
    show: (job) => (
      <div class="job-name">
        {job.id === "" ? jobText(job) : <a href={jobLink(job)}>{jobText(job)}</a>}
        {job.kind === "slurm" && <div class="dim">{job.name}</div>}
      </div>
    ),
  },
  { name: "User", value: jobUser, choice: true },
];

const columns: readonly Column<JobRow>[] = [
  ...ownerColumns,
  {
    name: "State",
    value: (job) => jobState(job).text,
    show: (job) => {
      const { tone, text } = jobState(job);
      return (
        <span class={tone}>
          <span aria-hidden="true">{signs[tone]}</span> {text}
        </span>
      );
    },
    choice: true,
  },
  {
    name: "Faults",
    isText: true,
    value: (job) =>
      [whyStill(job), ...job.nodes.map(({ node, fault }) => fault && `${node}: ${fault.summary}`)]
        .filter(Boolean)
        .join(" ") || null,
    show: (job) => <Faults job={job} />,
  },
  {
    name: "Step",
    value: ({ progress }) => progress?.step ?? null,
    show: ({ progress }) => (
      <>
        {progress?.step}
        <LogSource progress={progress} value="step" />
      </>
    ),
  },
  {
    name: "Steps/min",
    value: ({ progress }) => progress?.stepsPerMinute ?? null,
    show: ({ progress }) => (
      <>
        {figureText(progress?.stepsPerMinute ?? null)}
        <UsualRate progress={progress} />
      </>
    ),
  },
  {
    name: "Loss",
    value: ({ progress }) => progress?.loss ?? null,
    show: ({ progress }) => (
      <>
        {figureText(progress?.loss ?? null)}
        <LogSource progress={progress} value="loss" />
      </>
    ),
  },
  { name: "GPUs", value: ({ gpus }) => gpus },
  {
    name: "Memory",
    value: ({ memoryBytes }) => memoryBytes,
    show: ({ memoryBytes }) => gibibytes(memoryBytes),
  },
  {
    name: "Runtime",
    value: ({ startedAt, endedAt }) => (startedAt === null ? null : (endedAt ?? now.value) - startedAt),
    show: ({ startedAt, endedAt }) =>
      startedAt === null ? "unknown" : span(startedAt, endedAt ?? now.value),
  },
  {
    name: "Nodes",
    isText: true,
    value: ({ nodes }) => nodes.map(({ node }) => node).join(" "),
    show: ({ nodes }) => (
      <>
        {nodes.slice(0, mostNodes).map(({ node }) => (
          <span key={node}>
            <a href={nodeLink(node)}>{node}</a>{" "}
          </span>
        ))}
        {nodes.length > mostNodes && (
          <span class="dim">and {counted(nodes.length - mostNodes, "more node")}</span>
        )}
      </>
    ),
  },
];

function whyStill(job: JobRow): string | undefined {
  const { heldUpBy, work } = job.progress ?? {};
  return (
    [
      restartText(job),
      job.why,
      partialExitText(job),
      heldUpBy ? stalledRankText(heldUpBy) : work,
      slowdownText(job.progress),
    ]
      .filter(Boolean)
      .join("; ") || undefined
  );
}

/** The rank that holds the job up, then each of its nodes with a fault, the worst first. */
export function Faults({ job }: { job: JobRow }): JSX.Element {
  const why = whyStill(job);
  const faulty = job.why ? [] : job.nodes.filter(({ fault }) => fault !== null);
  return (
    <>
      {why !== undefined && <div>{why}</div>}
      {faulty.slice(0, mostFaults).map((on) => (
        <div key={on.node}>
          <Sign tone={on.fault?.severity === "info" ? "unknown" : (on.fault?.severity ?? "unknown")} />{" "}
          {on.node}: {jobFaultText(on)}
        </div>
      ))}
      {faulty.length > mostFaults && (
        <div class="dim">and {counted(faulty.length - mostFaults, "more node")} with a fault</div>
      )}
    </>
  );
}

const pastColumns: readonly Column<PastJob>[] = [
  ...ownerColumns,
  {
    name: "State",
    value: (job) => endedJobState(job).text,
    show: (job) => (
      <>
        <Sign tone={endedJobState(job).tone} /> {endedJobState(job).text}
      </>
    ),
  },
  {
    name: "Verdict",
    value: ({ diagnosis }) => diagnosis?.verdict ?? null,
    show: ({ diagnosis }) => diagnosis?.verdict,
  },
  { name: "Ended", value: ({ endedAt }) => endedAt, show: ({ endedAt }) => timeText(endedAt) },
  { name: "Outcome", isText: true, value: ({ why }) => why || null },
  { name: "Restarts", value: ({ restarts }) => restarts ?? null, show: ({ restarts }) => restarts },
  { name: "Last step", value: ({ step }) => step },
  {
    name: "Last checkpoint",
    value: ({ checkpoint, log }) =>
      checkpoint === null
        ? null
        : `step ${checkpoint.step}, ${timeText(checkpoint.at)}${log ? " (from log)" : ""}`,
  },
  { name: "GPUs", value: ({ gpus }) => gpus },
  { name: "GPU-hours lost", value: ({ lostGpuHours }) => figureText(lostGpuHours) || null },
];

export function PastJobsTable({ jobs }: { jobs: readonly PastJob[] }): JSX.Element {
  return (
    <Table
      isPart
      label="ended jobs"
      columns={pastColumns}
      rows={jobs}
      keyOf={(job) => `${job.kind} ${job.id} ${job.endedAt}`}
      empty="No ended jobs."
    />
  );
}

export function JobsPage(): JSX.Element {
  return (
    <>
      <RunningJobs />
      <PastJobs />
    </>
  );
}

function PastJobs(): JSX.Element {
  const [job, setJob] = useState("");
  const { user = "" } = view.value.query;
  const [onlyFailed, setOnlyFailed] = useState(false);
  const query = new URLSearchParams({
    limit: "100",
    ...(job && { job }),
    ...(user && { user }),
    ...(onlyFailed && { failed: "true" }),
  });
  const { value, problem } = useAnswer<PastJobList>(`v1/past-jobs?${query}`, 15);
  const jobs = value?.jobs ?? [];
  return (
    <section class="card" aria-labelledby="ended">
      <div class="head">
        <h2 id="ended">
          Ended{" "}
          <small>
            {value?.recordedSince && !value.jobs.some(({ endedAt }) => endedAt < (value.recordedSince ?? 0))
              ? `since records began at ${timeText(value.recordedSince)}`
              : "in the last 30 days"}
          </small>
        </h2>
        <input
          type="search"
          class="right"
          aria-label="Find an ended job by its exact ID or name"
          placeholder="Exact job ID or name"
          onChange={({ currentTarget }) => setJob(currentTarget.value.trim())}
        />
        <input
          type="search"
          aria-label="Filter ended jobs by user or namespace"
          placeholder="User or namespace"
          key={user}
          defaultValue={user}
          onChange={({ currentTarget }) => setQuery({ user: currentTarget.value.trim() })}
        />
        <button type="button" aria-pressed={onlyFailed} onClick={() => setOnlyFailed(!onlyFailed)}>
          Failed only
        </button>
      </div>
      {problem !== "" && <p class="critical">{problem}</p>}
      <Incomplete of={value} />
      {value !== null && (jobs.length > 0 || !value.incomplete) && <PastJobsTable jobs={jobs} />}
      {value?.truncated && !value.incomplete && (
        <p class="dim">Older jobs are omitted. Search for a job to find it.</p>
      )}
    </section>
  );
}

function RunningJobs(): JSX.Element {
  const answer = useAnswer<JobList>("v1/jobs", 5);
  const { jobs = [], unknownNodes = [] } = answer.value ?? {};
  return (
    <Page title="Jobs" answer={answer}>
      {unknownNodes.length > 0 && (
        <p class="dim">Job data from {counted(unknownNodes.length, "node")} is unavailable.</p>
      )}
      <Table
        label="jobs"
        columns={columns}
        rows={jobs}
        keyOf={(job) => `${job.kind} ${job.id} ${job.nodes[0]?.node}`}
        empty="No GPU jobs detected."
      />
    </Page>
  );
}
