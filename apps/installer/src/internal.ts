export { ServiceProcess } from "./foreground/service-process.ts";
export { onShutdown } from "./foreground/shutdown.ts";
export { assertPortsFree } from "./network/free-ports.ts";
export { requestService } from "./network/service-request.ts";
export { sshTunnel } from "./status/ssh-tunnel.ts";
