// For the tests of other packages. Not included in the tarball.

export { singleTokenPolicy } from "./access/policy.ts";
export { bearer, type Caller, outcomeOf, send, signIn, tlsSocket } from "./access/requests.test.kit.ts";
export { expectedRole, expectRouteRoles } from "./access/route-roles.test.kit.ts";
