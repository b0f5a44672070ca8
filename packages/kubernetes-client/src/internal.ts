// For RingRift packages only. These names can change in any version.

export { roleStep } from "./api-errors.ts";
export { loadCredentials } from "./credentials.ts";
export { listObjects } from "./object-list.ts";
export { watchObjects } from "./object-watch.ts";
