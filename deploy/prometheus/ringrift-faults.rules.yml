# Alerts of Prometheus for the faults that RingRift Health finds.
#
# Load this file only if your health-servers do NOT send their alerts to Alertmanager themselves. With both, people are told twice.
# Replace http://ringrift:8790 by the address of one of your servers: that is where the runbooks are.
groups:
  - name: ringrift-faults
    rules:
      - alert: GpuLost
        expr: "max without (job, instance) (ringrift_gpus) < max without (job, instance) (ringrift_gpus_expected)"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "GPU lost: {{ $labels.node }}"
          description: "The GPU does not answer any more. It fell off the bus, or nvidia-smi no longer lists it. What to do: Drain the node, then reboot it. If the GPU does not come back, have it inspected. If it was taken out on purpose, run `ringrift accept NODE`."
          runbook_url: http://ringrift:8790/runbooks/gpu_lost
      - alert: GpuNeedsReset
        expr: 'max without (job, instance, action) (ringrift_gpu_recovery_action{action=~"reset|reboot"}) == 1'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU needs reset: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The GPU stopped working and needs a reset. What to do: Drain the node, then reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot."
          runbook_url: http://ringrift:8790/runbooks/gpu_needs_reset
      - alert: GpuBroken
        expr: "max without (job, instance) (ringrift_gpu_row_remap_failure) == 1"
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU broken: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The GPU has a hardware fault that a reset does not repair, such as memory without spare rows. It is a warning while the GPU is only worn. What to do: Drain the node and have the GPU replaced."
          runbook_url: http://ringrift:8790/runbooks/gpu_broken
      - alert: GpuMemoryErrors
        expr: 'max without (job, instance, location) (ringrift_gpu_ecc_errors_total{kind="uncorrected", scope="volatile"}) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU memory errors: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The memory of the GPU returned wrong data that ECC could not correct. What to do: Drain the node, then reset the GPU. Tell the owners of its jobs: their results can be wrong."
          runbook_url: http://ringrift:8790/runbooks/gpu_memory_errors
      - alert: GpuRepairPending
        expr: "max without (job, instance, for) (ringrift_gpu_reset_pending) == 1"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "GPU repair pending: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The GPU found bad memory and replaces it at its next reset, or its driver asks for a repair that can wait. What to do: Drain the node when it suits you, then reset the GPU."
          runbook_url: http://ringrift:8790/runbooks/gpu_repair_pending
      - alert: GpuOverheating
        expr: "max without (job, instance) (ringrift_gpu_temperature_slowdown_margin_celsius) <= 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "GPU overheating: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The GPU is so hot that it slows down. It is a warning from 5 °C below that limit, and when only its memory is too hot. What to do: Check fans, airflow, inlet temperature and power limit."
          runbook_url: http://ringrift:8790/runbooks/gpu_overheating
      - alert: GpuSlowed
        expr: 'max without (job, instance, reason) (ringrift_gpu_throttle{reason="hw_power_brake_slowdown"}) == 1'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "GPU slowed: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The clocks of the GPU are lower than they should be, usually because of its power supply or of locked clocks. Under load, a clock below a third of the highest counts too, and so does a power-saving state. What to do: Check the power supplies and power cables of the chassis."
          runbook_url: http://ringrift:8790/runbooks/gpu_slowed
      - alert: GpuPcieSlow
        expr: "max without (job, instance) (ringrift_gpu_pcie_link_generation) < max without (job, instance) (ringrift_gpu_pcie_link_generation_max) and max without (job, instance) (ringrift_gpu_utilization_ratio) >= 0.8"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "GPU PCIe slow: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The PCIe link of the GPU runs at a lower generation than it can while the GPU is busy. What to do: Drain the node and reseat the GPU or its riser. Then check the PCIe settings of the BIOS."
          runbook_url: http://ringrift:8790/runbooks/gpu_pcie_slow
      - alert: NvlinkFabricError
        expr: "max without (job, instance) (ringrift_gpu_fabric_ready) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "NVLink fabric error: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "The GPU could not join the NVLink fabric, or an NVSwitch failed. GPUs cannot exchange data at full speed. It is a warning when the fabric is only limited or not ready, or the GPU is in another NVLink clique than the others. What to do: Check the fabric manager (systemctl status nvidia-fabricmanager). Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/nvlink_fabric_error
      - alert: GpuMemoryHeld
        expr: "max without (job, instance) (ringrift_gpu_memory_unowned_bytes) > 2 * 1024^3"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "GPU memory held: GPU {{ $labels.gpu }} of {{ $labels.node }}"
          description: "Over 2 GiB of the GPU's memory are in use, but no running process owns them. New jobs run out of memory. What to do: Find the process that holds the GPU (fuser -v /dev/nvidia*) and ask its owner to end it. If there is none, drain the node and reset the GPU."
          runbook_url: http://ringrift:8790/runbooks/gpu_memory_held
      - alert: GpuDriverFailed
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"gpu_driver|gpu_taken"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU driver failed: {{ $labels.node }}"
          description: "The GPU driver could not start, or cannot use one GPU. Where the fault names a cause, such as a power cable, missing firmware or a GPU that the driver does not support, a reboot does not help: do what the fault says. A GPU that it does not support is a warning while others work. What to do: Drain the node, then reboot it. If it happens again, install the driver again."
          runbook_url: http://ringrift:8790/runbooks/gpu_driver_failed
      - alert: MemoryLow
        expr: "max without (job, instance) (ringrift_memory_available_bytes) / max without (job, instance) (ringrift_memory_total_bytes) < 0.02"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Memory low: {{ $labels.node }}"
          description: "Almost no memory is available: under 2 %. It is a warning under 5 %. Huge pages and the memory of GPUs do not count. The cache of ZFS counts as available. What to do: Find the largest processes: ps -eo rss,pid,cmd --sort=-rss | head"
          runbook_url: http://ringrift:8790/runbooks/memory_low
      - alert: OutOfMemory
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"oom_kill"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Out of memory: {{ $labels.node }}"
          description: "The kernel killed a process because the memory was full. It is info when the process only hit its own limit. What to do: Give the job more memory, or let it use less."
          runbook_url: http://ringrift:8790/runbooks/out_of_memory
      - alert: SwapLow
        expr: "max without (job, instance) (ringrift_swap_free_bytes) / max without (job, instance) (ringrift_swap_total_bytes) < 0.05"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Swap low: {{ $labels.node }}"
          description: "Over 95 % of the swap space is used, and under 10 % of the memory is available. What to do: Free memory or move a job."
          runbook_url: http://ringrift:8790/runbooks/swap_low
      - alert: Swapping
        expr: "max without (job, instance) (ringrift_swap_pages_per_second) > 1000"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Swapping: {{ $labels.node }}"
          description: "The node moves over 1,000 pages of memory a second to and from swap (25,000 with zram), which slows every job. What to do: Free memory or move a job."
          runbook_url: http://ringrift:8790/runbooks/swapping
      - alert: MemoryPressure
        expr: 'max without (job, instance, resource, kind) (ringrift_pressure_stalled_ratio{resource="memory", kind="full"}) > 0.1'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Memory pressure: {{ $labels.node }}"
          description: "All tasks of the node had to wait for memory for over 10 % of the last minute. What to do: Find what uses most memory (pidstat -r 5) and move it."
          runbook_url: http://ringrift:8790/runbooks/memory_pressure
      - alert: DiskFull
        expr: "max without (job, instance) (ringrift_filesystem_available_bytes) / max without (job, instance) (ringrift_filesystem_size_bytes) < 0.03 and max without (job, instance) (ringrift_filesystem_available_bytes) < 2 * 1024^3"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Disk full: {{ $labels.mount }} of {{ $labels.node }}"
          description: "Almost no space is left on a file system: under 3 % and 2 GiB. It is a warning under 10 % and 20 GiB, and on a file system of another host, /boot, /dev/shm and a /tmp in memory. The volume of one pod or container does not count. What to do: Delete old checkpoints. Find large folders with: du -xh --max-depth=2"
          runbook_url: http://ringrift:8790/runbooks/disk_full
      - alert: DiskFilling
        expr: "max without (job, instance) (ringrift_filesystem_full_in_seconds) < 4 * 3600"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Disk filling: {{ $labels.mount }} of {{ $labels.node }}"
          description: "At the rate of the last hour, a file system is full within 4 hours. What to do: Find what writes (du, lsof +D) and free space."
          runbook_url: http://ringrift:8790/runbooks/disk_filling
      - alert: InodesLow
        expr: "max without (job, instance) (ringrift_filesystem_inodes_free) / max without (job, instance) (ringrift_filesystem_inodes) < 0.05"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Inodes low: {{ $labels.mount }} of {{ $labels.node }}"
          description: "A file system has under 5 % of its inodes left, so that it soon takes no new files. It is critical once none is left. What to do: Delete small files that nobody needs (df -i shows the file system)."
          runbook_url: http://ringrift:8790/runbooks/inodes_low
      - alert: NetworkMountDown
        expr: "max without (job, instance) (ringrift_filesystem_error) == 1"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Network mount down: {{ $labels.mount }} of {{ $labels.node }}"
          description: "A file system of another host has not answered for 45 s, or refuses this node. Programs that use it hang or fail. Such a silence is an alert after 10 s more. It is a warning when only the kernel log shows it. What to do: Check the file server and the network to it. If other nodes reach it, mount it again on this one (umount -l MOUNT, mount MOUNT)."
          runbook_url: http://ringrift:8790/runbooks/network_mount_down
      - alert: FilesystemReadOnly
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"read_only"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Filesystem read only: {{ $labels.node }}"
          description: "The kernel made a file system read-only after an error, or shut it down. It is a warning on a drive that only pods use. What to do: Drain the node, read dmesg for I/O errors, then check the file system (fsck)."
          runbook_url: http://ringrift:8790/runbooks/filesystem_read_only
      - alert: FilesystemDamaged
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"filesystem_error"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Filesystem damaged: {{ $labels.node }}"
          description: "The kernel found damaged data in a file system. It is a warning on a drive that only pods use. What to do: Unmount it and check it (fsck). Check the drive (smartctl -a, nvme smart-log)."
          runbook_url: http://ringrift:8790/runbooks/filesystem_damaged
      - alert: DiskSlow
        expr: "max without (job, instance) (ringrift_disk_request_mean_seconds) > 0.5"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Disk slow: {{ $labels.disk }} of {{ $labels.node }}"
          description: "Requests to a disk take over 0.5 s on average, over at least 20 requests. What to do: Check the drive (smartctl -a, nvme smart-log) and who writes (iotop)."
          runbook_url: http://ringrift:8790/runbooks/disk_slow
      - alert: DiskErrors
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"io_error"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Disk errors: {{ $labels.node }}"
          description: "Reads or writes of a disk fail. What to do: Check the drive (smartctl -a, nvme smart-log), its cable and its controller. Move the data."
          runbook_url: http://ringrift:8790/runbooks/disk_errors
      - alert: ArrayDegraded
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"array_.*"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Array degraded: {{ $labels.node }}"
          description: "A RAID array or a ZFS pool lost a drive and works without it, or with a spare. It is critical once data cannot be read. What to do: Replace the drive soon: one more that fails can cost the data."
          runbook_url: http://ringrift:8790/runbooks/array_degraded
      - alert: DiskPressure
        expr: 'max without (job, instance, resource, kind) (ringrift_pressure_stalled_ratio{resource="io", kind="full"}) > 0.8'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Disk pressure: {{ $labels.node }}"
          description: "All tasks of the node had to wait for disks for over 80 % of the last minute. What to do: Find what uses the disks most (pidstat -d 5) and move it."
          runbook_url: http://ringrift:8790/runbooks/disk_pressure
      - alert: PortErrors
        expr: "max without (job, instance) (increase(ringrift_network_errors_total[5m])) >= 10 and max without (job, instance) (rate(ringrift_network_errors_total[5m]) / rate(ringrift_network_packets_total[5m])) > 0.001"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Port errors: {{ $labels.interface }} of {{ $labels.node }}"
          description: "Since the last check, over 0.1 % and at least 10 packets of a port had errors, or over 5 % and at least 100 were dropped. Received drops count from 10,000 packets. For InfiniBand, one loss, recovery or integrity error of the link counts, or 100 other errors. Sustained growth of the RDMA transport error counters of mlx5 or EFA also counts; its cause may be a peer or a switch. What to do: Check cable, transceiver and switch port (ethtool -S, mlxlink)."
          runbook_url: http://ringrift:8790/runbooks/port_errors
      - alert: PortHung
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"port_hung"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Port hung: {{ $labels.node }}"
          description: "A network port did not send its packets for seconds, and its driver reset it. Jobs that use it hang or fail. What to do: Look for pause frames from the switch (ethtool -S PORT | grep pause). If it happens again, update the driver and the firmware of the card."
          runbook_url: http://ringrift:8790/runbooks/port_hung
      - alert: PortFlapping
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"link_down"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Port flapping: {{ $labels.node }}"
          description: "A network link went down 3 times: within an hour for InfiniBand, otherwise at most 10 minutes apart. It is critical while such an InfiniBand port is down. What to do: Check cable, transceiver and switch port (ethtool, mlxlink)."
          runbook_url: http://ringrift:8790/runbooks/port_flapping
      - alert: ConnectionsLow
        expr: "max without (job, instance) (ringrift_conntrack_entries) / max without (job, instance) (ringrift_conntrack_entries_limit) > 0.8"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Connections low: {{ $labels.node }}"
          description: "The firewall tracks over 80 % of the connections that it can. Over 95 % it is critical: new connections soon fail. What to do: Find what opens so many connections (ss -s), or raise net.netfilter.nf_conntrack_max."
          runbook_url: http://ringrift:8790/runbooks/connections_low
      - alert: Overloaded
        expr: 'max without (job, instance, minutes) (ringrift_load_average{minutes="15"}) / max without (job, instance) (ringrift_cpu_cores) > 10'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Overloaded: {{ $labels.node }}"
          description: "Over 10 tasks wait for each CPU core, for 15 minutes now. What to do: Find what waits (ps -eo state,pid,cmd | grep '^[RD]') and move jobs away."
          runbook_url: http://ringrift:8790/runbooks/overloaded
      - alert: OpenFilesLow
        expr: "max without (job, instance) (ringrift_open_files) / max without (job, instance) (ringrift_open_files_limit) > 0.8"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Open files low: {{ $labels.node }}"
          description: "Over 80 % of the files that the kernel allows are open. Over 95 % it is critical. What to do: Find what holds them with lsof, or raise fs.file-max."
          runbook_url: http://ringrift:8790/runbooks/open_files_low
      - alert: ProcessMissing
        expr: "max without (job, instance) (ringrift_processes_matching) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Process missing: {{ $labels.pattern }} of {{ $labels.node }}"
          description: "No process matches a pattern of RINGRIFT_PROCESS_PATTERNS. What to do: Start the process, or correct the pattern."
          runbook_url: http://ringrift:8790/runbooks/process_missing
      - alert: ProcessStuck
        expr: "max without (job, instance) (ringrift_processes_stuck) > 0"
        for: 180s
        labels: { severity: warning }
        annotations:
          summary: "Process stuck: {{ $labels.node }}"
          description: "Processes wait in the kernel and cannot be killed. What to do: Find what they wait for (cat /proc/PID/stack): a disk, a network mount or the GPU driver."
          runbook_url: http://ringrift:8790/runbooks/process_stuck
      - alert: ManyZombies
        expr: "max without (job, instance) (ringrift_processes_zombie) >= 50"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Many zombies: {{ $labels.node }}"
          description: "50 or more processes ended, and their parent does not collect them. What to do: Tell the owner of the parent process: it has a bug."
          runbook_url: http://ringrift:8790/runbooks/many_zombies
      - alert: ServiceDown
        expr: "max without (job, instance) (ringrift_systemd_unit_running) == 0"
        for: 120s
        labels: { severity: warning }
        annotations:
          summary: "Service down: {{ $labels.unit }} of {{ $labels.node }}"
          description: "A service does not run: an enabled unit that the check `services` watches, a slurmd that ran before, the kubelet of Talos, or the fabric manager of a node with NVSwitches. What to do: Run: systemctl status UNIT"
          runbook_url: http://ringrift:8790/runbooks/service_down
      - alert: ContainerRuntimeDown
        expr: "max without (job, instance) (ringrift_container_runtime_up) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Container runtime down: {{ $labels.runtime }} of {{ $labels.node }}"
          description: "The container runtime does not answer within 2 s, or its service has failed, so that no container starts. A socket that may be left over is a warning. A stopped service that systemd starts on demand is no fault. What to do: Run: systemctl status docker containerd crio. A runtime that hangs often waits for a disk or the GPU driver."
          runbook_url: http://ringrift:8790/runbooks/container_runtime_down
      - alert: ClockWrong
        expr: "abs(max without (job, instance) (ringrift_clock_offset_seconds)) > 0.5"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Clock wrong: {{ $labels.node }}"
          description: "The clock of the node is over 0.5 s (RINGRIFT_CLOCK_OFFSET) away from most servers or from its time source. A single step of that size is only info. What to do: Look at the time service (chronyc tracking, timedatectl)."
          runbook_url: http://ringrift:8790/runbooks/clock_wrong
      - alert: ClockNotSynchronized
        expr: "max without (job, instance) (ringrift_clock_synchronized) == 0"
        for: 600s
        labels: { severity: warning }
        annotations:
          summary: "Clock not synchronized: {{ $labels.node }}"
          description: "No time source keeps the clock of the node right. systemd-timesyncd has 9 hours to reach one again. What to do: Install chrony, or check its servers and UDP port 123."
          runbook_url: http://ringrift:8790/runbooks/clock_not_synchronized
      - alert: KernelFault
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"kernel_bug|cpu_stall"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Kernel fault: {{ $labels.node }}"
          description: "The kernel had an internal error or a CPU that made no progress. It is a warning when it only shows in the kernel's taint mask (bit 4, 5, 7 or 14). What to do: Save the output of dmesg. Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/kernel_fault
      - alert: HardwareError
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"machine_check|pcie_uncorrected|card_failed"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Hardware error: {{ $labels.node }}"
          description: "The memory, a processor or a PCIe device reported errors. It is a warning while all were corrected, and when a controller, a drive or a card without RDMA has failed. Corrected errors count from 100 for PCIe and from 20 for memory, until an hour passes without one. What to do: Drain the node and have the hardware inspected (rasdaemon, ipmitool sel list)."
          runbook_url: http://ringrift:8790/runbooks/hardware_error
      - alert: CpuOverheating
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"overheating"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Cpu overheating: {{ $labels.node }}"
          description: "The processor slows down because it is too hot. What to do: Check fans, airflow and inlet temperature."
          runbook_url: http://ringrift:8790/runbooks/cpu_overheating
      - alert: MetricFileStale
        expr: "max without (job, instance) (ringrift_textfile_age_seconds) > 3600"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Metric file stale: {{ $labels.file }} of {{ $labels.node }}"
          description: "A metric file is old, damaged or too large, so its values are not shown. What to do: Check the program that writes it. It should write a new file and rename it over the old one."
          runbook_url: http://ringrift:8790/runbooks/metric_file_stale
      - alert: NodeDown
        expr: 'max without (job, instance, role) (ringrift_node_up{job="ringrift-servers", role="agent"}) == 0'
        for: 120s
        labels: { severity: critical }
        annotations:
          summary: "Node down: {{ $labels.node }}"
          description: "The node does not answer, and most servers confirmed it. What to do: Check its power and network, then its agent."
          runbook_url: http://ringrift:8790/runbooks/node_down
      - alert: NodeSendsNoReports
        expr: 'min without (job, instance) (ringrift_node_report_age_seconds{job="ringrift-servers"}) > 60 and on (node) max without (job, instance) (ringrift_node_up{job="ringrift-servers", role="agent"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Node sends no reports: {{ $labels.node }}"
          description: "The agent answers, but sends no report of its node. What to do: Read the agent's log on the node, then restart the agent."
          runbook_url: http://ringrift:8790/runbooks/node_sends_no_reports
      - alert: JobStuck
        expr: "max without (job, instance) (ringrift_job_stuck) == 1"
        for: 2s
        labels: { severity: critical }
        annotations:
          summary: "Job stuck: {{ $labels.id }}"
          description: "A job has made no step and has shown no work on its GPUs, its processors or its files: for a minute inside its loop, or for 3.5 minutes before, between and after its loops. A job with slow steps, or one that has rested before, gets longer. The job goes on by itself if its cause ends: nothing stops or restarts it. What to do: Look at its ranks: `ringrift job ID`"
          runbook_url: http://ringrift:8790/runbooks/job_stuck
      - alert: LossInvalid
        expr: "max without (job, instance) (ringrift_job_loss) != max without (job, instance) (ringrift_job_loss) or abs(max without (job, instance) (ringrift_job_loss)) == Inf"
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Loss invalid: {{ $labels.id }}"
          description: "The loss of a job is infinite or not a number. From there on, the training learns nothing. What to do: Go back to its last checkpoint, with a lower learning rate or without the bad data."
          runbook_url: http://ringrift:8790/runbooks/loss_invalid
      - alert: DaemonCrashLoop
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="degraded"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon crash loop: {{ $labels.daemon }} of {{ $labels.node }}"
          description: "A daemon crashes so often that the agent waits minutes between restarts. Critical for a critical daemon. What to do: Read its last output: ringrift logs DAEMON"
          runbook_url: http://ringrift:8790/runbooks/daemon_crash_loop
      - alert: DaemonNotStarted
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="start_refused"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon not started: {{ $labels.daemon }} of {{ $labels.node }}"
          description: "A daemon cannot start: its program or working directory is missing, or its definition is wrong. Critical for a critical daemon. What to do: Put the program or folder in its place: the agent finds it within about a minute. Else correct the definition in the daemons file."
          runbook_url: http://ringrift:8790/runbooks/daemon_not_started
      - alert: DaemonFailed
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="failed"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon failed: {{ $labels.daemon }} of {{ $labels.node }}"
          description: "A daemon ended with an error, and its settings do not restart it; or the last run of a job failed. Critical for a critical daemon. What to do: Read its last output: ringrift logs DAEMON"
          runbook_url: http://ringrift:8790/runbooks/daemon_failed
      - alert: DaemonStuck
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="stuck"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon stuck: {{ $labels.daemon }} of {{ $labels.node }}"
          description: "A process of a daemon cannot be killed, as happens when a driver hangs. Critical for a critical daemon. What to do: Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/daemon_stuck
