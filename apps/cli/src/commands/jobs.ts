import { isRequeued, jobState, maxTimelineAttempts } from "@ringrift/presentation/internal";
import {
  type JobOwner,
  type JobRow,
  type PastJob,
  type PastJobList,
  RingRiftError,
} from "@ringrift/protocol";
import {
  arrayIdOf,
  expandNodeList,
  isJobCalled,
  jobDetailSchema,
  jobListSchema,
  jobUser,
  pastJobListSchema,
} from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { getAnswer } from "../ask/client.ts";
import { filteredNodes } from "../ask/node-names.ts";
import { loginName } from "../ask/operator-name.ts";
import { fetchJobUsage } from "../ask/usage.ts";
import { type Answer, type CommandLine, examples, notice } from "../command-line.ts";
import { badValue, readOnce } from "../option-value.ts";
import { arrayScreen } from "../screens/array-screen.ts";
import { jobDetailScreen } from "../screens/job-screen.ts";
import { jobNodesTable, jobScreen, jobsScreen } from "../screens/jobs-screen.ts";
import { pastJobScreen, pastJobsScreen } from "../screens/past-job-screen.ts";
import { addRowFilter, filterNodes, filterRows, noneLeft, type RowFilter } from "../screens/row-filter.ts";
import { jobUsageScreen, ledgerJobScreen } from "../screens/usage-screen.ts";
import { jobAttempts } from "./job-attempts.ts";
import { printJobRas, printJobStacks } from "./job-stacks.ts";

interface JobsOptions extends RowFilter {
  readonly ended?: boolean;
  readonly user?: string;
  readonly mine?: boolean;
}

/** Proxies commonly reject request lines over 8 KiB. */
const maxQueryLength = 7000;

export function addJobs(program: Command, line: CommandLine): void {
  addRowFilter(program.command("jobs"))
    .description("List GPU jobs, least healthy first")
    .option("--ended", "Show jobs that ended in the last 30 days, with the cause of each failure")
    .option("--user <name>", "Filter by username, or by namespace for Kubernetes jobs", readOnce("user"))
    .addOption(new Option("--mine", "Filter by your login name").conflicts("user"))
    .addHelpText(
      "after",
      examples("ringrift jobs --bad", "ringrift jobs --node gpu-7", "ringrift jobs --mine --ended"),
    )
    .action(async (filter: JobsOptions) => {
      const user = selectedUser(filter);
      if (filter.ended) return await printPastJobs(line, filter, user);
      const { value } = await line.ask((server) => getAnswer("/v1/jobs", jobListSchema, server));
      const selected = await filteredNodes(
        line,
        filter,
        value.jobs.flatMap(({ nodes }) => nodes.map(({ node }) => node)),
      );
      const { rows, more } = filterRows(jobsOf(user, value.jobs), { ...filter, selected }, (job) => ({
        isBad:
          job.nodes.some(({ fault }) => fault !== null) ||
          ["warning", "critical"].includes(jobState(job).tone),
        nodes: job.nodes.map(({ node }) => node),
      }));
      const unknownNodes = filterNodes(value.unknownNodes, selected);
      const shown = { ...value, jobs: rows, user, unknownNodes };
      line.print({ json: shown, screen: noneLeft(value.jobs, rows, "jobs") ?? jobsScreen(shown, more) });
    });
}

/** @throws CommanderError */
function selectedUser({ user, mine }: JobsOptions): string | undefined {
  // Agents also report an account without a name by its UID.
  if (mine) return loginName() || String(process.getuid?.());
  if (user?.trim() === "") throw badValue("user", user, "a username or namespace");
  return user?.trim();
}

function jobsOf<Job extends JobOwner>(user: string | undefined, jobs: readonly Job[]): readonly Job[] {
  return jobs.filter((job) => user === undefined || jobUser(job) === user);
}

async function fetchPastJobs(
  line: CommandLine,
  query: Readonly<Record<string, string | undefined>>,
): Promise<PastJobList> {
  const given = Object.entries(query).flatMap(([key, value]): [string, string][] =>
    value === undefined ? [] : [[key, value]],
  );
  const path = `/v1/past-jobs${given.length === 0 ? "" : `?${new URLSearchParams(given)}`}`;
  const { value } = await line.ask((server) => getAnswer(path, pastJobListSchema, server));
  if (value.incomplete !== undefined) notice(`warning: ${value.incomplete}`);
  return value;
}

