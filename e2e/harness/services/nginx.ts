import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startCommand, waitFor } from "../cluster/program.ts";

/** Runs nginx on a loopback port, with these directives in its `server` block. `killLeftovers` stops it. */
export async function startNginx(port: number, directives: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-nginx-"));
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(directory, "nginx.conf"),
    `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http { access_log off; ${paths.join(" ")} server { listen 127.0.0.1:${port};\n${directives}\n} }`,
  );
  const nginx = startCommand("nginx", ["-p", directory, "-e", "stderr", "-c", "nginx.conf"], {});
  void nginx.exited.then(() => rmSync(directory, { recursive: true, force: true }));
  await waitFor("nginx", () => fetch(`http://127.0.0.1:${port}/`, { method: "HEAD" }), nginx.output);
}
