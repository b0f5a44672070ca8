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
export type { AdviceStep } from "./api/advice.ts";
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
export type { ElectionStatus } from "./api/election.ts";
export {
  type FaultHistory,
  faultHistorySchema,
  faultHistorySchemaName,
  type GpuHistory,
  type PastFault,
} from "./api/fault-history.ts";
export { type ForgetAnswer, forgetAnswerSchema, forgetSchemaName } from "./api/forget.ts";
export type { InventoryEntry, InventoryGroup, NodeInventory } from "./api/inventory.ts";
export type { JobArray } from "./api/job-array.ts";
export { type JobRequeueAnswer, jobRequeueAnswerSchema, type RequeueCoverage } from "./api/job-requeue.ts";
export { jobRasSchema, type RasFinding } from "./api/nccl-ras.ts";
export type { JobDiagnosis } from "./api/past-jobs.ts";
export {
  type Reliability,
  type ReliabilityBreakdown,
  type ReliabilityFigures,
  type ReliabilityPeriod,
  type ReliabilityRow,
  reliabilitySchema,
  reliabilitySchemaName,
} from "./api/reliability.ts";
export {
  credentialTypes,
  type Revocation,
  type RevocationAnswer,
  type Revocations,
  type RevokedNode,
  revocationAnswerSchema,
  revocationSchemaName,
} from "./api/revocation.ts";
export { type SearchHit, type SearchResults, searchResultsSchema } from "./api/search.ts";
export type { SetupNote } from "./api/setup-note.ts";
export {
  type JobStacks,
  jobStacksSchema,
  jobStacksSchemaName,
  type NodeStacks,
  nodeStacksSchemaName,
  type StackFrame,
  type StackProcess,
  stackLimits,
} from "./api/stacks.ts";
export {
  type LostWork,
  type RepeatOffender,
  type Usage,
  type UsageAmounts,
  type UsageLoss,
  type UsageNote,
  type UsageRow,
  usageSchema,
  usageSchemaName,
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
export type { CatalogEntry, JobEffect } from "./faults/cataloged-fault.ts";
export {
  type AdvisedFault,
  blocksUndrain,
  isRepairable,
  needsInspection,
  withOneAdvicePerGpu,
} from "./faults/drain-advice.ts";
export { clip, maxTextLength, withGpuFields, withRemedy } from "./faults/fault.ts";
export { catalogEntry } from "./faults/fault-catalog.ts";
export { operatorStep, ownerStep } from "./faults/job-step.ts";
export { asRecurred, drainAdviceOf, parseJobStep } from "./faults/legacy-advice.ts";
export { blocksVoting, gpuIndexOf, xidOf } from "./faults/legacy-summary.ts";
export { isNvlinkXid } from "./faults/nvlink-xid.ts";
export { adviceOf, type FaultAdvice, remedyOf } from "./faults/remedy.ts";
export { advise, isRestart, type Remedy, type RemedyStep, remedyText } from "./faults/remedy-step.ts";
export { directReportText, procedureOf, procedures } from "./faults/runbook.ts";
export { isSchedulerFault } from "./faults/scheduler-faults.ts";
export {
  domainLabels,
  isGroupAlert,
  isShareable,
  isSharedFault,
  memberKindOf,
  sharedWindowSeconds,
} from "./faults/shared-fault.ts";
export { EventSubscribers } from "./health/event-subscribers.ts";
export { NodeHeldError } from "./health/node-held-error.ts";
export { SchedulerError } from "./health/scheduler-error.ts";
export type { SchedulerReading, UnavailableNodes } from "./health/scheduler-reading.ts";
export { checkpointBeforeInvalidLoss, resumeAfterInvalidLoss } from "./health/valid-checkpoint.ts";
export { hostAndPort } from "./host-and-port.ts";
export { readSeconds } from "./input/duration.ts";
export { matchesGlob } from "./input/glob.ts";
export { expandNodeList } from "./input/node-list.ts";
export { matchNodeList, matchNodes, selectNodes } from "./input/node-selection.ts";
export { priceFormat, readPrice } from "./input/price.ts";
export { readBoolean, readChoice, readNumber } from "./input/scalar.ts";
export { readServerAddress } from "./input/server-address.ts";
export { tokenFlaw } from "./input/token-strength.ts";
export { type AlertAutomation, firingSeconds, recurrenceDays } from "./messages/alert.ts";
export type { Allocation, ClusterAllocations, NodeAllocations } from "./messages/allocations.ts";
export { type AuditMessage, maxAuditSources } from "./messages/audit-message.ts";
export {
  type Automation,
  type AutomationPause,
  automationPauseSchema,
  type RecoveryPolicy,
} from "./messages/automation.ts";
export { type BackendRecord, backendRecordSchema } from "./messages/backend-record.ts";
export { bootTag, unknownBoot } from "./messages/boot-tag.ts";
export { type CheckSeries, SeriesPool } from "./messages/check-series.ts";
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
export { gpuIdentities } from "./messages/gpu-identities.ts";
export type { GpuInventory, InventoryGpu } from "./messages/gpu-inventory.ts";
export { gpuNumbers } from "./messages/gpu-numbers.ts";
export type { HistoryState, StoredStart } from "./messages/history-message.ts";
export type { JobHang } from "./messages/job-hang.ts";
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
export { maxChecksPerReport, type StorageReport } from "./messages/node-report.ts";
export { type LogProgress, noLogReasons, type RankResources, type RankStack } from "./messages/node-run.ts";
export {
  type Departures,
  type NodeListRevision,
  type NodeTable,
  nodeListRevisionSchema,
} from "./messages/node-table.ts";
export { type GroupMember, maxMemberTextLength } from "./messages/notification.ts";
export {
  type OwnerEvent,
  type OwnerEventGroup,
  type OwnerQueue,
  type OwnerState,
  ownerEventTypes,
  ownerProblemKinds,
} from "./messages/owner-queue.ts";
export { emptyPackedView } from "./messages/packed-view.ts";
export { podJobId, podJobName, rendezvousName } from "./messages/pod-job.ts";
export {
  columnsOf,
  minColumnReadings,
  type ReadingColumns,
  readingsNamed,
  toColumns,
  toReadings,
  withColumns,
} from "./messages/reading-columns.ts";
export { encodeTimes } from "./messages/reading-times.ts";
export { type RebootCause, rebootCauseSchema, rebootCauseText } from "./messages/reboot-cause.ts";
export {
  type DrainedGpu,
  maxDrainedGpus,
  maxRepairable,
  type SchedulableNode,
  schedulers,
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
  type ValidationProgress,
  type ValidationRequest,
  type ValidationResult,
  validationLimits,
  validationProgressSchema,
  validationResultSchema,
} from "./messages/validation.ts";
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
export { hangText } from "./words/attempt-text.ts";
export { pendingFaultText } from "./words/concerns.ts";
export { runOnText } from "./words/drain-text.ts";
export { rankEnds } from "./words/end-text.ts";
export {
  gpuModelName,
  type InventoryAttribute,
  inventoryAttributes,
  inventoryTitles,
} from "./words/inventory-attributes.ts";
export {
  endedJobState,
  type JobStateName,
  jobAliases,
  jobOwnerOf,
  jobUser,
  trainingTone,
} from "./words/job-text.ts";
export { isCausedByLostGpu } from "./words/joined-faults.ts";
export { outcomeLabels, problemText, repairStepLabels, validationText } from "./words/maintenance-text.ts";
export { withNodeName } from "./words/named-action.ts";
export { drainCommand, drainTool } from "./words/next-command.ts";
export { stepText } from "./words/progress-text.ts";
export { isOwnerReceiver } from "./words/receiver-text.ts";
export { recurrenceText } from "./words/recurrence-text.ts";
export {
  drainSilencePrefix,
  isDrainSilence,
  isScheduled,
  recordedSilenceText,
} from "./words/silence-text.ts";
