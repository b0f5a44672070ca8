import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { endedFaults } from "./ending-line.ts";
import { hostFault } from "./host-fault.ts";

/** Each line is followed by the kind and the subject of its fault. */
function faultsOf(lines: string): string[] {
  return lines
    .trim()
    .split("\n")
    .map((line) => {
      const [, expected = "", message = ""] = /^\s*(\S+(?: \S+)*?) {2,}(.*)$/.exec(line) ?? [];
      const fault = hostFault(message);
      const found = fault === null ? "-" : fault.key;
      return found === expected ? "" : `${found} instead of ${expected}: ${message}`;
    })
    .filter((difference) => difference !== "");
}

describe("faults of the host", () => {
  it("of memory are those of the node, or of a job at its own limit", () => {
    expect(
      faultsOf(`
        oom_kill/python        Out of memory: Killed process 4242 (python) total-vm:1kB, anon-rss:1kB, UID:0
        oom_kill/python        Out of memory: Kill process 4242 (python) score 900 or sacrifice child
        oom_kill/python        oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),global_oom,task_memcg=/a,task=python,pid=4242,uid=0
        oom_kill/python        oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/kubepods.slice,task_memcg=/kubepods.slice/pod1,task=python,pid=42,uid=0
        memory_limit/python    oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/kubepods.slice/pod1,task_memcg=/kubepods.slice/pod1,task=python,pid=42,uid=0
        memory_limit/train.py  Memory cgroup out of memory: Killed process 7 (train.py) total-vm:1kB
        memory_limit/train.py  Memory cgroup out of memory: Kill process 7 (train.py) score 1000 or sacrifice child
        -                      Killed process 4242 (python) total-vm:1kB, anon-rss:1kB, file-rss:0kB
        -                      oom_reaper: reaped process 4242 (python), now anon-rss:0kB`),
    ).toEqual([]);
  });

  it("of drives are those of the drive, whatever part of it fails", () => {
    expect(
      faultsOf(`
        io_error/sda      end_request: I/O error, dev sda, sector 2048
        io_error/sda      blk_update_request: I/O error, dev sda, sector 2048 op 0x0:(READ) flags 0x0
        io_error/nvme0n1  I/O error, dev nvme0n1, sector 2048 op 0x1:(WRITE) flags 0x8800 phys_seg 1
        io_error/sdb      critical medium error, dev sdb, sector 1953525160 op 0x0:(READ)
        io_error/sda      Buffer I/O error on device sda1, logical block 0
        io_error/dm-0     Buffer I/O error on dev dm-0, logical block 0, async page read
        io_error/sda      sd 0:0:0:0: [sda] Sense Key : Medium Error [current]
        io_error/sda      sd 0:0:0:0: [sda] tag#20 Add. Sense: Unrecovered read error
        io_error/ata1.00  ata1.00: failed command: READ FPDMA QUEUED
        io_error/nvme0    nvme nvme0: I/O 258 QID 4 timeout, aborting
        io_error/nvme0    nvme nvme0: I/O tag 12 (100c) opcode 0x2 (I/O Cmd) QID 3 timeout, aborting req_op:READ(0) size:4096
        io_error/nvme0    nvme nvme0: controller is down; will reset: CSTS=0xffffffff, PCI_STATUS=0xffff
        io_error/nvme0n1  nvme0n1: Read(0x2) @ LBA 1234, 8 blocks, Unrecovered Read Error (sct 0x2 / sc 0x81) DNR
        io_error/nvme0n1  block nvme0n1: no available path - failing I/O
        io_error/sda      sda1: rw=2049, sector=1308098575, nr_sectors = 8 limit=1308098560
        -                 nvme0: Identify(0x6), Invalid Field in Command (sct 0x0 / sc 0x2) MORE DNR
        -                 critical target error, dev nvme0n1, sector 0 op 0x3:(DISCARD) flags 0x800 phys_seg 1
        -                 blk_update_request: I/O error, dev fd0, sector 0
        -                 Buffer I/O error on dev sr0, logical block 0, async page read
        -                 blk_update_request: I/O error, dev loop4, sector 0`),
    ).toEqual([]);
  });

  it("of file systems and arrays", () => {
    expect(
      faultsOf(`
        filesystem_error/sda1  EXT4-fs error (device sda1): ext4_find_entry:1455: inode #2: comm ls: reading
        filesystem_error/dm-0  XFS (dm-0): Metadata corruption detected at xfs_agf_verify
        filesystem_error/sdb   BTRFS critical (device sdb): corrupt leaf, root=5 block=1 slot=2
        -                      BTRFS error (device sdb): unrecognized mount option 'x'
        read_only/sda1         EXT4-fs (sda1): Remounting filesystem read-only
        read_only/dm-6         EXT3-fs (dm-6): error: remounting filesystem read-only
        filesystem_error/dm-0  EXT4-fs (dm-0): I/O error while writing superblock
        read_only/sda1         EXT4-fs (sda1): shut down requested (1)
        read_only/dm-0         XFS (dm-0): Log I/O Error Detected.  Shutting down filesystem
        read_only/dm-0         XFS (dm-0): Filesystem has been shut down due to log error (0x2).
        read_only/dm-0         XFS (dm-0): xfs_log_force: error -5 returned.
        read_only/nvme1n1      BTRFS info (device nvme1n1: state E): forced readonly
        array_degraded/md1     md/raid1:md1: Disk failure on sda3, disabling device.
        array_degraded/md0     md/raid:md0: raid level 5 active with 2 out of 3 devices, algorithm 2
        array_degraded/md2     md/raid10:md2: active with 3 out of 4 devices
        -                      md/raid1:md1: active with 2 out of 2 mirrors
        -                      md/raid:md0: raid level 6 active with 12 out of 12 devices, algorithm 2
        -                      md: data-check of RAID array md0
        array_failed/md0       md/raid0md0: Disk failure on nvme0n1p1 detected, failing array.
        array_failed/md0       md/raid:md0: Cannot continue operation (2/4 failed).
        array_failed/tank      WARNING: Pool 'tank' has encountered an uncorrectable I/O failure and has been suspended.`),
    ).toEqual([]);
  });

  it("of network storage", () => {
    expect(
      faultsOf(`
        network_mount/nas1              nfs: server nas1 not responding, still trying
        network_mount/nas1              nfs: server nas1 (10.0.0.7) is not responding, timed out
        network_mount/scratch-MDT0000   Lustre: scratch-MDT0000-mdc-ffff88203810d800: Connection to scratch-MDT0000 (at 172.16.0.8@o2ib) was lost; in progress operations using this service will wait
        network_mount/scratch-OST0001   LustreError: 167-0: scratch-OST0001-osc-ffff88203810d800: This client was evicted by scratch-OST0001; in progress operations using this service will fail.
        network_mount/files1            CIFS: VFS: \\\\files1 has not responded in 180 seconds. Reconnecting...
        network_mount/mds0              ceph: mds0 closed our session
        network_mount/mds0              ceph: [1a2b3c 4711]: mds0 reconnect denied
        -                               libceph: osd12 (1)10.41.2.11:6801 socket closed (con state OPEN)
        -                               LustreError: 11-0: scratch-MDT0000-mdc-ffff88203810d800: operation obd_ping to node 172.16.0.8@o2ib failed: rc = -107`),
    ).toEqual([]);
  });

  it("of the kernel and its processors, from Linux 3.10 on", () => {
    expect(
      faultsOf(`
        hung_task/jbd2/sda1-8        INFO: task jbd2/sda1-8:123 blocked for more than 120 seconds.
        hung_task/Web Content        INFO: task Web Content:123 blocked in I/O wait for more than 122 seconds.
        -                            INFO: task jbd2/sda1-8:300 is blocked on a mutex likely owned by task x:12.
        cpu_stall/CPU#3              BUG: soft lockup - CPU#3 stuck for 23s! [python:4242]
        cpu_stall/CPU#3              NMI watchdog: BUG: soft lockup - CPU#3 stuck for 23s! [python:4242]
        cpu_stall/CPU#3              watchdog: BUG: soft lockup - CPU#3 stuck for 23s! [python:4242]
        cpu_stall/cpu 6              NMI watchdog: Watchdog detected hard LOCKUP on cpu 6
        cpu_stall/cpu 0              watchdog: CPU7: Watchdog detected hard LOCKUP on cpu 0
        cpu_stall/rcu_sched          INFO: rcu_sched self-detected stall on CPU { 3}  (t=60000 jiffies g=1 c=2 q=3)
        cpu_stall/rcu_preempt        rcu: INFO: rcu_preempt detected stalls on CPUs/tasks:
        -                            rcu: INFO: rcu_preempt detected expedited stalls on CPUs/tasks: { 3-.... } 47 jiffies s: 45 root: 0x8/.
        kernel_bug/BUG: unable to handle kernel paging request                     BUG: unable to handle kernel paging request at ffff880
        kernel_bug/BUG: kernel NULL pointer dereference      BUG: kernel NULL pointer dereference, address: 00
        kernel_bug/Unable to handle kernel paging request    Unable to handle kernel paging request at virtual address ffff80
        kernel_bug/Internal error    Internal error: Oops: 96000004 [#1] SMP
        kernel_bug/invalid opcode    invalid opcode: 0000 [#1] SMP
        open_files/host              VFS: file-max limit 1000000 reached
        connections/host             nf_conntrack: nf_conntrack: table full, dropping packet
        -                            traps: python[123] general protection fault ip:7f sp:7f error:0 in libc.so`),
    ).toEqual([]);
  });

  it("of hardware, from Linux 3.10 on", () => {
    expect(
      faultsOf(`
        pcie_corrected/0000:3b:00.0    pcieport 0000:3a:00.0: AER: Corrected error received: 0000:3b:00.0
        pcie_corrected/0000:3b:00.0    pcieport 0000:3a:00.0: AER: Multiple Corrected error message received from 0000:3b:00.0
        pcie_corrected/0000:3b:00.0    pcieport 0000:3a:00.0: AER: Correctable error message received from 0000:3b:00.0
        pcie_corrected/0000:3a:00.0    pcieport 0000:3a:00.0: AER: Corrected error received: id=3a00
        pcie_corrected/0000:3a:00.0    pcieport 0000:3a:00.0: PCIe Bus Error: severity=Correctable, type=Physical Layer, (Receiver ID)
        pcie_uncorrected/0000:3b:00.0  pcieport 0000:3a:00.0: AER: Uncorrected (Fatal) error received: 0000:3b:00.0
        pcie_uncorrected/0000:3b:00.0  pcieport 0000:3a:00.0: AER: Uncorrectable (Non-Fatal) error message received from 0000:3b:00.0
        pcie_uncorrected/0000:3b:00.0  nvidia 0000:3b:00.0: PCIe Bus Error: severity=Uncorrected (Non-Fatal), type=Transaction Layer
        pcie_uncorrected/0000:3a:00.0  pcieport 0000:3a:00.0: PCIe Bus Error: severity=Uncorrectable (Fatal), type=Transaction Layer, (Requester ID)
        pcie_uncorrected/0000:3a:00.0  pcieport 0000:3a:00.0: AER: Uncorrected (Non-Fatal) error received: id=3a00
        machine_check/CPU 3            mce: [Hardware Error]: CPU 3: Machine Check Exception: 5 Bank 1: be00000000800400
        memory_corrected/CPU 3         mce: [Hardware Error]: CPU 3: Machine Check: 0 Bank 7: 8c00004000010091
        -                              mce: [Hardware Error]: CPU 3: Machine Check: 0 Bank 128: 0000000088000023
        machine_check/Uncorrected      [Hardware Error]: Uncorrected, software restartable error.
        memory_corrected/Corrected     [Hardware Error]: Corrected error, no action required.
        machine_check/fatal            {1}[Hardware Error]: event severity: fatal
        machine_check/MC0              EDAC MC0: 1 UE memory read error on CPU_SrcID#0
        memory_corrected/MC0           EDAC MC0: 1 CE memory read error on CPU_SrcID#0
        memory_corrected/mce           mce: [Hardware Error]: Machine check events logged
        overheating/host               CPU3: Package temperature above threshold, cpu clock throttled (total events = 1)
        overheating/host               mce: CPU3: Core temperature is above threshold, cpu clock is throttled (total events = 1)
        -                              mce: CPU0: Thermal monitoring enabled (TM1)`),
    ).toEqual([]);
  });

  it("of network cards, and none where a port has no cable", () => {
    expect(
      faultsOf(`
        link_down/ens1f0          mlx5_core 0000:12:00.0 ens1f0: Link down
        link_down/eth0            e1000e 0000:00:1f.6 eth0: NIC Link is Down
        link_down/eth0            e1000e: eth0 NIC Link is Down
        link_down/eth0            igb 0000:01:00.0 eth0: igb: eth0 NIC Link is Down
        link_down/eth0            tg3 0000:02:00.0: eth0: Link is down
        link_down/enp1s0          ixgbe 0000:01:00.0 enp1s0: NIC Link is Down
        -                         userif-5: sent link down event.
        -                         ata1: SATA link down (SStatus 0 SControl 300)
        -                         e1000e 0000:00:1f.6 eth0: NIC Link is Up 1000 Mbps Full Duplex, Flow Control: Rx/Tx
        card_power/0000:12:00     mlx5_core 0000:12:00.1: mlx5_pcie_event:299:(pid 7): Detected insufficient power on the PCIe slot (27W).
        -                         mlx5_core 0000:12:00.0: mlx5_pcie_event:294:(pid 7): PCIe slot power capability was not advertised.
        card_heat/0000:12:00      mlx5_core 0000:12:00.0: temp_warn:170:(pid 0): High temperature on sensors with bit set 0 1
        card_heat/0000:12:00      mlx5_core 0000:12:00.0: Port module event[error]: module 0, Cable error, High Temperature
        card_cable/0000:12:00     mlx5_core 0000:12:00.0: Port module event[error]: module 0, Cable error, Bad or shorted cable/module
        -                         mlx5_core 0000:12:00.0: Port module event: module 0, Cable unplugged
        card_failed/rdmap16s27    infiniband rdmap16s27: Wait for completion (polling) timeout
        card_failed/0000:12:00    mlx5_core 0000:12:00.0: wait_func:1195:(pid 7): ENABLE_HCA(0x104) timeout. Will cause a leak of a command resource
        card_failed/0000:12:00    mlx5_core 0000:12:00.0: poll_health:825:(pid 0): Fatal error 1 detected`),
    ).toEqual([]);
  });

  it("of GPUs whose driver gives no number", () => {
    expect(
      faultsOf(`
        gpu_driver/0000:3b:00.0  NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (0x26:0xffff:1290)
        gpu_driver/0000:3b:00.0  NVRM: GPU 0000:3b:00.0: rm_init_adapter failed, device minor number 0
        gpu_driver/0000:68:00.0  amdgpu 0000:68:00.0: amdgpu: Fatal error during GPU init
        gpu_client/host          NVRM: API mismatch: the client has the version 535.1, but
        gpu_client/python3       NVRM: API mismatch: the client 'python3' (pid 4242)
        gpu_taken/3              NVRM: The NVIDIA probe routine was not called for 3 device(s).
        gpu_reset/GPU0           NVRM: GPU0 _kgspRpcRecvPoll: GSP RM heartbeat timed out
        gpu_reset/host           NVRM: _kgspRpcRecvPoll: GSP RM heartbeat timed out
        gpu_reset/host           NVRM: nvAssertOkFailedNoLog: Assertion failed: Reset required [NV_ERR_RESET_REQUIRED] (0x00000062) returned from status
        gpu_lost/host            NVRM: _issueRpcAndWait: rpcSendMessage failed with status 0x0000000f for fn 76!
        gpu_reset/GPU1           NVRM: GPU1 _kgspBootGspRm: (the GPU is likely in a bad state and may need to be reset)
        gpu_reset/0000:3b:00.0   NVRM: GPU 0000:3b:00.0: rpc: Reset required [NV_ERR_RESET_REQUIRED] (0x00000062)
        gpu_hardware/0000:68:00.0  amdgpu 0000:68:00.0: {1}uncorrectable hardware error(ERREVENT_ATHUB_INTERRUPT) detected!
        gpu_hardware/0000:68:00.0  amdgpu 0000:68:00.0: amdgpu: 2 uncorrectable hardware errors detected in umc block
        gpu_hardware/0000:68:00.0  amdgpu 0000:68:00.0: amdgpu: socket: 0, die: 0, 1 new uncorrectable hardware errors detected in umc block
        gpu_hardware/0000:68:00.0  amdgpu 0000:68:00.0: amdgpu: GPU reset(2) failed
        gpu_hang/0000:68:00.0      amdgpu 0000:68:00.0: amdgpu: ring gfx_0.0.0 timeout, signaled seq=57638, emitted seq=57641
        gpu_hang/0000:68:00.0      amdgpu 0000:68:00.0: GPU reset begin!. Source:  1
        -                          amdgpu 0000:68:00.0: amdgpu: socket: 0, die: 0, 1 uncorrectable hardware errors detected in total in umc block
        -                          amdgpu 0000:68:00.0: amdgpu: 5 correctable hardware errors detected in umc block, no user action is needed
        -                          amdgpu 0000:68:00.0: {1}[Hardware Error]: Accelerator Check Architecture events logged`),
    ).toEqual([]);
  });

  it("are not in what kernels say on a good day", () => {
    for (const message of [
      "EXT4-fs (vda): mounted filesystem 00000000-0000-0000-0000-000000000000 r/w without journal.",
      "random: crng reseeded due to virtual machine fork",
      "nvidia 0000:3b:00.0: enabling device (0000 -> 0003)",
      "NVRM: loading NVIDIA UNIX x86_64 Kernel Module  535.54.03",
      "NVRM: No NVIDIA GPU found.",
      "RAS: Soft-offlining pfn: 0x12345",
      "python[4242]: I/O error, dev sda",
      "",
    ])
      expect(hostFault(message)).toBeNull();
  });

  it("are found in bounded text, and no text breaks the search", async () => {
    await fc.assert(
      fc.property(fc.string({ maxLength: 3000 }), (text) => {
        const fault = hostFault(`Out of memory: Killed process 1 (${text}) total`);
        if (fault !== null) expect(fault.key.length + fault.reason.length).toBeLessThan(500);
        hostFault(text);
        endedFaults(text);
      }),
    );
  });
});

