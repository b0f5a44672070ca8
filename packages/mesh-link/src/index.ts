export { probeServer, type ServerProbeOptions, type ServerProbeResult } from "./client/server-probe.ts";
export { parseServers, type ServerAddress } from "./client/servers.ts";
export { type Credentials, loadCredentials } from "./credentials/credentials.ts";
export { agentKey, type Keyring, type MeshKey, parseKeyring } from "./credentials/keyring.ts";
export { MeshError } from "./mesh-error.ts";
