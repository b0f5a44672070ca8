// For RingRift packages only. These names can change in any version.

export { assertAccess, isPresent } from "./file-access.ts";
