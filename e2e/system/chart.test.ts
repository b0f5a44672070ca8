import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { condaPrograms } from "./conda.ts";

/** The manifest that `kubectl apply` or Argo CD gets. */
function render(...args: readonly string[]): string {
  const helm = join(condaPrograms("kubernetes"), "helm");
  const chart = join(import.meta.dirname, "../../deploy/kubernetes");
  return execFileSync(helm, ["template", "ringrift", chart, ...args], { encoding: "utf8", stdio: "pipe" });
}

it.each(["--set=existingSecret=keys", "--is-upgrade", "--api-versions=apps/v1/DaemonSet"])(
  "helm template %s renders no uninstall hook",
  (option) => {
    expect(render(option)).not.toMatch(/helm\.sh\/hook|rm -rf/);
  },
);

it.each(["image.tag", "settings.RINGRIFT_CLUSTER_ID", "agent.nodeSelector.rack"])(
  "rejects an unquoted number for %s",
  (key) => {
    expect(() => render(`--set-json=${key}=1.10`)).toThrow(`${key} must be a string`);
    expect(render(`--set-string=${key}=1.10`)).toContain('1.10"');
    expect(render(`--set=${key}=123`)).toContain('123"');
    expect(render("--is-upgrade", `--set-json=${key}=123`)).toContain('123"');
  },
);

it("mounts the API token for every spelling of true", () => {
  const mentions = (value: string): number =>
    render(
      `--set-string=settings.RINGRIFT_TOKEN_TO_READ=${value}`,
      "--set=serviceMonitor.enabled=true",
    ).split("api-token").length;
  expect(mentions("true")).toBeGreaterThan(mentions("no"));
  for (const value of ["True", "yes", "ON"]) expect(mentions(value)).toBe(mentions("true"));
});

it("gives every pod a priority class that never preempts", () => {
  const manifest = render();
  expect(manifest).toMatch(
    /kind: PriorityClass\n.*\n +name: default-ringrift\n(?:.*\n){2}preemptionPolicy: Never/,
  );
  expect(manifest.match(/priorityClassName: default-ringrift$/gm)?.length).toBe(
    manifest.match(/ containers:/g)?.length,
  );
});

it("binds servers to both address families, and runs agents as managed", () => {
  const manifest = render();
  expect(manifest).toContain('{ name: RINGRIFT_HEALTH_SERVER_HOST, value: "::" }');
  // Agents recognize the chart by this path: an older image would reject a new variable.
  expect(manifest).toContain('{ name: RINGRIFT_MESH_KEY_FILE, value: "/run/secrets/ringrift/mesh.keys" }');
});