async function printPastJobs(line: CommandLine, filter: RowFilter, user: string | undefined): Promise<void> {
  // The server rejects malformed parts. `filteredNodes` reports them.
  const labeled = filter.label === undefined ? undefined : await filteredNodes(line, filter, []);
  let node = labeled === undefined ? filter.node : [...labeled].join(",");
  if (labeled !== undefined && encodeURIComponent(node ?? "").length > maxQueryLength) node = undefined;
  if (node !== undefined)
    expandNodeList(node, () => {
      node = undefined;
    });
  const value = await fetchPastJobs(line, { node, user, failed: filter.bad ? "true" : undefined });
  const selected =
    labeled ??
    (await filteredNodes(
      line,
      filter,
      value.jobs.flatMap(({ nodes }) => nodes),
    ));
  const { rows, more } = filterRows(value.jobs, { ...filter, selected }, ({ failed, nodes }) => ({
    isBad: failed === true,
    nodes,
  }));
  const isFiltered = filter.bad === true || selected !== undefined || user !== undefined;
  const screen =
    rows.length === 0 && isFiltered
      ? "No ended jobs match the filters."
      : pastJobsScreen(rows, value.timestamp, value);
  const notes = [
    ...(more > 0 ? [`and ${more} more`] : []),
    ...(value.truncated && value.incomplete === undefined
      ? ["Older jobs are omitted. Narrow the list with --bad or --node, or run: ringrift job ID"]
      : []),
  ];
  line.print({
    json: { ...value, jobs: rows, truncated: value.truncated || more > 0 },
    screen: [screen, ...notes].join("\n\n"),
  });
}

export function addJob(program: Command, line: CommandLine): void {
  program
    .command("job <id>")
    .description(
      "Show a job's progress, stalled ranks, attempts and GPU usage, why it failed, or an array's tasks by outcome",
    )
    .option("--all", "Show each rank separately, and earlier attempts")
    .option("--stacks", "Capture the Python stacks of all ranks and group equal ones (operator role)")
    .addOption(new Option("--nccl-ras", "Query NCCL RAS in a stuck job (operator role)").conflicts("stacks"))
    .addHelpText("after", examples("ringrift job 88121", "ringrift job ml/trainer-0"))
    .action(async (id: string, { all = false, stacks, ncclRas }: Readonly<Record<string, boolean>>) => {
      if (stacks) return await printJobStacks(line, id, all);
      if (ncclRas) return await printJobRas(line, id);
      const path = `/v1/jobs/${encodeURIComponent(id)}`;
      const detail = await known(line.ask((server) => getAnswer(path, jobDetailSchema, server)));
      if (detail === null || detail.value.job.endedAt !== null)
        return line.print(await otherJob(line, id, all));
      const { job } = detail.value;
      const past = arrayIdOf(job) === id ? await known(fetchPastJobs(line, { job: id, limit: "1" })) : null;
      const { json, blocks } = await runningAttempts(line, job, detail.value.timestamp, all);
      const screen = [jobDetailScreen(detail.value, all), ...blocks].join("\n\n");
      // Scripts read `jobs` of every response.
      line.print(
        await withUsage(line, { ...detail.value, ...json, jobs: [job], array: past?.array }, screen),
      );
    });
}

const limit = String(maxTimelineAttempts);

async function runningAttempts(
  line: CommandLine,
  job: JobRow,
  now: number,
  all: boolean,
): ReturnType<typeof jobAttempts> {
  // A running job is shown even while the history is unavailable.
  const past = await known(fetchPastJobs(line, { job: `${job.kind}:${job.id}`, limit })).catch(
    (error: unknown) => {
      if (!(error instanceof RingRiftError)) throw error;
      notice(`warning: Failed to read earlier attempts: ${error.message}`);
      return null;
    },
  );
  return await jobAttempts(line, { job, running: job, past, now, all });
}

