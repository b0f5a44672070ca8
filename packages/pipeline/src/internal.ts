// For RingRift packages only. These names can change in any version.

export type { DirectoryScan } from "./directory-freshness.ts";
