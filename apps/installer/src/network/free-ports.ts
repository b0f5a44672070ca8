import { createServer } from "node:net";
import { RingRiftError } from "@ringrift/protocol";

/** @throws RingRiftError if another process uses one of these ports */
export async function assertPortsFree(
  ports: readonly number[],
  host: string = "127.0.0.1",
  advice: string = "If RingRift is already running, use: ringrift status.",
): Promise<void> {
  for (const port of ports)
    if (!(await isFree(port, host)))
      throw new RingRiftError(`Port ${port} is in use by another process.`, {
        code: "PORT_IN_USE",
        nextStep: `${advice} Otherwise, stop that process (find it with: ss -ltnp 'sport = :${port}').`,
      });
}

function isFree(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    // The service itself reports an address that this host lacks.
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code === "EADDRNOTAVAIL"));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}
