import type { EndpointsApp } from "@ringrift/endpoints";
import { hangEvents, isObservedHang, readHang } from "@ringrift/jobs/internal";
import type { Overview } from "@ringrift/overview";
import { isRequeued, restartOf } from "@ringrift/presentation/internal";
import { type Alert, errorText, jobOfSubject } from "@ringrift/protocol";
import {
  type AuditRecord,
  type RequeuePolicy,
  SchedulerError,
  singleLine,
} from "@ringrift/protocol/internal";
import {
  type AutomationVerdict,
  type Candidate,
  type JobFacts,
  jobAutomation,
  LeaderRequeues,
  type ObservedAttempt,
  OpenRequeues,
  type RequeueLinks,
} from "@ringrift/recovery/internal";
import type { JobControl, SchedulerReader } from "@ringrift/scheduler/internal";
import { propose } from "../decisions/proposals.ts";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { RecoveryParts } from "../recovery/server-recovery.ts";
import { missingUpgrade } from "../servers/missing-upgrade.ts";
import type { Task } from "../tasks/task-runner.ts";
import { isFitForJobs } from "./candidates.ts";
import { findFailures, findInterruptions, findStarts } from "./find-candidates.ts";
import { addRequeueRoute } from "./requeue-route.ts";

const startScanSeconds = 30;
const graceSeconds = 300;
const accessSeconds = { granted: 600, denied: 20 } as const;
const maxHangEvents = 20_000;
const noSlurm = "This server has no access to Slurm.";

interface RequeueParts
  extends Pick<RecoveryParts, "mesh" | "leader" | "rules" | "context" | "schedulers" | "limits"> {
  readonly overview: RecoveryParts["overview"] & Pick<Overview, "jobTracker" | "hungJobs" | "recordEvent">;
  readonly audit: (record: AuditRecord) => void;
  readonly canSaveHistory: () => boolean;
}

/** Connects the automatic restart of Slurm jobs to a server. */
export class ServerRequeues {
  readonly #parts: RequeueParts;
  readonly #records: Overview["jobTracker"]["requeues"];
  readonly #links: Omit<RequeueLinks, "automation" | "assertLeader" | "candidates" | "onError">;
  #access: { readonly problem: string | undefined; readonly until: number } | undefined;
  #lastError = "";
  /** Of the current term. */
  #decisions: LeaderRequeues | undefined;

