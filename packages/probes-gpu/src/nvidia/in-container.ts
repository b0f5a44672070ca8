import { isPresent } from "@ringrift/files/internal";

/** What runtimes put into each container: docker, podman, and those that boot systemd, such as LXC. */
const marks = ["/.dockerenv", "/run/.containerenv", "/run/systemd/container"];

/** Whether this process runs in a container. `hostRoot`: where it finds the files of its host. */
export function isInContainer(hostRoot: string): boolean {
  return hostRoot !== "/" || process.env.KUBERNETES_SERVICE_HOST !== undefined || marks.some(isPresent);
}
