// For RingRift packages only. These names can change in any version.

export { savedOutageSchema } from "./alert-messages.ts";
export { inertText } from "./inert-text.ts";
export {
  type OwnerFailure,
  type OwnerProblem,
  ownerWindowSeconds,
  stepOwners,
} from "./owners/step-owners.ts";
export { receiverForms } from "./settings.ts";
export { targetTag } from "./target-tag.ts";
