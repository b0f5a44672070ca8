// For RingRift packages only. These names can change in any version.

export { notifierFacts } from "./memory/notifier-facts.ts";
