// For RingRift packages only. These names can change in any version.

export { withSamplesAsText } from "./exposition.ts";
