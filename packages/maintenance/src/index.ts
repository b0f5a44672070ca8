export type { ValidationOutcome } from "@ringrift/protocol/internal";