  constructor(parts: RequeueParts) {
    const { overview, context } = parts;
    this.#parts = parts;
    this.#records = overview.jobTracker.requeues;
    this.#links = {
      ...context.clock,
      graceSeconds: parts.limits?.hangGraceSeconds ?? graceSeconds,
      slurm: () => this.#slurm().jobControl,
      policy: () => this.#policy(),
      readJob: (attempt) => this.#readJob(attempt),
      isDrained: (node) =>
        parts.schedulers.inventory.read(node, [this.#slurm().scheduler]).then(
          (found) => Boolean(found?.drain),
          () => false,
        ),
      hasRecovered: async (name) => {
        const id = await parts.schedulers.inventory.idOf(this.#slurm().scheduler, name);
        return overview.orchestrator.getNodes().some((node) => node.id === id && isFitForJobs(node));
      },
      isDiagnosisSaved: (candidate) => this.#isDiagnosisSaved(candidate),
      intents: () => overview.operatorDecisions().requeues ?? [],
      propose: (type, intent) => propose(parts, { type, intent }),
      records: (job) => this.#records.of(job),
      record: (record) => overview.recordEvent({ name: "JOB_REQUEUE", data: this.#records.add(record) }),
      audit: (summary, outcome) =>
        parts.audit({
          category: "change",
          actor: { name: "automation", via: "policy", role: null },
          address: "",
          route: "",
          summary: singleLine(summary),
          outcome,
        }),
    };
  }

  addRoutes(app: EndpointsApp): void {
    addRequeueRoute(app, this.#parts.overview, this.#links);
  }

  /** What the automatic restart does about an alert. */
  automationOf(alert: Alert): AutomationVerdict {
    const { overview, leader } = this.#parts;
    const job = jobOfSubject(alert.subject);
    if (job?.kind !== "slurm" || (alert.kind !== "job_stuck" && alert.kind !== "job_may_be_stuck"))
      return undefined;
    const hung = overview.jobTracker.hung.find(({ owner }) => owner.kind === job.kind && owner.id === job.id);
    const isConfirmed = alert.kind === "job_stuck" && (hung === undefined || isObservedHang(hung));
    return jobAutomation(alert, {
      mode: this.#mode(),
      isPaused: overview.operatorDecisions().pause !== undefined,
      intent: restartOf(alert, this.#links.intents()),
      hang: !isConfirmed ? "suspected" : hung === undefined ? "over" : "confirmed",
      watched: this.#decisions?.watchedJob(job.id),
      graceSeconds: this.#links.graceSeconds,
      leadsForSeconds: leader.term?.ageSeconds() ?? 0,
      nowSeconds: this.#links.nowSeconds(),
      wallSeconds: this.#links.wallSeconds(),
    });
  }

  start({ automation, assertMayAct, onEnd }: LeaderTerm, task: Task): LeaderWork {
    const { overview, context } = this.#parts;
    const { jobTracker } = overview;
    const isActive = (): boolean => this.#mode() !== "off" && overview.isSettled();
    let starts = { found: [] as readonly Candidate[], at: Number.NEGATIVE_INFINITY };
    const candidates = (): readonly Candidate[] => {
      const [jobs, at] = [jobTracker.snapshot(), context.clock.nowSeconds()];
      if (at - starts.at >= startScanSeconds) starts = { found: findStarts(jobs), at };
      const all = [...starts.found, ...findInterruptions(jobs, overview)];
      return [...new Map(all.map((candidate) => [candidate.job.id, candidate])).values()];
    };
    const links: RequeueLinks = {
      ...this.#links,
      automation,
      assertLeader: assertMayAct,
      candidates: () => (isActive() ? candidates() : []),
      onError: (job, error) => this.#onError(task, `Automatic restart of job ${job}`, error),
    };
    const [decisions, open] = [new LeaderRequeues(links), new OpenRequeues(links)];
    this.#decisions = decisions;
    onEnd(() => (this.#decisions = undefined));
    const tick = async (): Promise<void> => {
      if (this.#mode() !== "off") await this.#checkAccess();
      const requeue = this.#policy();
      if (JSON.stringify(requeue) !== JSON.stringify(overview.recovery().requeue))
        overview.setRecovery({ ...overview.recovery(), requeue }, []);
      // First, so that an unreadable history leaves no job waiting.
      if (overview.areDecisionsCurrent()) await open.advance();
      if (requeue.mode !== "off" || links.intents().length > 0) await this.#records.update();
      if (requeue.mode !== "off") await jobTracker.update();
      const failures = isActive() ? findFailures(jobTracker.snapshot()) : [];
      await decisions.tick();
      for (const attempt of failures)
        if (decisions.hasDeclined(attempt.record.job.id)) jobTracker.decline(attempt);
      if (overview.areDecisionsCurrent()) await open.report();
    };
    return { tick: () => tick().catch((error) => this.#onError(task, "Automatic restarts", error)) };
  }

  #mode(): RequeuePolicy["mode"] {
    return this.#parts.rules().requeue ?? "off";
  }

  #policy(): RequeuePolicy {
    const mode = this.#mode();
    const upgrade = mode === "act" ? missingUpgrade(this.#parts.mesh, "requeue") : null;
    const access = mode === "off" ? undefined : this.#access?.problem;
    const problem = upgrade === null ? access : `${upgrade.message} ${upgrade.nextStep}`;
    return problem === undefined ? { mode } : { mode, problem };
  }

  async #checkAccess(): Promise<void> {
    const now = this.#links.nowSeconds();
    if (this.#access !== undefined && now < this.#access.until) return;
    const access = await this.#findSlurm()?.access();
    const problem = access == null ? noSlurm : (access.problem ?? undefined);
    this.#access = { problem, until: now + accessSeconds[problem === undefined ? "granted" : "denied"] };
  }

  #findSlurm(): SchedulerReader | undefined {
    return this.#parts.schedulers.inventory.schedulers.find(({ jobControl }) => jobControl);
  }

  #slurm(): { readonly scheduler: SchedulerReader; readonly jobControl: JobControl } {
    const scheduler = this.#findSlurm();
    if (scheduler?.jobControl === undefined) throw new SchedulerError(noSlurm, { code: "SCHEDULER_FAILED" });
    return { scheduler, jobControl: scheduler.jobControl };
  }

  async #readJob({ job, nodes }: ObservedAttempt): Promise<JobFacts | null> {
    const { scheduler, jobControl } = this.#slurm();
    const { inventory } = this.#parts.schedulers;
    const queued = await jobControl.read(job.id);
    if (queued === null) return null;
    const known = [
      ...this.#records.of(job.id).filter(isRequeued),
      ...this.#links.intents().filter((intent) => intent.job.id === job.id && intent.stage !== "planned"),
    ];
    // Slurm can reuse a job ID.
    const earlier = known.filter(({ attempt }) => attempt < queued.restarts);
    const named = [...queued.excludedNodes, ...queued.requiredNodes];
    const listed = new Set(named.length === 0 ? [] : await inventory.names(scheduler));
    return {
      queued,
      missingNodes: named.filter((node) => listed.size > 0 && !listed.has(node)),
      names: await inventory.namesAmong(scheduler, queued.nodes, nodes),
      restarts: [...new Map(earlier.map((each) => [each.attempt, each])).values()].sort(
        (a, b) => a.attempt - b.attempt,
      ),
      isHistoryComplete: this.#records.incomplete() === undefined,
    };
  }

  async #isDiagnosisSaved({ kind, job, startedAt }: Candidate): Promise<boolean> {
    if (!this.#parts.canSaveHistory()) return false;
    if (kind !== "hang") return true;
    const events = await this.#parts.overview.events.query({
      names: hangEvents,
      since: startedAt,
      limit: maxHangEvents,
    });
    const last = events
      .map(readHang)
      .findLast((hang) => hang?.job.kind === "slurm" && hang.job.id === job.id);
    return last?.hasResumed === false;
  }

  #onError(task: Task, subject: string, error: unknown): void {
    task.reportFailure();
    if (errorText(error) !== this.#lastError) this.#parts.context.log.warn(`${subject}: ${errorText(error)}`);
    this.#lastError = errorText(error);
  }
}
