// For the tests of other packages. Not included in the tarball.

export { VirtualCluster, type VirtualTime } from "./virtual/cluster.test.kit.ts";
export { lostGpu, UnguardedNode, type VirtualNode } from "./virtual/node.test.kit.ts";
export { type SlurmCall, VirtualSlurm } from "./virtual/slurm.test.kit.ts";
