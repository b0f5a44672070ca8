// For RingRift packages only. These names can change in any version.

export {
  type Actor,
  createdTokenSchema,
  fileTokenNames,
  type Role,
  roles,
  type TokenInfo,
  type TokenList,
  tokenListSchema,
  tokenNameSchema,
} from "./api/access.ts";
export {
  type AlertList,
  type AlertMessage,
  alertListSchema,
  type SilenceList,
  silenceListSchema,
} from "./api/alerts.ts";
export { type ArrayOutcome, arrayIdOf, arrayOutcomes, singleJobId } from "./api/array-tasks.ts";
export {
  type AuditCategory,
  type AuditEntry,
  type AuditList,
  type AuditRecord,
  auditCategories,
  auditEntrySchema,
  auditListSchema,
  maxAuditSummaryLength,
} from "./api/audit.ts";
export {
  type AutomationAnswer,
  automationAnswerSchema,
  type RepairAnswer,
  repairAnswerSchema,
} from "./api/automation.ts";
export { baselineVersion, isBeforeBaseline } from "./api/baseline.ts";
export {
  type AcceptAnswer,
  acceptAnswerSchema,
  type LeaderAnswer,
  leaderAnswerSchema,
  type MemberList,
  memberListSchema,
  type RetirementAnswer,
  retirementAnswerSchema,
} from "./api/cluster.ts";
export {
  type DaemonAnswer,
  type DaemonList,
  type DaemonLogLine,
  type DaemonLogsAnswer,
  daemonAnswerSchema,
  daemonListSchema,
  daemonLogLineSchema,
  daemonLogsSchema,
  type StatusDaemon,
} from "./api/daemons.ts";
export { type DrainResponse, drainAnswerSchema, drainListSchema } from "./api/drains.ts";
export { type DrillAnswer, type DrillOrder, drillAnswerSchema, drillOrderSchema } from "./api/drill.ts";
export type { ElectionStatus } from "./api/election.ts";
export { type EventList, eventListSchema, listedEventSchema } from "./api/events.ts";
export {
  type FaultHistory,
  faultHistorySchema,
  type GpuHistory,
  type PastFault,
} from "./api/fault-history.ts";
export type { FirstRun, HostAmount, NamedCheck, NextStep } from "./api/first-run.ts";
export { type ForgetAnswer, forgetAnswerSchema } from "./api/forget.ts";
export { gpuHourSchema } from "./api/gpu-hour.ts";
export { type GpuRow, gpuListSchema } from "./api/gpus.ts";
export { historyAnswerSchema } from "./api/history.ts";
export type { InventoryEntry, InventoryGroup, NodeInventory } from "./api/inventory.ts";
export type { JobArray } from "./api/job-array.ts";
export {
  type JobAdvice,
  type JobFault,
  type JobPoint,
  type JobRank,
  jobDetailSchema,
} from "./api/job-detail.ts";
export { type JobRequeueAnswer, jobRequeueAnswerSchema, type RequeueCoverage } from "./api/job-requeue.ts";
export { type JobMotion, type JobNode, jobListSchema, type RankPlace } from "./api/jobs.ts";
export {
  type LiveGpu,
  type LiveHandling,
  type LiveNeed,
  type LiveNode,
  type LiveNodes,
  liveNodesSchema,
  liveSummarySchema,
} from "./api/live.ts";
export { liveAlertsSchema } from "./api/live-alerts.ts";
export { type LiveJob, liveHomeSchema, liveNodePageSchema } from "./api/live-home.ts";
export type { LiveHost } from "./api/live-host.ts";
export { maxMeshEntries, type StatusMesh } from "./api/mesh.ts";
export { jobRasSchema, type RasFinding } from "./api/nccl-ras.ts";
export { nodeHourSchema } from "./api/node-hour.ts";
export { type NodeDetail, nodeDetailSchema, nodeListSchema, type StatusNode } from "./api/nodes.ts";
export { type JobDiagnosis, pastJobListSchema } from "./api/past-jobs.ts";
export {
  gateAnswerSchema,
  type PipelineAnswer,
  pipelineAnswerSchema,
  type StatusPipeline,
  type StatusStage,
  stageRecordedSchema,
} from "./api/pipeline.ts";
export {
  type ReceiverKinds,
  type ReceiverList,
  receiverKindsSchema,
  receiverListSchema,
  receiverSettingsSchema,
  receiverTestSchema,
} from "./api/receivers.ts";
export {
  type Reliability,
  type ReliabilityBreakdown,
  type ReliabilityFigures,
  type ReliabilityPeriod,
  type ReliabilityRow,
  reliabilitySchema,
} from "./api/reliability.ts";
export {
  type ResourceAmount,
  type ResourceGroup,
  type ResourceRemark,
  resourceListSchema,
} from "./api/resources.ts";
export {
  credentialTypes,
  type Revocation,
  type RevocationAnswer,
  type Revocations,
  type RevokedNode,
  revocationAnswerSchema,
} from "./api/revocation.ts";
export { type RuleTest, type RuleTestNode, ruleTestSchema } from "./api/rule-test.ts";
export { type SearchHit, type SearchResults, searchResultsSchema } from "./api/search.ts";
export { type ServerRow, type ServersAnswer, serversAnswerSchema } from "./api/servers.ts";
export { type Session, sessionSchema } from "./api/session.ts";
export type { SetupNote } from "./api/setup-note.ts";
export {
  type JobStacks,
  jobStacksSchema,
  type NodeStacks,
  type StackFrame,
  type StackProcess,
  stackLimits,
} from "./api/stacks.ts";
export type { StateTone } from "./api/state-tone.ts";
export { type StatusHeadline, statusDocumentSchema, statusSchemaName } from "./api/status.ts";
export {
  type LostWork,
  type RepeatOffender,
  type Usage,
  type UsageAmounts,
  type UsageLoss,
  type UsageNote,
  type UsageRow,
  usageSchema,
} from "./api/usage.ts";
export {
  minReliabilitySample,
  type ReliabilityGrouping,
  reliabilityGroupings,
  type UsageClass,
  type UsageGrouping,
  usageClasses,
  usageGroupings,
} from "./api/usage-classes.ts";
export {
  type ValidationAnswer,
  type ValidationList,
  validationAnswerSchema,
  validationListSchema,
} from "./api/validations.ts";
export { cachedByIdentity } from "./cached-by-identity.ts";
export type { JobEffect } from "./faults/cataloged-fault.ts";
export { commonSummary } from "./faults/common-summary.ts";
export {
  asksForDrain,
  blocksUndrain,
  isRepairable,
  needsInspection,
  withOneAdvicePerGpu,
} from "./faults/drain-advice.ts";
export { type DrillName, drillNames, drillSeconds, drills, isDrill } from "./faults/drill.ts";
export {
  alertAfterSeconds,
  alertDelaySeconds,
  clip,
  createCustomFault,
  faultSchema,
  maxTextLength,
  saidOutright,
  statusOfFaults,
  stopsWork,
  withGpuFields,
  withRemedy,
} from "./faults/fault.ts";
export { catalogEntry, faultsByPart } from "./faults/fault-catalog.ts";
export { byUrgency, faultSeverities, worstSeverity } from "./faults/fault-severity.ts";
export { operatorStep, ownerStep } from "./faults/job-step.ts";
export { isCausedByLostGpu, isSameFault, joinGpuFaults } from "./faults/joined-faults.ts";
export { withNodeName, withPlaceholders } from "./faults/named-action.ts";
export { type CatalogedReading, meaningOf, readingCatalog } from "./faults/reading-catalog.ts";
export { adviceOf, remedyOf } from "./faults/remedy.ts";
export {
  advise,
  asRecurred,
  isRestart,
  type Remedy,
  type RemedyStep,
  remedyText,
} from "./faults/remedy-step.ts";
export {
  alertName,
  directReportText,
  procedureOf,
  procedures,
  type Runbook,
  runbookOf,
} from "./faults/runbook.ts";
export { conditionSeconds, isSchedulerFault } from "./faults/scheduler-faults.ts";
export {
  domainLabels,
  isGroupAlert,
  isShareable,
  isSharedFault,
  memberKindOf,
  sharedWindowSeconds,
} from "./faults/shared-fault.ts";
export { shownFault } from "./faults/shown-fault.ts";
export { gpuIndexOf, isNvlinkXid, xidDescription, xidOf } from "./faults/summary-facts.ts";
export { durationText } from "./format/duration-text.ts";
export { capitalized, counted } from "./format/grammar.ts";
export { naturalOrder } from "./format/natural-order.ts";
export { type ActivityVerdict, judgeActivity } from "./health/activity.ts";
export { errorText } from "./health/errors.ts";
export { EventSubscribers } from "./health/event-subscribers.ts";
export {
  circuitStates,
  type DaemonState,
  daemonStates,
  healthCheckResultSchema,
  healthLevels,
  healthStatuses,
  linkStates,
  nodeStates,
  worseStatus,
} from "./health/health.ts";
export { NodeHeldError } from "./health/node-held-error.ts";
export { rankPatience } from "./health/rank-patience.ts";
export { SchedulerError } from "./health/scheduler-error.ts";
export { type Shortage, shortageOf, shortageSaid, shortages } from "./health/shortage.ts";
export { SlidingWindow } from "./health/sliding-window.ts";
export { type Threshold, thresholds } from "./health/thresholds.ts";
export { checkpointBeforeInvalidLoss, resumeAfterInvalidLoss } from "./health/valid-checkpoint.ts";
export { hostAndPort } from "./host-and-port.ts";
export { readSeconds, readSpan, spanText } from "./input/duration.ts";
export { matchesGlob } from "./input/glob.ts";
export { parseJson } from "./input/json.ts";
export { definedNames, nearestName } from "./input/nearest-name.ts";
export { expandNodeList } from "./input/node-list.ts";
export { matchNodeList, matchNodes, selectNodes } from "./input/node-selection.ts";
export { priceFormat, readPrice } from "./input/price.ts";
export { readBoolean, readChoice, readNumber } from "./input/scalar.ts";
export { readServerAddress } from "./input/server-address.ts";
export { tokenFlaw } from "./input/token-strength.ts";
export { isLoopbackAddress } from "./loopback.ts";
export {
  type DaemonAct,
  daemonActs,
  logLineCount,
  readLogLines,
  type UnknownQuestion,
} from "./messages/agent-question.ts";
export {
  type AlertAutomation,
  type AlertObservation,
  firingSeconds,
  recurrenceDays,
} from "./messages/alert.ts";
export type { Allocation, ClusterAllocations, NodeAllocations } from "./messages/allocations.ts";
export { type AuditMessage, maxAuditSources } from "./messages/audit-message.ts";
export {
  type Automation,
  type AutomationPause,
  automationPauseSchema,
  type RecoveryPolicy,
  type SafetyLimits,
} from "./messages/automation.ts";
export { type BackendRecord, backendRecordSchema } from "./messages/backend-record.ts";
export { bootTag, unknownBoot } from "./messages/boot-tag.ts";
export { maxReadingsPerCheck, maxReasonLength, signalStates, worstSignal } from "./messages/check-report.ts";
export { type CheckSeries, isSameLabels, SeriesPool } from "./messages/check-series.ts";
export {
  type CloudEvent,
  checkEventData,
  cloudEventSchema,
  eventSchemas,
  readOccurrence,
  toCloudEvent,
} from "./messages/events.ts";
export { fabricLimits, fabricSubject } from "./messages/fabric-limits.ts";
export {
  type FabricEndpoint,
  type FabricStatus,
  type FabricStep,
  fabricRunSchema,
  fabricStatusSchema,
  fabricStepSchema,
  type PortMeasurement,
  type PortResult,
} from "./messages/fabric-test.ts";
export { type FailureRecord, type FinishedJob, maxFailureRecords } from "./messages/failing-node.ts";
export { decodeFrame, encodeFrame, isRefused, type RefusedFrame } from "./messages/frame-codec.ts";
export {
  type AgreedStamp,
  type AnswerFrame,
  type Frame,
  type FrameType,
  frameVersion,
  type HeartbeatFrame,
  type MemberFrame,
  maxAgreedLength,
  maxAnswerBytes,
  maxFrameBytes,
  maxMembersPerFrame,
  maxProposalLength,
  type ObservationFrame,
  oldestFrameVersion,
  type PeerIdentity,
  type ProposedFrame,
  type ProposeFrame,
  type SentError,
  type StatusFrame,
  serverListSchema,
  type VerdictMemberFrame,
} from "./messages/frames.ts";
export { gpuIdentities } from "./messages/gpu-identities.ts";
export type { GpuInventory, InventoryGpu } from "./messages/gpu-inventory.ts";
export { gpuNumbers } from "./messages/gpu-numbers.ts";
export {
  type HistoryState,
  maxKnownStarts,
  maxSentEvents,
  type StoredStart,
} from "./messages/history-message.ts";
export { type HostProfile, hostProfileSchema } from "./messages/host-profile.ts";
export type { JobHang } from "./messages/job-hang.ts";
export { isJobCalled, jobAliases, jobOfSubject, jobOwnerOf, jobText, jobUser } from "./messages/job-name.ts";
export {
  type JobOutcome,
  type LinkedFault,
  maxLinkedFaults,
  type OutputStatus,
  type SchedulerEnd,
} from "./messages/job-outcome.ts";
export type { JobQuery, JobReply } from "./messages/job-query.ts";
export {
  defaultRestartLimit,
  failureWindowSeconds,
  isSameTime,
  type RequeueIntent,
  type RequeuePolicy,
  type RequeueRecord,
  requeueIntentSchema,
} from "./messages/job-requeue.ts";
export type { JobSlowdown, SlowdownCause } from "./messages/job-slowdown.ts";
export type { ScoreComponent } from "./messages/leader-view.ts";
export {
  type LogFinding,
  logFindingSchema,
  maxFindingsPerLog,
  type Verdict,
  verdicts,
} from "./messages/log-finding.ts";
export {
  type Maintenance,
  type MaintenanceAnswer,
  type MaintenanceOrder,
  maintenanceSchema,
} from "./messages/maintenance.ts";
export {
  endedJobSchema,
  type JobProcess,
  jobKinds,
  jobOwnerSchema,
  maxEndedJobs,
  maxListedProcesses,
  rememberedJobSchema,
} from "./messages/node-job.ts";
export {
  type CircuitStatus,
  gpuErrorSchema,
  labelsSchema,
  maxChecksPerReport,
  maxJobsPerStage,
  maxLabelLength,
  maxLabels,
  type NodeEndpoint,
  nodeEndpointSchema,
  nodeReportSchema,
  type SomeFacts,
  type StorageReport,
  unknownFacts,
} from "./messages/node-report.ts";
export {
  type LogProgress,
  type Loss,
  lossSchema,
  maxRanksPerRun,
  maxRunsPerNode,
  noLogReasons,
  type RankPhase,
  type RankProgress,
  type RankResources,
  type RankStack,
  type RankStops,
  type RankWork,
  rankPhases,
  rememberedRankSchema,
  shiftRuns,
} from "./messages/node-run.ts";
export type { NodeStep } from "./messages/node-step.ts";
export {
  type Departures,
  type NodeListRevision,
  type NodeTable,
  nodeListRevisionSchema,
} from "./messages/node-table.ts";
export {
  type Delivery,
  type DeliveryState,
  type GroupMember,
  maxMemberTextLength,
  notificationSchema,
} from "./messages/notification.ts";
export {
  type OwnerEvent,
  type OwnerEventGroup,
  type OwnerQueue,
  type OwnerState,
  ownerEventTypes,
  ownerProblemKinds,
} from "./messages/owner-queue.ts";
export { packReport, unpackReport } from "./messages/packed-readings.ts";
export { emptyPackedView, packedViewSchema, unpackView } from "./messages/packed-view.ts";
export { podJobId, podJobName, rendezvousName } from "./messages/pod-job.ts";
export { endOrder, rankEnds } from "./messages/rank-end.ts";
export {
  columnsOf,
  minColumnReadings,
  type ReadingColumns,
  readingsNamed,
  toColumns,
  toReadings,
  valueCount,
  withColumns,
} from "./messages/reading-columns.ts";
export { encodeTimes } from "./messages/reading-times.ts";
export { type RebootCause, rebootCauseSchema, rebootCauseText } from "./messages/reboot-cause.ts";
export {
  type DrainedGpu,
  maxDrainedGpus,
  maxRepairable,
  noRecovery,
  type PastRecovery,
  type SchedulableNode,
  slurmPath,
  type Undrained,
} from "./messages/recovery.ts";
export {
  isRebooting,
  type ManualRepair,
  manualRepairSchema,
  type Repair,
  type RepairStep,
  type RepairStepName,
  repairStallSeconds,
  repairSteps,
} from "./messages/repair.ts";
export {
  asRepairDrain,
  holdsHiddenFaults,
  isManagedDrain,
  manualRepairMark,
} from "./messages/repair-drain.ts";
export {
  nextReportChain,
  type ReportUpdate,
  toReportUpdate,
} from "./messages/report-update.ts";
export {
  type AlertResolution,
  decodeResolution,
  encodeResolution,
  isJobEnd,
  plainRecovery,
  type Resolution,
} from "./messages/resolution.ts";
export { type OutOfService, type SchedulerReading, schedulers } from "./messages/scheduler-reading.ts";
export {
  type LabelSource,
  labelSources,
  type TopologyGroup,
  type TopologyLabelName,
  type TopologyLabels,
  topologyLabelNames,
} from "./messages/topology.ts";
export {
  type BlockVersion,
  blockVersionSchema,
  maxListedBlocks,
  type UsageMessage,
  usagePartLength,
} from "./messages/usage-message.ts";
export {
  type GpuResult,
  minPeerRatio,
  type PeerBandwidth,
  type TestResult,
  type Validation,
  type ValidationOutcome,
  type ValidationRequest,
  type ValidationResult,
  validationLimits,
  validationProgressSchema,
  validationResultSchema,
} from "./messages/validation.ts";
export { leaderViewSchema } from "./messages/whole-view.ts";
export { fairShare } from "./untrusted/fair-share.ts";
export {
  type JobErrorDetail,
  maskEvent,
  maskJobError,
  maskReport,
  maskView,
} from "./untrusted/job-errors.ts";
export { maskSecrets } from "./untrusted/mask-secrets.ts";
export { plainText } from "./untrusted/plain-text.ts";
export { shellWord } from "./untrusted/shell-word.ts";
export { singleLine } from "./untrusted/single-line.ts";
