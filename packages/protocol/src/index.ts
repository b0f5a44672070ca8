export {
  type Acknowledgement,
  type AlertList,
  type AlertMessage,
  type AlertRow,
  alertListSchema,
  alertListSchemaName,
  alertRowSchema,
  type Silence,
  type SilenceList,
  silenceListSchema,
  silenceListSchemaName,
  silenceSchema,
} from "./api/alerts.ts";
export {
  type AcceptAnswer,
  acceptAnswerSchema,
  acceptSchemaName,
  type LeaderAnswer,
  leaderAnswerSchema,
  leaderSchemaName,
  type MemberList,
  memberListSchema,
  memberListSchemaName,
  type RetirementAnswer,
  retirementAnswerSchema,
  retirementSchemaName,
  type StatusCluster,
} from "./api/cluster.ts";
export {
  type DaemonAnswer,
  type DaemonList,
  type DaemonLogLine,
  type DaemonLogsAnswer,
  daemonAnswerSchema,
  daemonListSchema,
  daemonListSchemaName,
  daemonLogLineSchema,
  daemonLogsSchema,
  daemonLogsSchemaName,
  daemonSchemaName,
  type StatusDaemon,
} from "./api/daemons.ts";
export {
  type DrainAnswer,
  type DrainList,
  drainAnswerSchema,
  drainAnswerSchemaName,
  drainListSchema,
  drainListSchemaName,
  type SchedulerAccess,
} from "./api/drains.ts";
export {
  type DrillAnswer,
  type DrillOrder,
  drillAnswerSchema,
  drillOrderSchema,
  drillSchemaName,
} from "./api/drill.ts";
export {
  type EventList,
  eventListSchema,
  eventListSchemaName,
  type ListedEvent,
  listedEventSchema,
} from "./api/events.ts";
export {
  type FirstRun,
  firstRunSchema,
  type HostAmount,
  type NamedCheck,
  type NextStep,
} from "./api/first-run.ts";
export { type GpuHourAnswer, gpuHourSchema, gpuHourSchemaName } from "./api/gpu-hour.ts";
export { type GpuList, type GpuRow, gpuListSchema, gpuListSchemaName } from "./api/gpus.ts";
export {
  type HistoryAnswer,
  type HistorySeries,
  historyAnswerSchema,
  historySchemaName,
} from "./api/history.ts";
export {
  type JobAdvice,
  type JobDetail,
  type JobFault,
  type JobPoint,
  type JobRank,
  jobDetailSchema,
  jobDetailSchemaName,
} from "./api/job-detail.ts";
export {
  type JobList,
  type JobMotion,
  type JobNode,
  type JobProgress,
  type JobRow,
  jobListSchema,
  jobListSchemaName,
  type RankPlace,
} from "./api/jobs.ts";
export {
  type LiveGpu,
  type LiveHandling,
  type LiveNeed,
  type LiveNode,
  type LiveNodes,
  type LiveSummary,
  liveNodesSchema,
  liveSummarySchema,
} from "./api/live.ts";
export { type LiveAlerts, liveAlertsSchema } from "./api/live-alerts.ts";
export {
  type LiveHome,
  type LiveJob,
  type LiveNodePage,
  liveHomeSchema,
  liveNodePageSchema,
  liveNodePageSchemaName,
} from "./api/live-home.ts";
export type { LiveHost } from "./api/live-host.ts";
export {
  maxMeshEntries,
  type StatusLeadership,
  type StatusLink,
  type StatusMassFailure,
  type StatusMember,
  type StatusMesh,
  type StatusProof,
  type StatusRefusal,
  type StatusRetirement,
  statusMeshSchema,
} from "./api/mesh.ts";
export { type NodeHour, nodeHourSchema, nodeHourSchemaName } from "./api/node-hour.ts";
export {
  type ClusterHealthSummary,
  type NodeDetail,
  type NodeHealth,
  type NodeList,
  nodeDetailSchema,
  nodeDetailSchemaName,
  nodeListSchema,
  nodeListSchemaName,
  type StatusNode,
} from "./api/nodes.ts";
export { type PastJob, type PastJobList, pastJobListSchema, pastJobListSchemaName } from "./api/past-jobs.ts";
export {
  type GateAnswer,
  gateAnswerSchema,
  type PipelineAnswer,
  pipelineAnswerSchema,
  pipelineSchemaName,
  type StageRecorded,
  type StatusPipeline,
  type StatusStage,
  stageRecordedSchema,
} from "./api/pipeline.ts";
export {
  type NewReceiver,
  type ReceiverKind,
  type ReceiverKinds,
  type ReceiverList,
  type ReceiverRow,
  type ReceiverSettings,
  type ReceiverTest,
  receiverKindsSchema,
  receiverListSchema,
  receiverListSchemaName,
  receiverSettingsSchema,
  receiverTestSchema,
  receiverTestSchemaName,
} from "./api/receivers.ts";
export {
  type ResourceAmount,
  type ResourceGroup,
  type ResourceList,
  type ResourceRemark,
  resourceListSchema,
  resourceListSchemaName,
} from "./api/resources.ts";
export { type RuleTest, type RuleTestNode, ruleTestSchema, ruleTestSchemaName } from "./api/rule-test.ts";
export { type ServerRow, type ServersAnswer, serversAnswerSchema, serversSchemaName } from "./api/servers.ts";
export { type Session, sessionSchema } from "./api/session.ts";
export {
  type StatusDocument,
  type StatusHeadline,
  statusDocumentSchema,
  statusSchemaName,
} from "./api/status.ts";
export type { CatalogedFault } from "./faults/cataloged-fault.ts";
export { asksForDrain } from "./faults/drain-advice.ts";
export { type DrillName, drillNames, drillSeconds, drills, isDrill } from "./faults/drill.ts";
export {
  alertAfterSeconds,
  alertDelaySeconds,
  createCustomFault,
  createFault,
  type Fault,
  faultSchema,
  type OpenFault,
  openFaultSchema,
  saidOutright,
  statusOfFaults,
  stopsWork,
} from "./faults/fault.ts";
export { type FaultKind, faultCatalog, faultsByPart } from "./faults/fault-catalog.ts";
export { byUrgency, type FaultSeverity, faultSeverities, worstSeverity } from "./faults/fault-severity.ts";
export { type CatalogedReading, meaningOf, readingCatalog } from "./faults/reading-catalog.ts";
export { alertName, type Runbook, runbookOf } from "./faults/runbook.ts";
export { type Activity, type ActivityVerdict, judgeActivity } from "./health/activity.ts";
export { type ErrorFacts, errorText, RingRiftError } from "./health/errors.ts";
export type { EventSubscriber } from "./health/event-subscribers.ts";
export {
  type CircuitState,
  circuitStates,
  type DaemonState,
  daemonStates,
  HealthCheckResult,
  type HealthCheckResultData,
  type HealthLevel,
  type HealthStatus,
  healthCheckResultSchema,
  healthLevels,
  healthStatuses,
  type LinkState,
  linkStates,
  type NodeRole,
  type NodeState,
  nodeRoles,
  nodeStates,
  worseStatus,
} from "./health/health.ts";
export {
  type HealthCheckable,
  HealthCheckBase,
  type HealthCheckHooks,
  HealthCheckMixin,
  type WithHealthCheck,
} from "./health/mixin.ts";
export { processThresholds, setProcessThresholds } from "./health/process-thresholds.ts";
export { rankPatience } from "./health/rank-patience.ts";
export { type Shortage, shortageOf, shortageSaid, shortages } from "./health/shortage.ts";
export { SlidingWindow } from "./health/sliding-window.ts";
export {
  HealthThresholds,
  type Threshold,
  type ThresholdName,
  type ThresholdValues,
  thresholds,
} from "./health/thresholds.ts";
export { readSpan, spanText } from "./input/duration.ts";
export { isLoopbackAddress } from "./loopback.ts";
export {
  type AgentAnswer,
  type AgentQuestion,
  type DaemonAct,
  daemonActs,
  logLineCount,
  readLogLines,
  type UnknownQuestion,
} from "./messages/agent-question.ts";
export { type Alert, type AlertState, alertSchema, alertStates } from "./messages/alert.ts";
export {
  type CheckReport,
  checkReportSchema,
  maxReadingsPerCheck,
  maxReasonLength,
  type Reading,
  type SignalState,
  signalStates,
  toHealthCheckResult,
  worstSignal,
} from "./messages/check-report.ts";
export {
  type CloudEvent,
  checkEventData,
  cloudEventSchema,
  type EventDataByName,
  type EventName,
  type EventOccurrence,
  eventId,
  eventSchemas,
  readOccurrence,
  toCloudEvent,
} from "./messages/events.ts";
export { decodeFrame, encodeFrame, isRefused, type RefusedFrame } from "./messages/frame-codec.ts";
export {
  type AgreedCopy,
  type AgreedStamp,
  type AnswerFrame,
  type ChallengeFrame,
  type ElectionMessage,
  type Frame,
  type FrameType,
  frameVersion,
  type GateFrame,
  type HeartbeatFrame,
  type HelloFrame,
  type MemberFrame,
  maxAgreedLength,
  maxAnswerBytes,
  maxFrameBytes,
  maxFrameDepth,
  maxMembersPerFrame,
  maxProposalLength,
  type ObservationFrame,
  oldestFrameVersion,
  type PeerIdentity,
  type PeerTiming,
  type ProofFrame,
  type ProposedFrame,
  type ProposeFrame,
  type ReportFrame,
  type SentError,
  type ServerList,
  type StatusFrame,
  serverListSchema,
  type VerdictFrame,
  type VerdictMemberFrame,
} from "./messages/frames.ts";
export {
  type HistoryMessage,
  historyMessageSchema,
  type KnownStart,
  maxKnownStarts,
  maxSentEvents,
  type RecordedEvent,
} from "./messages/history-message.ts";
export { type HostProfile, hostProfileSchema } from "./messages/host-profile.ts";
export type {
  ClusterScore,
  GateDecision,
  LeaderView,
  NodeCounts,
  ScoreComponent,
  ViewNode,
} from "./messages/leader-view.ts";
export {
  type EndedJob,
  endedJobSchema,
  type JobKind,
  type JobOwner,
  type JobProcess,
  jobKinds,
  jobOwnerSchema,
  maxEndedJobs,
  maxListedProcesses,
  type NodeJob,
  nodeJobSchema,
  type RememberedJob,
  rememberedJobSchema,
} from "./messages/node-job.ts";
export {
  type CircuitStatus,
  type DaemonHealth,
  type GpuError,
  type GpuStatus,
  gpuErrorSchema,
  labelsSchema,
  maxJobsPerStage,
  maxLabelLength,
  maxLabels,
  type NodeEndpoint,
  type NodeFacts,
  type NodeReport,
  type NodeResources,
  nodeReportSchema,
  type SomeFacts,
  type StageReport,
  unknownFacts,
} from "./messages/node-report.ts";
export {
  type Loss,
  lossSchema,
  maxRanksPerRun,
  maxRunsPerNode,
  type NodeRank,
  type NodeRun,
  type RankPhase,
  type RankProgress,
  type RankStops,
  type RankWork,
  type RememberedRank,
  rankPhases,
  rememberedRankSchema,
  shiftRuns,
} from "./messages/node-run.ts";
export {
  type Delivery,
  type DeliveryState,
  deliveryStates,
  type Notification,
  notificationSchema,
} from "./messages/notification.ts";
export { packReport, unpackReport } from "./messages/packed-readings.ts";
export { type PackedView, packedViewSchema, unpackView } from "./messages/packed-view.ts";
export {
  type Drain,
  noRecovery,
  type PastRecovery,
  type RecoveryMemory,
  type Scheduler,
  slurmPath,
  type Undrained,
} from "./messages/recovery.ts";
export type { ServerClock } from "./messages/server-clock.ts";
export { leaderViewSchema } from "./messages/whole-view.ts";
export type { Shape } from "./shape.ts";
export { alertCountText, needsPerson, withoutExplained } from "./words/alert-count.ts";
export { commandName, withCommandName } from "./words/command-text.ts";
export {
  type Cause,
  type Concern,
  causeOf,
  joinIncidents,
  listConcerns,
  worstFaultText,
} from "./words/concerns.ts";
export { drainAnswerText, drainsText, drainText, schedulerNames } from "./words/drain-text.ts";
export { durationText } from "./words/duration.ts";
export { endOrder } from "./words/end-text.ts";
export { eventTitle, occurrenceText } from "./words/event-text.ts";
export { figureText } from "./words/figure-text.ts";
export { isJobCalled, jobFaultText, jobOfSubject, jobState, jobText } from "./words/job-text.ts";
export { joinEvents } from "./words/join-events.ts";
export { isSameFault, joinGpuFaults } from "./words/joined-faults.ts";
export { naturalOrder } from "./words/natural-order.ts";
export { definedNames, nearestName } from "./words/nearest-name.ts";
export { nextCommand, schedulerOfJobs } from "./words/next-command.ts";
export { pauseReasonText } from "./words/pause-reason.ts";
export {
  heldUpText,
  jobEndText,
  motionText,
  motionTones,
  rankText,
  rateText,
  runText,
} from "./words/progress-text.ts";
export { doingText, groupRanks, type RankGroup, rankRow } from "./words/rank-groups.ts";
export { getsText } from "./words/receiver-text.ts";
export { refusedServerAdvice } from "./words/refusal-text.ts";
export { shownFault } from "./words/shown-fault.ts";
export { maxSilencedLength, silencedNodes, silenceText } from "./words/silence-text.ts";
export { type StateTone, signs, stateText, stateTone } from "./words/state-text.ts";
export { toldText } from "./words/told-text.ts";
export { byVersion } from "./words/version-order.ts";
