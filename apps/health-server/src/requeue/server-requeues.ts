import type { ClusterReader, ClusterState } from "@ringrift/cluster-state/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import { hangEvents, isObservedHang, readHang } from "@ringrift/jobs/internal";
import type { Mesh } from "@ringrift/mesh";
import { isRequeued, restartOf } from "@ringrift/presentation/internal";
import type { ProgramContext } from "@ringrift/program";
import type { Alert } from "@ringrift/protocol";
import {
  type AuditRecord,
  clip,
  defaultRestartLimit,
  errorText,
  jobOfSubject,
  type RequeuePolicy,
  SchedulerError,
  singleLine,
} from "@ringrift/protocol/internal";
import {
  type AutomationVerdict,
  allowedRestarts,
  type Candidate,
  jobAutomation,
  LeaderRequeues,
  type ObservedAttempt,
  OpenRequeues,
  type RequeueFacts,
  type RequeueLinks,
  ReservationCleanup,
} from "@ringrift/recovery/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import type { JobControl, SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import { propose } from "../decisions/proposals.ts";
import type { Leadership, LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";
import { isFitForJobs } from "./candidates.ts";
import { findFailures, findInterruptions, findStarts } from "./find-candidates.ts";
import { noSlurm, PolicySource } from "./policy-source.ts";
import { addRequeueRoute } from "./requeue-route.ts";

const startScanSeconds = 30;
const graceSeconds = 300;
const maxHangEvents = 20_000;
const maxConsented = 50_000;

interface RequeueParts {
  readonly mesh: Pick<Mesh, "propose">;
  readonly cluster: ClusterReader &
    Pick<ClusterState, "jobTracker" | "hungJobs" | "recordEvent" | "onMeshEvent" | "setRecovery">;
  readonly leader: Pick<Leadership, "term">;
  readonly rules: () => AlertRules;
  readonly context: Pick<ProgramContext, "log" | "clock">;
  readonly inventory: SchedulerInventory;
  readonly graceSeconds: number | undefined;
  readonly audit: (record: AuditRecord) => void;
  readonly canSaveHistory: () => boolean;
}

/** Connects the automatic restart of Slurm jobs to a server. */
export class ServerRequeues {
  readonly #parts: RequeueParts;
  readonly #records: ClusterState["jobTracker"]["requeues"];
  readonly #links: Omit<RequeueLinks, "automation" | "assertLeader" | "candidates" | "onError">;
  readonly #policy: PolicySource;
  /** The restart count of the consenting jobs that this server has read, least recent first. */
  readonly #consented = new Map<string, number>();
  #lastError = "";
  /** Of the current term. */
  #decisions: LeaderRequeues | undefined;

  constructor(parts: RequeueParts) {
    const { cluster, inventory, context } = parts;
    this.#parts = parts;
    this.#policy = new PolicySource(parts.rules);
    this.#records = cluster.jobTracker.requeues;
    this.#links = {
      nowSeconds: context.clock.nowSeconds,
      wallSeconds: context.clock.wallSeconds,
      graceSeconds: parts.graceSeconds ?? graceSeconds,
      slurm: () => this.#slurm().jobControl,
      policy: () => this.#policy.current(),
      readJob: (attempt) => this.#readJob(attempt),
      consentedAttempt: (job) => this.#consented.get(job),
      isDrained: (node) =>
        inventory.read(node, [this.#slurm().scheduler]).then(
          (found) => Boolean(found?.drain),
          () => false,
        ),
      hasRecovered: async (name) => {
        const id = await inventory.idOf(this.#slurm().scheduler, name);
        const node = id === undefined ? null : cluster.orchestrator.getNodeHealth(id);
        return node !== null && isFitForJobs(node);
      },
      isDiagnosisSaved: (candidate) => this.#isDiagnosisSaved(candidate),
      intents: () => cluster.operatorDecisions().requeues ?? [],
      propose: (type, intent) => propose(parts, { type, intent }),
      records: (job) => this.#records.of(job),
      record: (record) => cluster.recordEvent({ name: "JOB_REQUEUE", data: this.#records.add(record) }),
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
    addRequeueRoute(app, this.#parts.cluster, this.#links);
  }

  /** Stores what the automatic restart does about each job's alert. */
  publishRestarts(): void {
    const { cluster } = this.#parts;
    if (!cluster.isSettled()) return;
    const open = cluster
      .leaderView()
      ?.alerts.filter(({ node, state }) => node === null && state !== "resolved");
    const entries = (open ?? []).flatMap((alert) => {
      const verdict = this.#automationOf(alert);
      const automation = verdict === "unchanged" ? alert.automation : verdict;
      return automation === undefined
        ? []
        : [[alert.id, { ...automation, text: clip(automation.text, 1000) }] as const];
    });
    const restarts = Object.fromEntries(entries);
    if (JSON.stringify(restarts) !== JSON.stringify(cluster.recovery().restarts))
      cluster.setRecovery({ ...cluster.recovery(), restarts }, []);
  }

  #automationOf(alert: Alert): AutomationVerdict {
    const { cluster, leader } = this.#parts;
    const job = jobOfSubject(alert.subject);
    if (job?.kind !== "slurm" || (alert.kind !== "job_stuck" && alert.kind !== "job_may_be_stuck"))
      return undefined;
    const hung = cluster.jobTracker.hung.find(({ owner }) => owner.kind === job.kind && owner.id === job.id);
    const watched = this.#decisions?.watchedJob(job.id);
    const isObserved = alert.kind === "job_stuck" && (hung === undefined || isObservedHang(hung));
    const isConfirmed = isObserved || watched?.candidate.fatal !== undefined;
    return jobAutomation(alert, {
      mode: this.#policy.mode(),
      isPaused: cluster.operatorDecisions().pause !== undefined,
      intent: restartOf(alert, this.#links.intents()),
      hang: !isConfirmed ? "suspected" : hung === undefined ? "over" : "confirmed",
      watched,
      graceSeconds: this.#links.graceSeconds,
      leadsForSeconds: leader.term?.ageSeconds() ?? 0,
      nowSeconds: this.#links.nowSeconds(),
      wallSeconds: this.#links.wallSeconds(),
    });
  }

  start({ automation, assertMayAct, onEnd }: LeaderTerm, task: Task): LeaderWork {
    const { cluster, context } = this.#parts;
    const { jobTracker } = cluster;
    const isActive = (): boolean => this.#policy.mode() !== "off" && cluster.isSettled();
    let starts = { found: [] as readonly Candidate[], at: Number.NEGATIVE_INFINITY };
    const candidates = (): readonly Candidate[] => {
      const [jobs, at] = [jobTracker.snapshot(), context.clock.nowSeconds()];
      if (at - starts.at >= startScanSeconds) starts = { found: findStarts(jobs), at };
      const all = [...starts.found, ...findInterruptions(jobs, cluster)];
      return [...new Map(all.map((candidate) => [candidate.job.id, candidate])).values()];
    };
    const links: RequeueLinks = {
      ...this.#links,
      automation,
      assertLeader: assertMayAct,
      candidates: () => (isActive() ? candidates() : []),
      onError: (job, error) => this.#onError(task, `Automatic job restart of ${job}`, error),
    };
    const [decisions, open] = [new LeaderRequeues(links), new OpenRequeues(links)];
    const reservations = new ReservationCleanup(links);
    this.#decisions = decisions;
    onEnd(() => (this.#decisions = undefined));
    const tick = async (): Promise<void> => {
      const requeue = await this.#publishPolicy();
      // First, so that an unreadable history leaves no job waiting.
      if (cluster.areDecisionsCurrent()) await open.advance();
      if (cluster.areDecisionsCurrent()) await reservations.tick();
      if (requeue.mode !== "off" || links.intents().length > 0) await this.#records.update();
      if (requeue.mode !== "off") await jobTracker.update();
      const failures = isActive() ? findFailures(jobTracker.snapshot()) : [];
      await decisions.tick();
      for (const attempt of failures)
        if (attempt.record.interruption && decisions.hasDeclined(attempt.record.job.id))
          jobTracker.decline(attempt);
      if (cluster.areDecisionsCurrent()) await open.report();
    };
    return { tick: () => tick().catch((error) => this.#onError(task, "Automatic job restarts", error)) };
  }

  async #publishPolicy(): Promise<RequeuePolicy> {
    const { cluster } = this.#parts;
    if (this.#policy.mode() !== "off") await this.#policy.check(this.#findSlurm(), this.#links.nowSeconds());
    const requeue = this.#policy.current();
    if (JSON.stringify(requeue) !== JSON.stringify(cluster.recovery().requeue))
      cluster.setRecovery({ ...cluster.recovery(), requeue }, []);
    return requeue;
  }

  #findSlurm(): SchedulerReader | undefined {
    return this.#parts.inventory.schedulers.find(({ jobControl }) => jobControl);
  }

  #slurm(): { readonly scheduler: SchedulerReader; readonly jobControl: JobControl } {
    const scheduler = this.#findSlurm();
    if (scheduler?.jobControl === undefined) throw new SchedulerError(noSlurm, { code: "SCHEDULER_FAILED" });
    return { scheduler, jobControl: scheduler.jobControl };
  }

  async #readJob({ job, nodes }: ObservedAttempt): Promise<RequeueFacts | null> {
    const { scheduler, jobControl } = this.#slurm();
    const { inventory } = this.#parts;
    const queued = await jobControl.read(job.id);
    if (queued === null) {
      // The site may have lowered MinJobAge.
      if (this.#consented.has(job.id)) this.#policy.expire();
      return null;
    }
    this.#consented.delete(job.id);
    if (allowedRestarts(queued.comment) !== 0 && queued.finalState !== "CANCELLED")
      this.#consented.set(job.id, queued.restarts);
    if (this.#consented.size > maxConsented)
      this.#consented.delete(this.#consented.keys().next().value ?? "");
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
      limit: this.#parts.cluster.recovery().requeue?.limit ?? defaultRestartLimit,
    };
  }

  async #isDiagnosisSaved({ kind, fatal, job, startedAt }: Candidate): Promise<boolean> {
    if (!this.#parts.canSaveHistory()) return false;
    if (kind !== "hang" || fatal !== undefined) return true;
    const events = await this.#parts.cluster.events.query({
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
