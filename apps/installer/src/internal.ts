export { Program } from "./foreground/service-process.ts";
export { onEnd } from "./foreground/shutdown.ts";
export { needFreePorts } from "./network/free-ports.ts";
export { askOwn } from "./network/service-request.ts";
export { sshTunnel } from "./status/ssh-tunnel.ts";
