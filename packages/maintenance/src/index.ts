export type { ValidationOutcome, ValidationResult } from "@ringrift/protocol/internal";
export { type ValidateHostOptions, validateHost } from "./validation/validate-host.ts";
