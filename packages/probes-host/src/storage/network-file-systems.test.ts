import { describe, expect, it } from "vitest";
import { parseMounts } from "../host/mounts.ts";
import { type NetworkMount, networkMounts, withoutNetworkFolders } from "./network-file-systems.ts";

/** One line of a mountinfo for each `path type source options`. */
const table = (...mounts: readonly string[]): string =>
  mounts
    .map((mount, id) => {
      const [path, ...rest] = mount.split(" ");
      return `${30 + id} 1 0:${50 + id} / ${path} rw,relatime shared:${id} - ${rest.join(" ")}`;
    })
    .join("\n");
const found = (text: string, field: keyof NetworkMount = "path") =>
  networkMounts(text).map((mount) => mount[field]);

describe("the network file systems of a host", () => {
  it.each([
    ["nas1", "nfs4 nas1:/vol/home rw,vers=4.2,hard,addr=10.1.0.5"],
    ["[fd00::5]", "nfs [fd00::5]:/vol rw,vers=3"],
    ["fast", "lustre 10.0.0.1@o2ib:10.0.0.2@o2ib:/fast rw,checksum,flock,lazystatfs"],
    ["Ceph", "ceph 10.0.0.1:6789,10.0.0.2:6789:/ rw,name=jobs,secret=<hidden>,acl"],
    ["GPFS", "gpfs gpfs01 rw,relatime"],
    ["WEKA", "wekafs default rw,writecache,inode_bits=auto"],
    ["BeeGFS", "beegfs beegfs_nodev rw,cfgFile=/etc/beegfs/beegfs-client.conf"],
    ["files", "cifs //files/team rw,vers=3.1.1,username=jobs"],
    ["gl1", "fuse.glusterfs gl1:/sets rw,user_id=0,group_id=0,default_permissions,allow_other"],
    ["JuiceFS", "fuse.juicefs JuiceFS:sets rw,user_id=0,group_id=0,allow_other"],
    ["bucket", "fuse.gcsfuse bucket ro,user_id=0,group_id=0"],
    ["share", "virtiofs share rw"],
  ])("are known by their server: %s", (server, line) => {
    expect(found(table(`/data ${line}`), "server")).toEqual([server]);
  });

  it("are not those that a user mounts for himself, nor what programs of this host make of its own files", () => {
    const mounts = [
      "/home/ann/nas fuse.sshfs ann@nas:/ rw,user_id=1000,group_id=1000",
      "/run/user/1000/gvfs fuse.gvfsd-fuse gvfsd-fuse rw,user_id=1000,group_id=1000",
      "/run/user/1000/doc fuse.portal portal rw,user_id=0,group_id=0",
      "/var/lib/lxcfs fuse.lxcfs lxcfs rw,user_id=0,group_id=0,allow_other",
      "/mnt/c 9p C:\\134 rw,aname=drvfs;path=C:\\;uid=1000,trans=fd",
      "/mnt/d virtiofs drvfsa4 rw",
      "/snap/x squashfs /dev/loop1 ro",
    ];
    expect(found(table(...mounts))).toEqual([]);
  });

  it("are never asked where autofs would mount them again, or keep them because of the question", () => {
    const mounts = [
      "/home autofs /etc/auto.home rw,fd=6,pgrp=2000,timeout=300,minproto=5,maxproto=5,indirect",
      "/home/ann nfs4 nas1:/home/ann rw",
      "/idle autofs systemd-1 rw,fd=40,pgrp=1,timeout=0,minproto=5,maxproto=5,direct",
      "/sets autofs systemd-1 rw,fd=41,pgrp=1,timeout=0,minproto=5,maxproto=5,direct",
      "/sets nfs4 nas1:/sets rw",
    ];
    expect(found(table(...mounts))).toEqual(["/sets"]);
  });

  it("are each one, however often they are mounted, and none that another mount hides", () => {
    const twice =
      "40 1 0:90 / /data rw - nfs4 nas1:/x rw\n41 1 0:90 /a /var/lib/kubelet/pods/1/x rw - nfs4 nas1:/x rw";
    expect(found(twice)).toEqual(["/data"]);
    expect(found(table("/data nfs4 nas1:/x rw", "/data tmpfs tmpfs ro"))).toEqual([]);
  });

  it("take along local disks that are mounted in their folders, which the check of disks then leaves alone", () => {
    const text = table(
      "/ ext4 /dev/sda1 rw",
      "/fast lustre mgs@tcp:/fast rw",
      "/fast/own disk xfs /dev/nvme0n1 rw".replace("own disk", "own"),
    );
    expect(networkMounts(text).map(({ path, server }) => `${path} ${server}`)).toEqual([
      "/fast fast",
      "/fast/own fast",
    ]);
    expect(parseMounts(withoutNetworkFolders(text)).map(({ mountPoint }) => mountPoint)).toEqual(["/"]);
  });

  it("leave local disks to their own check where the root itself comes over the network", () => {
    const text = table("/ nfs nas1:/images/os ro", "/scratch xfs /dev/nvme0n1 rw");
    expect(found(text)).toEqual(["/"]);
    expect(parseMounts(withoutNetworkFolders(text)).map(({ mountPoint }) => mountPoint)).toEqual([
      "/scratch",
    ]);
  });
});
