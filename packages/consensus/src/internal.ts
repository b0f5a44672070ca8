// For RingRift packages only. These names can change in any version.

export { compareStamps, noCopy } from "./core/agreed-copy.ts";
export { electionGraceMs } from "./core/election-grace.ts";
export { checkpoint } from "./core/election-state.ts";
export { ElectionTimingError, validateTiming } from "./core/election-timing.ts";
export {
  compareEpochs,
  type ElectorKind,
  type Epoch,
  formatEpoch,
  generationAtLeast,
  kindOf,
  parseEpoch,
} from "./core/epoch.ts";
export { firstFence } from "./core/fence.ts";
export {
  createJoiningVoter,
  firstTermAt,
  type JoiningVoter,
  lastQuestion,
  missing,
  stepJoiningVoter,
} from "./core/joining-voter.ts";
export { contactAt, mayWrite } from "./core/leadership.ts";
export { holdsAll } from "./core/list-change.ts";
export { countAgents } from "./core/mass-failure.ts";
export type { Incarnation } from "./core/member.ts";
export {
  createMembership,
  defaultMembershipTiming,
  type Membership,
  observationOf,
  observations,
  observe,
  setServers,
} from "./core/membership.ts";
export type { MembershipInput, MembershipResult, Observation, Refusal } from "./core/membership-input.ts";
export { type ListGoal, nextList } from "./core/next-list.ts";
export { countQuorum, majority, type Quorum } from "./core/quorum.ts";
export { clockAskMs, ServerClocks } from "./core/server-clocks.ts";
export {
  difference,
  firstOrigin,
  isLed,
  isNewer,
  isOneCluster,
  maxServers,
  names,
  resetList,
  startList,
  votersOf,
} from "./core/server-list.ts";
export { Standstill } from "./core/standstill.ts";
export { StartNumber } from "./core/start-number.ts";
export { createSteadyClock, steadyNow } from "./core/steady-clock.ts";
export { pingsPerHeartbeat } from "./core/suspicion.ts";
export {
  type ClusterMember,
  createVerdict,
  forgetMember,
  type Standing,
  stepVerdict,
  type Verdict,
} from "./core/verdict.ts";
export { changeVoters, type UsedVoters } from "./core/voters-change.ts";
