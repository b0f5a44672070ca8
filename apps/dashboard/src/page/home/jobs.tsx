import { figureText } from "@ringrift/presentation/internal";
import type { LiveHome } from "@ringrift/protocol";
import { jobUser, type LiveJob } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { jobLink, link } from "../address.ts";
import { Plot } from "../curve/plot.tsx";
import { fittingAxis, highest } from "../curve/samples.ts";
import { JobName } from "../host/work.tsx";
import { LogSource, UsualRate } from "../job/value-notes.tsx";
import { Sign } from "../sign.tsx";
import { count, counted } from "../words.ts";

/** The jobs that stand still, and the largest ones. */
export function Jobs({ home: { jobs, runningJobs } }: { home: LiveHome }): JSX.Element {
  return (
    <section class="card job-list" aria-labelledby="jobs">
      <div class="head">
        <h2 id="jobs">Jobs</h2>
        <a class="right" href={link(["jobs"])}>
          {runningJobs > 1 ? `All ${counted(runningJobs, "job")}` : "All jobs"}
        </a>
      </div>
      {jobs.length === 0 ? (
        <p class="dim">No GPU jobs detected.</p>
      ) : (
        <table>
          <thead>
            <tr>
              {["Job", "User", "GPUs", "Step", "Steps/min", "Recent throughput"].map((name) => (
                <th key={name}>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {jobs.map((job) => (
              <Row key={job.key} job={job} />
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

function Row({ job }: { job: LiveJob }): JSX.Element {
  const { step = null, stepsPerMinute = null, motion } = job.progress ?? {};
  const samples = { at: job.points.map(([at]) => at), values: job.points.map(([, , rate]) => rate) };
  const axis = fittingAxis([120, 300, 600, 1800], samples.at[0] ?? null, samples.at.at(-1) ?? 0);
  const unknown = <span class="dim">unknown</span>;
  const rate = motion === "moving" || motion === "unknown" ? figureText(stepsPerMinute) : motion && job.state;
  return (
    <tr>
      <td>
        <Sign tone={job.tone} /> <JobName job={job} />{" "}
        {job.kind === "slurm" && job.name !== "" && <small class="dim">{job.id}</small>}
      </td>
      <td>{jobUser(job) ?? unknown}</td>
      <td>{count(job.gpus)}</td>
      <td>
        {step === null ? unknown : count(step)}
        <LogSource progress={job.progress} value="step" />
      </td>
      <td>
        {rate || unknown}
        <UsualRate progress={job.progress} />
      </td>
      <td>
        {step !== null && (
          <Plot
            class="plot"
            samples={samples}
            axis={axis}
            range={{ low: 0, high: 1.1 * (highest(samples.values) || 1) }}
          />
        )}
        {step === null && job.id !== "" && (
          <a class="dim" href={jobLink(job)}>
            Track progress
          </a>
        )}
      </td>
    </tr>
  );
}
