// For the tests of other packages. Not included in the tarball.

export {
  bySource,
  capturePath,
  readCapture,
  smiCaptureNames,
  useThirdPartyCaptures,
} from "./captures.test.kit.ts";
export { expectTypedRemedy, startCheck, undeclared } from "./check.test.kit.ts";
export { confirmFaults, heldBefore } from "./confirmed-faults.ts";
export { createCoverage } from "./coverage.ts";
export { concluded, conclusionOf } from "./judgement.test.kit.ts";
export { toFinding } from "./judgement.ts";
export { listPids, processEntry } from "./marked-process.ts";
export { type HostFolder, hostFolder } from "./parts/host-parts.test.kit.ts";
