export { interceptHttp } from "./intercept-http.ts";
export { ScriptedLeader } from "./scripted-leader.ts";
export { SimulatedDisk } from "./simulated-disk.ts";
export type { Disconnection } from "./simulated-members.ts";
export { type MeshAgent, SimulatedMesh } from "./simulated-mesh.ts";
export { type SimulatedServer, startSimulatedServer } from "./simulated-server.ts";
export { after, now, sleep, VirtualClock } from "./virtual-clock.ts";
