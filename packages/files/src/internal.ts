// For RingRift packages only. These names can change in any version.

export { hasCode } from "./error-code.ts";
export { assertAccess, isPresent } from "./file-access.ts";
export { LineSplitter } from "./line-splitter.ts";
export { type ProcessState, parseProcessState } from "./process-state.ts";
export { wasReplaced } from "./replace-file.ts";
export { allocateReserveSync, type Reserve, replaceWithReserveSync } from "./reserved-file.ts";
