// For the tests of other packages. Not included in the tarball.

export { readRetryAfterMs } from "./acceptor.ts";
export { loadMeshTls } from "./credentials/mesh-tls.ts";
export { connectHandshake } from "./handshake/handshake.ts";
export { electionsFit } from "./handshake/peer-timing.ts";
export { inflateFrame } from "./packed-frame.ts";
