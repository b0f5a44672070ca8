import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { DebianHosts } from "../harness/hosts/debian-hosts.ts";
import { release, repository } from "../harness/releases/release.ts";

const hosts = new DebianHosts(["server-1", "controller", "gpu-1", "gpu-2"]);

it("the playbook sets up a server and GPU hosts, changes nothing the second time, and enables secure mode", async () => {
  const home = hosts.host("controller").path("/root");
  writeFileSync(join(home, "hosts"), "[server]\n10.0.0.1\n[gpus]\n10.0.0.3\n10.0.0.4\n");
  const ssh = `-i ${home}/.ssh/id_ed25519 -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no`;
  const play = async (variables = ""): Promise<string> => {
    const args = [
      "-i",
      join(home, "hosts"),
      "-e",
      `release=${release} ${variables}`,
      `--ssh-common-args=${ssh}`,
      join(repository, "deploy/ansible/ringrift.yml"),
    ];
    const ansible = hosts.network.start(2, "ansible-playbook", args, {
      ANSIBLE_HOME: join(home, "ansible"),
      ANSIBLE_SSH_ARGS: "",
      LC_ALL: "C.UTF-8",
    });
    expect(await ansible.exited, ansible.output()).toBe(0);
    return ansible.output();
  };
  await play();
  await hosts.wholeCluster(4);
  expect((await play()).match(/changed=\d+/g)).toEqual(["changed=0", "changed=0", "changed=0"]);
  await play("secure=true confirm=true");
  expect(await hosts.host("gpu-1").run("ringrift doctor || true")).toMatch(/security\W+ok/);
}, 900_000);
