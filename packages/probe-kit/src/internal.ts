// For RingRift packages only. These names can change in any version.

export { createBootCheck, isStartupFault } from "./boot-grace.ts";
export { type Check, type Clock, gpuReading, probeOf, reading, type Started } from "./check.ts";
export {
  distinctFaults,
  noResult,
  reasonOfFaults,
  stateOfFaults,
  withEvidence,
  withWholeText,
} from "./check-faults.ts";
export { noValues } from "./confirmed-gpu.ts";
export { CounterHistory, recurrence } from "./counter-history.ts";
export { earlierRunsLeft } from "./earlier-runs.ts";
export { type NamedGpu, nameGpu, withGpuIndexes } from "./gpu-name.ts";
export { createHost, type Host, startChecks } from "./host.ts";
export type { Checked } from "./host-probe.ts";
export { followLinks, gpuProcessRoot, type HostTrees, hostTrees, readFirstProcess } from "./host-root.ts";
export { type Held, hold, nothingHeld } from "./hysteresis.ts";
export type { JobOfPod } from "./job-discovery.ts";
export { byteText, type Judgement, type Measure, percent, type SourceAccess } from "./judgement.ts";
export {
  listKernelFolder,
  orProblem,
  readIfPossible,
  readKernelFile,
  readKernelRecord,
  readWaitingFile,
  readWaitingRecord,
  requireKernelFile,
} from "./kernel-file.ts";
export { processEntry, runOf, runVariable } from "./marked-process.ts";
export { readMonotonicSeconds } from "./monotonic-clock.ts";
export { fieldsOf, parseCount, parseDecimal } from "./number-text.ts";
export type { OomKill } from "./oom-kill.ts";
export { type PartsMemory, partsMemorySchema } from "./parts/host-parts.ts";
export type { KnownPart, Part, ShortPart } from "./parts/known-parts.ts";
export { joinPartFaults } from "./parts/part-faults.ts";
export { badInput } from "./probe-error.ts";
export { createProgramRunner, type ProgramRun, type ProgramRunnerOptions } from "./program-run.ts";
export { guardGroup, releaseGroup } from "./run-guard.ts";
export {
  isStacked,
  listEntries,
  type MountedDevice,
  maxDeviceDepth,
  readAttribute,
  readMountedDevices,
} from "./storage/block-devices.ts";
export { type MountPlaces, mountsBelow, readMountTable, unescapePath } from "./storage/mount-table.ts";
export {
  asLostDriveNote,
  createSharedStorage,
  type FileSystemState,
  fileSystemStates,
  imageAdvice,
  lostDriveAdvice,
  podDriveAdvice,
  type SharedStorage,
} from "./storage/shared-storage.ts";
export { isLoadEffect } from "./test-load.ts";
export {
  claimantOf,
  claimDirectory,
  claimName,
  isDcgmRunner,
  isTestProcess,
  realUid,
  validationClaimants,
  withoutTestProcesses,
} from "./validation-claim.ts";
export { byVersion } from "./version-order.ts";
