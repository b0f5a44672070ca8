// For RingRift packages only. These names can change in any version.

export { checkEtcd } from "./check-etcd.ts";
export { EtcdError } from "./elector-error.ts";
