// For RingRift packages only. These names can change in any version.

export {
  briefAdvice,
  briefSteps,
  nextStepOf,
  textBesideCommand,
  withoutRepeats,
} from "./advice/advice-text.ts";
export { type ClusterState, nodeStateOf } from "./advice/cluster-state.ts";
export { planAdvice } from "./advice/plan-advice.ts";
export {
  type Audience,
  type JobAdviceState,
  planJobAdvice,
} from "./advice/plan-job-advice.ts";
export { alertCountText, isAutomated, needsAttention, withoutExplained } from "./alerts/alert-count.ts";
export {
  type Cause,
  type Concern,
  causeOf,
  joinIncidents,
  listConcerns,
  pendingFaultText,
  worstFaultText,
} from "./alerts/concerns.ts";
export { deliveryText } from "./alerts/delivery-text.ts";
export { isOwnerReceiver, subscriptionText } from "./alerts/receiver-text.ts";
export { recurrenceText } from "./alerts/recurrence-text.ts";
export {
  drainSilencePrefix,
  isDrainSilence,
  isScheduled,
  maxSilencedLength,
  recordedSilenceText,
  silencedNodes,
  silenceText,
} from "./alerts/silence-text.ts";
export { commandName, withCommandName } from "./command-text.ts";
export { type Cell, csvCells, csvLine } from "./csv-line.ts";
export { describeElection, isQuorumAtRisk } from "./election-status.ts";
export { eventLabel } from "./events/event-label.ts";
export { eventTitle, occurrenceText } from "./events/event-text.ts";
export { type EventRow, eventRows, membersOf, withoutMembers } from "./events/incident-rows.ts";
export { joinEvents } from "./events/join-events.ts";
export { figureText } from "./figure-text.ts";
export {
  attemptTimeline,
  isAboutAttempt,
  maxTimelineAttempts,
  type TimelineAttempt,
} from "./jobs/attempt-timeline.ts";
export { arrayHeadline, taskGroupState } from "./jobs/job-array.ts";
export { logSourceText, partialExitText, restartText, slowdownText } from "./jobs/job-details.ts";
export { endedJobState, type JobStateName, jobFaultText, jobState, trainingTone } from "./jobs/job-state.ts";
export {
  hangText,
  jobEndText,
  motionText,
  motionTones,
  rankText,
  rateText,
  runText,
  stalledRankText,
  stepText,
} from "./jobs/progress-text.ts";
export { doingText, groupRanks, type RankGroup, rankRow } from "./jobs/rank-groups.ts";
export { coverageTones, isRequeued, requeuePath, restartOf, unknownCoverage } from "./jobs/requeue-status.ts";
export {
  hasCurrentDecision,
  recentTimelineEntries,
  timelineEntries,
} from "./jobs/timeline-entries.ts";
export { manualName, namedSections } from "./manual/page-name.ts";
export { createTextSearch, type SearchSection } from "./manual/text-search.ts";
export {
  automationWarnings,
  limitTexts,
  noAutomationText,
  pauseText,
  policyTexts,
  repairAnswerText,
} from "./nodes/automation.ts";
export { drainCommand, drainTool, schedulerOfJobs } from "./nodes/drain-command.ts";
export { drainResponseText, drainsText, runningJobsText, schedulerNames } from "./nodes/drain-text.ts";
export { type FabricMatrix, type FabricRow, fabricLegend, fabricMatrix } from "./nodes/fabric-matrix.ts";
export {
  type FaultSection,
  faultHistoryNotes,
  faultSections,
  pastFaultCells,
} from "./nodes/fault-history.ts";
export {
  groupInventory,
  hasValue,
  inventoryFlag,
  inventoryGroupText,
  inventoryNodesText,
  inventoryValues,
  parseInventoryFilter,
} from "./nodes/inventory.ts";
export {
  gpuModelName,
  type InventoryAttribute,
  inventoryAttributes,
  inventoryTitles,
} from "./nodes/inventory-attributes.ts";
export { labelTexts } from "./nodes/labels.ts";
export { loadUndrainWarnings } from "./nodes/load-undrain-warnings.ts";
export { outcomeLabels, problemText, repairStepLabels, validationText } from "./nodes/maintenance-text.ts";
export { byNodeSeverity } from "./nodes/node-order.ts";
export { repairCause, repairTimeline, repairTitle } from "./nodes/repair-timeline.ts";
export { schedulingText } from "./nodes/scheduler-state.ts";
export { type MonitoredSource, setupNote, unmonitoredSources } from "./nodes/setup-note.ts";
export { startFabricRun } from "./nodes/start-fabric-run.ts";
export { bandwidthText, gigabitText, gpuSpeedText } from "./nodes/test-results.ts";
export { pauseReasonText } from "./pause-reason.ts";
export {
  availabilityText,
  openOutagesText,
  reliabilityFigures,
  reliabilityGroupNames,
  reliabilityHints,
  reliabilityTable,
  reliabilityTimeTable,
  type TextTable,
  tooLittleData,
} from "./reliability-report.ts";
export { signs, stateText, stateTone } from "./state-text.ts";
export {
  amountText,
  costText,
  countedAmount,
  jobLostWorkText,
  jobPeriodText,
  jobUsageClasses,
  lostWorkText,
  periodText,
  shareText,
  usageHints,
  usageLabel,
  usageOrder,
} from "./usage-report.ts";
