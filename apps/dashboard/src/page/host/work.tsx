import { figureText, signs, slowdownText, stateText } from "@ringrift/presentation/internal";
import { jobText, type LiveJob } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { jobLink } from "../address.ts";
import { Plot } from "../curve/plot.tsx";
import { known } from "../curve/samples.ts";
import { LogSource } from "../job/value-notes.tsx";
import { dataTime } from "../live.ts";
import { count, jobName, span } from "../words.ts";
import type { GpuGroup } from "./gpu-groups.ts";

const names = {
  validation: "Validation",
  free: "Free",
  nameless: "Owner unknown",
  unknown: "Workload unknown",
  lost: "",
  jobs: "",
} as const;
/** So many rows of GPUs have room for the facts of a job beside them. */
const roomyRows = 4;

export function JobName({ job }: { job: LiveJob }): JSX.Element {
  return job.id === "" ? <b>{jobName(job)}</b> : <a href={jobLink(job)}>{jobName(job)}</a>;
}

/** Whose work is on some GPUs, and how far it is. @param onLine for a card of a node: one line, which names its other nodes */
export function Work({ group, onLine }: { group: GpuGroup; onLine?: string }): JSX.Element {
  const { kind, jobs, gpus } = group;
  const [job] = jobs;
  if (job === undefined) return <b>{names[kind]}</b>;
  if (jobs.length > 1)
    return (
      <>
        {jobs.map((each) => (
          <span key={each.key}>
            <JobName job={each} /> <span class="dim">{each.user}</span>{" "}
          </span>
        ))}
      </>
    );
  const isRoomy = onLine === undefined && gpus.length >= roomyRows;
  return (
    <>
      <JobName job={job} />{" "}
      <span class="dim">
        {[job.user, ...(isRoomy ? whoseText(job) : briefText(job)), othersText(job, onLine)]
          .filter(Boolean)
          .join(" · ")}
      </span>{" "}
      {isRoomy ? <Progress job={job} /> : <Motion job={job} />}
    </>
  );
}

function whoseText(job: LiveJob): readonly string[] {
  const age = job.startedAt === null ? "" : `for ${span(job.startedAt, dataTime.value)}`;
  return [job.kind === "slurm" && job.name !== "" ? `Slurm ${jobText(job)}` : age];
}

function briefText(job: LiveJob): readonly string[] {
  const { step = null, loss = null } = job.progress ?? {};
  return step === null
    ? whoseText(job)
    : [`step ${count(step)}${loss === null ? "" : `, loss ${figureText(loss)}`}`];
}

function othersText({ nodes }: LiveJob, here: string | undefined): string {
  const others = nodes.filter((node) => node !== here);
  return here === undefined || others.length === 0 ? "" : `also on ${others.join(", ")}`;
}

/** Omitted for a job that is simply running. */
function Motion({ job: { progress, state, tone } }: { job: LiveJob }): JSX.Element | null {
  const { motion = "unknown", since = null } = progress ?? {};
  const slowdown = slowdownText(progress);
  if (slowdown !== "") return <b class={progress?.speed?.cause ? "warning" : "dim"}>{slowdown}</b>;
  if ((motion === "moving" || motion === "unknown") && tone !== "critical") return null;
  const isBad = tone === "critical" || motion === "may_be_stuck";
  return (
    <b class={isBad ? tone : "dim"}>
      {isBad && <span aria-hidden="true">{signs[tone]} </span>}
      {state}
      {since !== null && state === stateText(motion) && ` for ${span(since, dataTime.value)}`}
    </b>
  );
}

function Progress({ job }: { job: LiveJob }): JSX.Element {
  const { step = null, stepsPerMinute = null, checkpoint = null, loss = null, motion } = job.progress ?? {};
  const facts = [
    ["step", step === null ? "" : count(step)],
    ["steps/min", motion === "moving" ? figureText(stepsPerMinute) : ""],
    ["◆ checkpoint", checkpoint === null ? "" : `${span(checkpoint.at, dataTime.value)} ago`],
    ["loss", figureText(loss)],
  ].filter(([, value]) => value !== "");
  const samples = { at: job.points.map(([at]) => at), values: job.points.map((point) => point[3]) };
  const losses = known(samples.values);
  const [low, high] = [Math.min(...losses), Math.max(...losses)];
  return (
    <>
      <Motion job={job} />
      {step === null ? (
        job.id !== "" && (
          <a class="dim plain" href={jobLink(job)}>
            Track progress
          </a>
        )
      ) : (
        <dl>
          {facts.map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
      )}
      <LogSource progress={job.progress} value="step" />
      {high > low && (
        <Plot
          class="mini loss"
          samples={samples}
          axis={{ from: samples.at[0] ?? 0, to: samples.at.at(-1) ?? 1 }}
          range={{ low, high }}
        />
      )}
    </>
  );
}
