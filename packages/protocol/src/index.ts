export type { AdviceStep } from "./api/advice.ts";
export type { Acknowledgement, AlertRow, Silence } from "./api/alerts.ts";
export type { StatusCluster } from "./api/cluster.ts";
export type { SchedulerAccess } from "./api/drains.ts";
export type { ListedEvent } from "./api/events.ts";
export type { GpuHourAnswer } from "./api/gpu-hour.ts";
export type { GpuList } from "./api/gpus.ts";
export type { HistoryAnswer } from "./api/history.ts";
export type { JobDetail } from "./api/job-detail.ts";
export type { JobList, JobProgress, JobRow } from "./api/jobs.ts";
export type { LiveSummary } from "./api/live.ts";
export type { LiveAlerts } from "./api/live-alerts.ts";
export type { LiveHome, LiveNodePage } from "./api/live-home.ts";
export type {
  StatusLeadership,
  StatusLink,
  StatusMassFailure,
  StatusMember,
  StatusProof,
  StatusRefusal,
  StatusRetirement,
} from "./api/mesh.ts";
export type { NodeHour } from "./api/node-hour.ts";
export type { ClusterHealthSummary, NodeHealth, NodeList } from "./api/nodes.ts";
export type { PastJob, PastJobList } from "./api/past-jobs.ts";
export type {
  NewReceiver,
  ReceiverKind,
  ReceiverRow,
  ReceiverSettings,
  ReceiverTest,
} from "./api/receivers.ts";
export type { ResourceList } from "./api/resources.ts";
export type { StatusDocument } from "./api/status.ts";
export type { CatalogEntry, CatalogedFault } from "./faults/cataloged-fault.ts";
export { createFault, type Fault, type OpenFault } from "./faults/fault.ts";
export { type FaultKind, faultCatalog } from "./faults/fault-catalog.ts";
export type { FaultSeverity } from "./faults/fault-severity.ts";
export { type ErrorFacts, RingRiftError } from "./health/errors.ts";
export type { EventSubscriber } from "./health/event-subscribers.ts";
export {
  type CircuitState,
  HealthCheckResult,
  type HealthCheckResultData,
  type HealthLevel,
  type HealthStatus,
  type LinkState,
  type NodeRole,
  type NodeState,
} from "./health/health.ts";
export {
  type Constructor,
  type HealthCheckable,
  HealthCheckBase,
  type HealthCheckHooks,
  HealthCheckMixin,
  type WithHealthCheck,
} from "./health/mixin.ts";
export { processThresholds, setProcessThresholds } from "./health/process-thresholds.ts";
export { HealthThresholds, type ThresholdName, type ThresholdValues } from "./health/thresholds.ts";
export type { AgentAnswer, AgentQuestion } from "./messages/agent-question.ts";
export type { Alert } from "./messages/alert.ts";
export type { CheckReport, Reading, SignalState } from "./messages/check-report.ts";
export type { EventDataByName, EventName, EventOccurrence } from "./messages/events.ts";
export type { AgreedCopy, ElectionMessage, GateFrame, PeerTiming, ServerList } from "./messages/frames.ts";
export type { HistoryMessage, KnownStart, RecordedEvent } from "./messages/history-message.ts";
export type { ClusterScore, GateDecision, LeaderView, NodeCounts, ViewNode } from "./messages/leader-view.ts";
export type { EndedJob, JobKind, JobOwner, NodeJob } from "./messages/node-job.ts";
export type {
  DaemonHealth,
  GpuError,
  GpuStatus,
  NodeFacts,
  NodeReport,
  NodeResources,
  StageReport,
} from "./messages/node-report.ts";
export type { NodeRank, NodeRun, RememberedRank } from "./messages/node-run.ts";
export type { Notification } from "./messages/notification.ts";
export type { Drain, RecoveryMemory } from "./messages/recovery.ts";
export type { Scheduler } from "./messages/scheduler-reading.ts";
export type { ServerClock } from "./messages/server-clock.ts";
export type { ValidationProgress } from "./messages/validation.ts";
export type { Shape } from "./shape.ts";
