import type { StatusLink, StatusRefusal } from "@ringrift/protocol";

/** One open link. */
export type LinkView = StatusLink;
/** A refused connection with another node. What the peer claimed about itself is not proven. */
export type RefusedPeer = StatusRefusal;
