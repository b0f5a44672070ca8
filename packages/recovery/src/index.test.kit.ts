// For the tests of other packages. Not included in the tarball.

export { lostGpu, UnguardedNode } from "./virtual/node.test.kit.ts";
export { type SlurmCall, VirtualSlurm } from "./virtual/slurm.test.kit.ts";