describe("a fault is over", () => {
  it.each([
    ["EXT4-fs (sda1): re-mounted 0000 r/w. Quota mode: none.", "read_only", "sda1"],
    ["XFS (dm-0): Ending clean mount", "read_only", "dm-0"],
    ["nfs: server nas1 OK", "network_mount", "nas1"],
    [
      "Lustre: scratch-MDT0000-mdc-ffff88203810d800: Connection restored to scratch-MDT0000 (at 172.16.0.8@o2ib)",
      "network_mount",
      "scratch-MDT0000",
    ],
    ["ceph: mds0 reconnect success", "network_mount", "mds0"],
    ["md: md1: recovery done.", "array_degraded", "md1"],
    ["md/raid1:md1: active with 2 out of 2 mirrors", "array_degraded", "md1"],
    ["CPU3: Package temperature/speed normal (total events = 7)", "overheating", null],
    ["amdgpu 0000:68:00.0: amdgpu: GPU reset(1) succeeded!", "gpu_hang", "0000:68:00.0"],
    ["mlx5_core 0000:12:00.0: Port module event: module 0, Cable plugged", "card_cable", "0000:12:00"],
    ["vfio_pci: add [10de:2204[ffffffff:ffffffff]] class 0x000000/00000000", "gpu_taken", null],
  ] as const)("with %s", (message, kind, subject) => {
    expect(endedFaults(message)).toMatchObject({ kinds: expect.arrayContaining([kind]), subject });
  });

  it("with no other line", () => {
    expect(endedFaults("EXT4-fs (sda1): re-mounted 0000 ro. Quota mode: none.")).toBeNull();
    expect(endedFaults("md/raid1:md1: active with 1 out of 2 mirrors")).toBeNull();
  });
});
