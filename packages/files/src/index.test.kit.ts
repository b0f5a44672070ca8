export { makeUnreadable, scratchDirectory } from "./unreadable.test.kit.ts";
