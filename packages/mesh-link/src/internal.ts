// For RingRift packages only. These names can change in any version.

export { Acceptor, type AcceptorOptions, refuseUpgrade } from "./acceptor.ts";
export { agentBackOff, listenFirstMs, refusalLastsMs, serverBackOff } from "./client/back-off.ts";
export { Connector } from "./client/connector.ts";
export { withOwnAddresses, withTls } from "./client/own-addresses.ts";
export { rankServers, serversToConnect, wantedLinks } from "./client/server-choice.ts";
export { findSelf, isLoopbackUrl, type SelfFacts } from "./client/servers.ts";
export { Counts } from "./counts.ts";
export { hostOfVoter } from "./credentials/certificate.ts";
export { credentialFaults, credentialsReport, judgeCredentials } from "./credentials/credential-expiry.ts";
export { describeCredentials } from "./credentials/credentials.ts";
export { caFingerprints, fingerprint } from "./credentials/fingerprints.ts";
export { keyType, loadKeyring, ownKeys, signingKey } from "./credentials/keyring.ts";
export type { MeshTls, MeshTlsFiles } from "./credentials/mesh-tls.ts";
export { nodeToken, verifyNodeToken } from "./credentials/node-token.ts";
export {
  badTlsFile,
  type KeyPair,
  loadKeyPair,
  pathToRoot,
  readCertificates,
  readPrivateKey,
} from "./credentials/pem-files.ts";
export {
  type LocalPeer,
  type RefusalReason,
  takeCredentials,
  verifyCredentials,
  votersDigest,
} from "./handshake/auth.ts";
export type { HandshakeClock } from "./handshake/handshake.ts";
export { isRevoked, keyringOf, peerKeyOf, trustedCa } from "./handshake/link-trust.ts";
export { isOutdated } from "./handshake/outdated-peer.ts";
export { timingWarning, warningsOf } from "./handshake/peer-timing.ts";
export { Refusals } from "./handshake/refusals.ts";
export { joinToken } from "./joining/join-token.ts";
export { answerJoin, askToJoin } from "./joining/joining.ts";
export { BoundedLog } from "./limits/bounded-log.ts";
export { kindOf } from "./limits/frame-budget.ts";
export { TokenBucket } from "./limits/token-bucket.ts";
export { limits } from "./limits.ts";
export { Link, type LinkEnd } from "./link.ts";
export type { LinkView, RefusedPeer } from "./link-status.ts";
export { LinkTable, peerKey } from "./link-table.ts";
export { agentTooOld } from "./mesh-error.ts";
export type { MeshLog } from "./mesh-log.ts";
export { attachmentMark, maxInflatedBytes } from "./packed-frame.ts";
export { isFault } from "./peer-fault.ts";
export { readSentError, toSentError } from "./sent-error.ts";
export { steadyTime } from "./steady-time.ts";
export { everyTicks, startTicker, type Ticker, tickMs } from "./ticker.ts";
