import {
  doingText,
  groupRanks,
  type JobAdvice,
  type JobDetail,
  jobText,
  type PastJobList,
  type RankGroup,
  rankRow,
  signs,
} from "@ringrift/protocol";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { nodeLink } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { CommandLine } from "../copy-button.tsx";
import { useTitle } from "../frame/tab.ts";
import { PastTime } from "../job/past-time.tsx";
import { RankMap } from "../job/rank-map.tsx";
import { now } from "../live.ts";
import { Ring } from "../ring.tsx";
import { type Column, Table } from "../table.tsx";
import { counted, span } from "../words.ts";
import { Faults, PastJobsTable } from "./jobs.tsx";
import { Page } from "./page.tsx";

/** One job: whether it moves, which rank holds it up, what to do, and what came before it. */
export function JobPage({ id }: { id: string }): JSX.Element {
  const answer = useAnswer<JobDetail>(`v1/jobs/${encodeURIComponent(id)}`, 2);
  const { value: past } = useAnswer<PastJobList>("v1/past-jobs", 15);
  const detail = answer.value;
  const ended = past?.jobs.filter((job) => job.id === id) ?? [];
  const hasEnded = detail === null ? answer.problem !== "" : detail.job.endedAt !== null;
  if (hasEnded && ended.length > 0)
    return (
      <div class="job">
        <Page title={ended.map(jobText)[0] ?? ""} answer={{ value: past, problem: "" }}>
          <PastJobsTable jobs={ended} />
          {detail !== null && <Faults job={detail.job} />}
        </Page>
      </div>
    );
  if (detail === null)
    return (
      <Page title={`Job ${id}`} answer={answer}>
        {null}
      </Page>
    );
  const { headline, advice, ranks } = detail;
  return (
    <div class="job">
      <section class="title">
        {answer.problem !== "" && (
          <p role="alert" class="critical">
            {answer.problem}
          </p>
        )}
        <Facts detail={detail} />
        <h1 class={headline.tone}>
          <Ring tone={headline.tone} />
          <span>{headline.title}</span>
        </h1>
        <p>{headline.more.join(" · ")}</p>
      </section>
      <div class={advice.length > 0 ? "beside" : ""}>
        {advice.length > 0 && <ToDo advice={advice} />}
        {ranks.length > 0 && <Ranks detail={detail} />}
      </div>
      <PastTime detail={detail} />
    </div>
  );
}

function Facts({ detail: { job, ranks } }: { detail: JobDetail }): JSX.Element {
  const { kind, name, user, gpus, nodes, startedAt } = job;
  useTitle(jobText(job));
  const facts = [
    ...(kind === "slurm" && name !== "" ? [name] : []),
    user ?? "unknown user",
    `${ranks.length > 0 ? counted(ranks.length, "rank") : counted(gpus, "GPU")} on ${counted(nodes.length, "node")}`,
    ...(startedAt === null ? [] : [`runs for ${span(startedAt, now.value)}`]),
  ];
  return (
    <p>
      <b>{jobText(job)}</b> {facts.join(" · ")}
    </p>
  );
}

function ToDo({ advice }: { advice: readonly JobAdvice[] }): JSX.Element {
  return (
    <section class="card" aria-labelledby="todo">
      <h2 id="todo">What to do</h2>
      <ol>
        {advice.map(({ text, command }) => (
          <li key={text}>
            <Advice text={text} />
            {command !== null && <CommandLine command={command} />}
          </li>
        ))}
      </ol>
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
      return nodes.size === 1 ? <a href={nodeLink(node)}>{node}</a> : counted(nodes.size, "node");
    },
  },
  {
    name: "What it does",
    value: (group) => doingText(group, now.value) || null,
  },
  { name: "Step", value: ({ step }) => step || null },
  { name: "GPU load", value: ({ gpuUse }) => gpuUse || null },
  { name: "GPU power", value: ({ power }) => power || null },
];

function Ranks({ detail: { ranks, knownFrom } }: { detail: JobDetail }): JSX.Element {
  const [isLong, setLong] = useState(false);
  return (
    <section class="card" aria-labelledby="ranks">
      <div class="head">
        <h2 id="ranks">
          Ranks <small>by node</small>
        </h2>
        <button type="button" aria-pressed={isLong} onClick={() => setLong(!isLong)}>
          A row for each
        </button>
      </div>
      <RankMap ranks={ranks} />
      <Table
        isPart={!isLong}
        label="ranks"
        columns={columns}
        rows={isLong ? ranks.map(rankRow) : groupRanks(ranks)}
        keyOf={(group) => `${group.name} ${group.ranks[0]?.node}`}
        empty="No rank is known."
      />
      {knownFrom.length > 0 && <p class="dim">Known from {knownFrom.join(", ")}.</p>}
    </section>
  );
}
