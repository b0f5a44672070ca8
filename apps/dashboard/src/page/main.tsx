import { render } from "preact";
import { Frame } from "./frame/frame.tsx";
import { nameTab } from "./frame/tab.ts";
import { listenForKeys } from "./keys.tsx";
import { follow, isClosed } from "./live.ts";
import { readSession } from "./sign-in.tsx";

nameTab();
listenForKeys();
render(<Frame />, document.body);
void follow();
// Runs now, and again when a revocation ends the session.
isClosed.subscribe(() => void readSession());
