// For RingRift packages only. These names can change in any version.

export { type AcknowledgeProposal, acknowledgementOf } from "./acknowledgements.ts";
export { pauseEnd, withoutExpiredPause } from "./automation.ts";
export { cleanupProposal } from "./cleanup.ts";
export { decisionEvents } from "./decision-events.ts";
export { missingProposals } from "./missing-proposals.ts";
export { applyProposal, proposalText } from "./proposal.ts";
export { operatorSchema, type Proposal, reasonSchema } from "./proposal-schema.ts";
export { assertAddable } from "./receivers.ts";
export type { Retirement } from "./retirements.ts";
export { type OperatorDecisions, readDecisions } from "./value.ts";
