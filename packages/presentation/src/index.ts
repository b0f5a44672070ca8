export { describeElection } from "./election-status.ts";
