export { findRepeatOffenders, type NodeFailures, type Offender } from "./report/repeat-offenders.ts";
