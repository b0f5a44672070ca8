// For RingRift packages only. These names can change in any version.

export { listOption, warnOnRepeatedOptions } from "./repeated-options.ts";
