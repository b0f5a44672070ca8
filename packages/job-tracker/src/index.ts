export { endedAttempts } from "./history/job-records.ts";
