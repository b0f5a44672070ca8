import { describe, expect, it } from "vitest";
import { parseSocketState, parseSocketUnit } from "./socket-unit.ts";

describe("a socket unit", () => {
  it("names its paths as they are on the host, and its service", () => {
    const text =
      "[Socket]\nListenStream=%t/podman/podman.sock\nListenStream = /var/run/docker.sock \nSocketMode=0660\n";
    expect(parseSocketUnit("podman.socket", text)).toEqual({
      name: "podman.socket",
      paths: ["/run/podman/podman.sock", "/run/docker.sock"],
      service: "podman.service",
    });
  });

  it("may be changed by additions", () => {
    const text = "ListenStream=/run/a.sock\nListenStream=\nListenStream=/run/b.sock\nService=other.service\n";
    expect(parseSocketUnit("a.socket", text)).toMatchObject({
      paths: ["/run/b.sock"],
      service: "other.service",
    });
  });
});

describe("the state of a socket unit and its service", () => {
  const said = (socket: string, service: string) =>
    parseSocketState(
      [`docker.socket ${socket}`, `docker.service ${service}`]
        .map((states) => states.split(" "))
        .map(([id, active, sub]) => `Id=${id}\nActiveState=${active}\nSubState=${sub}\n`)
        .join("\n"),
    );

  it("tells who stands behind the socket", () => {
    expect(said("active listening", "inactive dead")).toBe("stopped");
    expect(said("active listening", "failed failed")).toBe("failed");
    expect(said("active running", "active running")).toBe("running");
    expect(said("inactive dead", "inactive dead")).toBe("taken");
  });

  it("is unknown where systemctl says nothing of it", () => {
    expect(parseSocketState("")).toBeNull();
    expect(parseSocketState("Failed to connect to bus")).toBeNull();
  });
});
