// For the tests of other packages. Not included in the tarball.

export { checkCluster, checkNode, pluginLine } from "./scan/plugin-check.ts";
export { nodeScreen } from "./screens/node-screen.ts";
export { statusScreen } from "./screens/status-screen.ts";