/** @param last The job's latest attempt. */
async function endedJob(
  line: CommandLine,
  last: PastJob,
  past: PastJobList,
  all: boolean,
): Promise<{ readonly json: PastJobList; readonly screen: string }> {
  const { json, blocks } = await jobAttempts(line, {
    job: last,
    running: null,
    past,
    now: past.timestamp,
    all,
  });
  const summary = pastJobScreen(last, past.timestamp, isRequeued(json.attempts.at(-1)?.decision));
  return {
    json: { ...past, ...json, jobs: [last], truncated: past.jobs.length > 1 || past.truncated },
    screen: [summary, ...blocks].join("\n\n"),
  };
}

/** A job without ranks, or one that has ended. @throws RingRiftError `JOB_UNKNOWN` */
async function otherJob(line: CommandLine, id: string, all: boolean): Promise<Answer> {
  const { value } = await line.ask((server) => getAnswer("/v1/jobs", jobListSchema, server));
  const jobs = value.jobs.filter((job) => isJobCalled(job, id));
  const past = await known(fetchPastJobs(line, { job: id, limit }));
  if (past?.array !== undefined) {
    const running = jobs.filter(({ endedAt }) => endedAt === null);
    if (running.length > 0)
      return await withUsage(
        line,
        { ...value, jobs: running, array: past.array },
        running.map((job) => jobScreen(job, value.timestamp)).join("\n\n"),
      );
    const own = await fetchPastJobs(line, { job: `slurm:${id}`, limit });
    const [task] = own.jobs;
    const ended = task && (await endedJob(line, task, own, all));
    return await withUsage(
      line,
      { ...own, ...ended?.json, array: past.array },
      (task?.failed && ended?.screen) || "",
    );
  }
  const last = past?.jobs.find((job) => job.id === id) ?? past?.jobs[0];
  if (past !== null && last !== undefined && jobs.every(({ endedAt }) => endedAt !== null)) {
    const { json, screen } = await endedJob(line, last, past, all);
    // Without a verdict, the nodes' faults are the only evidence.
    const faults = (last.diagnosis?.verdict ?? "unknown") === "unknown" ? jobs.map(jobNodesTable) : [];
    return await withUsage(line, json, [screen, ...faults].join("\n\n"));
  }
  if (jobs.length === 0) {
    const usage = await fetchJobUsage(line, id);
    if (usage !== null) return { json: { ...value, jobs, usage }, screen: ledgerJobScreen(usage, id) };
    throw new RingRiftError(
      `Job ${id} not found among running or recently ended GPU jobs.${past?.truncated ? " The server could search only part of its history." : ""}`,
      { code: "JOB_UNKNOWN", nextStep: "List all jobs with: ringrift jobs" },
    );
  }
  const screen = jobs.map((job) => jobScreen(job, value.timestamp)).join("\n\n");
  return await withUsage(line, { ...value, jobs }, screen);
}

/** Appends the GPU usage if the result is a single job or an array. */
async function withUsage(
  line: CommandLine,
  json: { readonly jobs: readonly JobOwner[] } & Pick<PastJobList, "array">,
  screen: string,
): Promise<Answer> {
  if (json.array !== undefined) {
    const usage = await fetchJobUsage(line, json.array.id);
    // Alerts refer to that task by this ID.
    const task = screen && `The task with the job ID ${json.array.id}:\n${screen}`;
    const parts = [arrayScreen(json.array), usage && jobUsageScreen(usage), task];
    return { json: { ...json, ...(usage && { usage }) }, screen: parts.filter(Boolean).join("\n\n") };
  }
  const job = json.jobs.length === 1 ? json.jobs[0] : undefined;
  const usage = job === undefined ? null : await fetchJobUsage(line, `${job.kind}:${job.id}`);
  if (usage === null) return { json, screen };
  return { json: { ...json, usage }, screen: `${screen}\n\n${jobUsageScreen(usage)}` };
}

/** Null where the server has no such thing. @throws as `answer` does otherwise */
async function known<Value>(answer: Promise<Value>): Promise<Value | null> {
  return await answer.catch((error: unknown) => {
    if (error instanceof RingRiftError && error.code === "NOT_FOUND") return null;
    throw error;
  });
}
