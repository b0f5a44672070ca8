# Prometheus alerting rules for the faults that RingRift Health detects.
#
# Load this file only if your servers do NOT send alerts directly to Alertmanager. Using both causes duplicate notifications.
# Replace http://ringrift:8790 with the address of one of your servers, which host the runbooks.
groups:
  - name: ringrift-faults
    rules:
      - alert: GpuLost
        expr: "max without (job, instance) (ringrift_gpus) < max without (job, instance) (ringrift_gpus_expected)"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "GPU lost: {{ $labels.node }}"
          description: "The GPU is not responding. It fell off the bus, or nvidia-smi no longer lists it. Recommended action: Drain the node, then reboot it. If the GPU is still missing, have it inspected. If it was removed intentionally, run `ringrift accept NODE`."
          runbook_url: http://ringrift:8790/runbooks/gpu_lost
      - alert: GpuNeedsReset
        expr: 'max without (job, instance, action) (ringrift_gpu_recovery_action{action=~"reset|reboot"}) == 1'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU needs reset: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "The GPU has stopped working and requires a reset. Recommended action: Drain the node, then reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot."
          runbook_url: http://ringrift:8790/runbooks/gpu_needs_reset
      - alert: GpuBroken
        expr: "max without (job, instance) (ringrift_gpu_row_remap_failure) == 1"
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU hardware failure: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "The GPU has a hardware fault that a reset cannot fix, such as a row remapping failure. The severity is warning if the GPU only shows signs of wear. Recommended action: Drain the node and replace the GPU."
          runbook_url: http://ringrift:8790/runbooks/gpu_broken
      - alert: GpuMemoryErrors
        expr: 'max without (job, instance, location) (ringrift_gpu_ecc_errors_total{kind="uncorrected", scope="volatile"}) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Uncorrectable GPU memory errors: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "The GPU reported uncorrectable ECC memory errors. Recommended action: Drain the node, then reset the GPU. Notify the job owners: their results may be corrupted."
          runbook_url: http://ringrift:8790/runbooks/gpu_memory_errors
      - alert: GpuRepairPending
        expr: "max without (job, instance, for) (ringrift_gpu_reset_pending) == 1"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "GPU repair pending: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "A row remap or page retirement is pending until the next GPU reset, or the driver recommends a non-urgent recovery action. Recommended action: Drain the node when convenient, then reset the GPU."
          runbook_url: http://ringrift:8790/runbooks/gpu_repair_pending
      - alert: GpuOverheating
        expr: "max without (job, instance) (ringrift_gpu_temperature_slowdown_margin_celsius) <= 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "GPU overheating: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "The GPU is thermally throttled. The severity is warning if the GPU is within 5 °C of its slowdown threshold, or if only its memory is overheating. Recommended action: Check fans, airflow, inlet temperature and power limit."
          runbook_url: http://ringrift:8790/runbooks/gpu_overheating
      - alert: GpuSlowed
        expr: 'max without (job, instance, reason) (ringrift_gpu_throttle{reason="hw_power_brake_slowdown"}) == 1'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "GPU throttled: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "GPU clocks are lower than expected, usually because of a power supply problem or locked clocks. The fault is also raised if a GPU under load runs below 33% of its maximum clock or stays in a power-saving state. Recommended action: Check the chassis power supplies and power cables."
          runbook_url: http://ringrift:8790/runbooks/gpu_slowed
      - alert: GpuPcieSlow
        expr: "max without (job, instance) (ringrift_gpu_pcie_link_generation) < max without (job, instance) (ringrift_gpu_pcie_link_generation_max) and max without (job, instance) (ringrift_gpu_utilization_ratio) >= 0.8"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "GPU PCIe link speed degraded: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "Under load, the GPU's PCIe link is running below its maximum generation. Recommended action: Drain the node and reseat the GPU or its riser. Then check the PCIe settings in the BIOS."
          runbook_url: http://ringrift:8790/runbooks/gpu_pcie_slow
      - alert: NvlinkFabricError
        expr: "max without (job, instance) (ringrift_gpu_fabric_ready) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "NVLink fabric error: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "The GPU failed to join the NVLink fabric, or an NVSwitch failed. GPUs cannot communicate at full bandwidth. The severity is warning if the fabric is only degraded, or if the GPU is in a different NVLink clique from its peers. A fabric that is not ready makes CUDA fail to initialize. It is a warning at first, and critical once the agent has observed it for 10 minutes. Recommended action: Check Fabric Manager (systemctl status nvidia-fabricmanager). Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/nvlink_fabric_error
      - alert: GpuMemoryHeld
        expr: "max without (job, instance) (ringrift_gpu_memory_unowned_bytes) > 2 * 1024^3"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Orphaned GPU memory: GPU {{ $labels.gpu }} on {{ $labels.node }}"
          description: "More than 2 GiB of GPU memory is allocated but not owned by any running process. New jobs may run out of memory. Recommended action: Find the process holding the GPU (fuser -v /dev/nvidia*) and ask its owner to stop it. If there is none, drain the node and reset the GPU."
          runbook_url: http://ringrift:8790/runbooks/gpu_memory_held
      - alert: GpuDriverFailed
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"gpu_driver|gpu_taken"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "GPU driver failed: {{ $labels.node }}"
          description: "The GPU driver failed to load or failed to initialize a GPU. If the fault reports a specific cause, such as a disconnected power cable, missing firmware or an unsupported GPU, follow its recommended action: rebooting will not help. An unsupported GPU is a warning if other GPUs are working. Recommended action: Drain the node, then reboot it. If the fault recurs, reinstall the driver."
          runbook_url: http://ringrift:8790/runbooks/gpu_driver_failed
      - alert: MemoryLow
        expr: "max without (job, instance) (ringrift_memory_available_bytes) / max without (job, instance) (ringrift_memory_total_bytes) < 0.02"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Memory low: {{ $labels.node }}"
          description: "Less than 2% of memory is available. The severity is warning below 5%. Huge pages and GPU memory are excluded, and the ZFS ARC counts as available. Recommended action: Find the largest processes: ps -eo rss,pid,cmd --sort=-rss | head"
          runbook_url: http://ringrift:8790/runbooks/memory_low
      - alert: OutOfMemory
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"oom_kill"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Out of memory: {{ $labels.node }}"
          description: "The kernel OOM killer terminated a process. The fault is informational if the process only exceeded its own memory limit. Recommended action: Allocate more memory to the job, or reduce its memory usage."
          runbook_url: http://ringrift:8790/runbooks/out_of_memory
      - alert: SwapLow
        expr: "max without (job, instance) (ringrift_swap_free_bytes) / max without (job, instance) (ringrift_swap_total_bytes) < 0.05"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Swap low: {{ $labels.node }}"
          description: "More than 95% of swap is in use, and less than 10% of memory is available. Recommended action: Free up memory, or move a job to another node."
          runbook_url: http://ringrift:8790/runbooks/swap_low
      - alert: Swapping
        expr: "max without (job, instance) (ringrift_swap_pages_per_second) > 1000"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Swapping: {{ $labels.node }}"
          description: "The node is swapping more than 1,000 pages per second (25,000 with zram), which slows down all jobs. Recommended action: Free up memory, or move a job to another node."
          runbook_url: http://ringrift:8790/runbooks/swapping
      - alert: MemoryPressure
        expr: 'max without (job, instance, resource, kind) (ringrift_pressure_stalled_ratio{resource="memory", kind="full"}) > 0.1'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Memory pressure: {{ $labels.node }}"
          description: "All non-idle tasks were stalled on memory for more than 10% of the last minute. Recommended action: Find the workload using the most memory (pidstat -r 5) and move it."
          runbook_url: http://ringrift:8790/runbooks/memory_pressure
      - alert: DiskFull
        expr: "max without (job, instance) (ringrift_filesystem_available_bytes) / max without (job, instance) (ringrift_filesystem_size_bytes) < 0.03 and max without (job, instance) (ringrift_filesystem_available_bytes) < 2 * 1024^3"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Disk full: {{ $labels.mount }} on {{ $labels.node }}"
          description: "A file system has less than 3% and less than 2 GiB free. The severity is warning below 10% and 20 GiB, and for network file systems, /boot, /dev/shm and a memory-backed /tmp. Volumes that belong to a single pod or container are excluded. Recommended action: Delete old checkpoints. Find large directories with: du -xh --max-depth=2"
          runbook_url: http://ringrift:8790/runbooks/disk_full
      - alert: DiskFilling
        expr: "max without (job, instance) (ringrift_filesystem_full_in_seconds) < 4 * 3600"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Disk filling up: {{ $labels.mount }} on {{ $labels.node }}"
          description: "A file system is projected to fill up within 4 hours, based on its growth over the last hour. Recommended action: Identify the writing process (du, lsof +D) and free up space."
          runbook_url: http://ringrift:8790/runbooks/disk_filling
      - alert: InodesLow
        expr: "max without (job, instance) (ringrift_filesystem_inodes_free) / max without (job, instance) (ringrift_filesystem_inodes) < 0.05"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Inodes low: {{ $labels.mount }} on {{ $labels.node }}"
          description: "A file system has less than 5% of its inodes free, so file creation will soon fail. The severity is critical when no inodes are left. Recommended action: Delete unneeded small files (df -i shows inode usage)."
          runbook_url: http://ringrift:8790/runbooks/inodes_low
      - alert: NetworkMountDown
        expr: "max without (job, instance) (ringrift_filesystem_error) == 1"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Network file system unavailable: {{ $labels.mount }} on {{ $labels.node }}"
          description: "A network file system has been unresponsive for 45 s or is denying access to this node. Processes that use it hang or fail. For an unresponsive mount, the alert fires after another 10 s. The severity is warning if the only evidence is in the kernel log. Recommended action: Check the file server and the network path to it. If other nodes can reach it, remount it on this node (umount -l MOUNT, mount MOUNT)."
          runbook_url: http://ringrift:8790/runbooks/network_mount_down
      - alert: FilesystemReadOnly
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"read_only"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "File system read-only: {{ $labels.node }}"
          description: "The kernel remounted a file system read-only or shut it down after an error. The severity is warning if only pods use the drive. Recommended action: Drain the node and check dmesg for I/O errors, then run fsck on the file system."
          runbook_url: http://ringrift:8790/runbooks/filesystem_read_only
      - alert: FilesystemDamaged
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"filesystem_error"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "File system corrupted: {{ $labels.node }}"
          description: "The kernel detected file system corruption. The severity is warning if only pods use the drive, and for Btrfs checksum errors. Recommended action: Unmount the file system and run fsck. Check the drive (smartctl -a, nvme smart-log)."
          runbook_url: http://ringrift:8790/runbooks/filesystem_damaged
      - alert: DiskSlow
        expr: "max without (job, instance) (ringrift_disk_request_mean_seconds) > 0.5"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "High disk latency: {{ $labels.disk }} on {{ $labels.node }}"
          description: "Average disk latency exceeds 0.5 s, measured over at least 20 requests. Recommended action: Check the drive (smartctl -a, nvme smart-log) and look for heavy writers (iotop)."
          runbook_url: http://ringrift:8790/runbooks/disk_slow
      - alert: DiskErrors
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"io_error"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Disk I/O errors: {{ $labels.node }}"
          description: "A disk is returning read or write errors. Recommended action: Check the drive (smartctl -a, nvme smart-log), its cable and its controller. Move the data to another drive."
          runbook_url: http://ringrift:8790/runbooks/disk_errors
      - alert: ArrayDegraded
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"array_.*"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "RAID array degraded: {{ $labels.node }}"
          description: "A RAID array or ZFS pool has lost a drive and is running degraded or on a spare. The severity is critical if the data is unreadable. Recommended action: Replace the drive soon: another failure could cause data loss."
          runbook_url: http://ringrift:8790/runbooks/array_degraded
      - alert: DiskPressure
        expr: 'max without (job, instance, resource, kind) (ringrift_pressure_stalled_ratio{resource="io", kind="full"}) > 0.8'
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "I/O pressure: {{ $labels.node }}"
          description: "All non-idle tasks were stalled on I/O for more than 80% of the last minute. Recommended action: Find the heaviest I/O workload (pidstat -d 5) and move it."
          runbook_url: http://ringrift:8790/runbooks/disk_pressure
      - alert: PortErrors
        expr: "max without (job, instance) (increase(ringrift_network_errors_total[5m])) >= 10 and max without (job, instance) (rate(ringrift_network_errors_total[5m]) / rate(ringrift_network_packets_total[5m])) > 0.001"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Network port errors: {{ $labels.interface }} on {{ $labels.node }}"
          description: "Since the previous check, more than 0.1% of a port's packets (at least 10) had errors, or more than 5% (at least 100) were dropped. Receive drops are evaluated from 10,000 packets. For InfiniBand, the threshold is 1 link-down, link recovery or link integrity event, or 100 other errors. Errors that recur 3 times within 6 hours keep the fault open until there are none for 3 hours. Sustained growth in mlx5 or EFA RDMA transport error counters also raises this fault; in that case the cause may be a peer or a switch. Recommended action: Check the cable, transceiver and switch port (ethtool -S, mlxlink)."
          runbook_url: http://ringrift:8790/runbooks/port_errors
      - alert: PortHung
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"port_hung"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Network transmit timeout: {{ $labels.node }}"
          description: "A network port hit a transmit timeout and was reset by its driver. Jobs that use it may hang or fail. Recommended action: Check for pause frames from the switch (ethtool -S PORT | grep pause). If the fault recurs, update the NIC driver and firmware."
          runbook_url: http://ringrift:8790/runbooks/port_hung
      - alert: PortFlapping
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"link_down"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Network link flapping: {{ $labels.node }}"
          description: "A network link went down 3 times, within 1 hour for InfiniBand or at most 10 minutes apart for other links, or on separate occasions within 6 hours. The severity is critical while a flapping InfiniBand port is down. Recommended action: Check the cable, transceiver and switch port (ethtool, mlxlink)."
          runbook_url: http://ringrift:8790/runbooks/port_flapping
      - alert: ConnectionsLow
        expr: "max without (job, instance) (ringrift_conntrack_entries) / max without (job, instance) (ringrift_conntrack_entries_limit) > 0.8"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Conntrack table near limit: {{ $labels.node }}"
          description: "The connection tracking (conntrack) table is more than 80% full. The severity is critical above 95%, because new connections will soon fail. Recommended action: Find the source of the connections (ss -s), or increase net.netfilter.nf_conntrack_max."
          runbook_url: http://ringrift:8790/runbooks/connections_low
      - alert: Overloaded
        expr: 'max without (job, instance, minutes) (ringrift_load_average{minutes="15"}) / max without (job, instance) (ringrift_cpu_cores) > 10'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "High load average: {{ $labels.node }}"
          description: "The 15-minute load average exceeds 10 per CPU core. Recommended action: Find the runnable and blocked processes (ps -eo state,pid,cmd | grep '^[RD]') and move jobs to other nodes."
          runbook_url: http://ringrift:8790/runbooks/overloaded
      - alert: OpenFilesLow
        expr: "max without (job, instance) (ringrift_open_files) / max without (job, instance) (ringrift_open_files_limit) > 0.8"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Open files near limit: {{ $labels.node }}"
          description: "Open file handles exceed 80% of the system-wide limit. The severity is critical above 95%. Recommended action: Use lsof to find the processes with the most open files, or increase fs.file-max."
          runbook_url: http://ringrift:8790/runbooks/open_files_low
      - alert: ProcessMissing
        expr: "max without (job, instance) (ringrift_processes_matching) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Process missing: {{ $labels.pattern }} on {{ $labels.node }}"
          description: "A pattern in RINGRIFT_PROCESS_PATTERNS matches no running process. Recommended action: Start the process, or correct the pattern."
          runbook_url: http://ringrift:8790/runbooks/process_missing
      - alert: ProcessStuck
        expr: "max without (job, instance) (ringrift_processes_stuck) > 0"
        for: 180s
        labels: { severity: warning }
        annotations:
          summary: "Processes in uninterruptible sleep: {{ $labels.node }}"
          description: "Processes are stuck in uninterruptible sleep (D state) and cannot be killed. Recommended action: Check where the processes are blocked (cat /proc/PID/stack): usually a disk, a network mount or the GPU driver."
          runbook_url: http://ringrift:8790/runbooks/process_stuck
      - alert: ManyZombies
        expr: "max without (job, instance) (ringrift_processes_zombie) >= 50"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Zombie processes: {{ $labels.node }}"
          description: "50 or more zombie processes have not been reaped by their parent. Recommended action: Notify the owner of the parent process, which is not reaping its children."
          runbook_url: http://ringrift:8790/runbooks/many_zombies
      - alert: ServiceDown
        expr: "max without (job, instance) (ringrift_systemd_unit_running) == 0"
        for: 120s
        labels: { severity: warning }
        annotations:
          summary: "Service down: {{ $labels.unit }} on {{ $labels.node }}"
          description: "A required service is not running: an enabled unit monitored by the `services` check, a previously running slurmd, the Talos kubelet, or Fabric Manager on a node with NVSwitches. Recommended action: Run: systemctl status UNIT"
          runbook_url: http://ringrift:8790/runbooks/service_down
      - alert: ContainerRuntimeDown
        expr: "max without (job, instance) (ringrift_container_runtime_up) == 0"
        for: 60s
        labels: { severity: critical }
        annotations:
          summary: "Container runtime down: {{ $labels.runtime }} on {{ $labels.node }}"
          description: "The container runtime did not respond within 2 s or its service has failed, so containers cannot start. The severity is warning if the socket may be stale. A stopped, socket-activated service is not a fault. Recommended action: Run: systemctl status docker containerd crio. A hung runtime is often blocked on a disk or the GPU driver."
          runbook_url: http://ringrift:8790/runbooks/container_runtime_down
      - alert: ClockWrong
        expr: "abs(max without (job, instance) (ringrift_clock_offset_seconds)) > 0.5"
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Clock skew: {{ $labels.node }}"
          description: "The node's clock differs from most servers or from its time source by more than 0.5 s (RINGRIFT_CLOCK_OFFSET). A single clock step of that size is informational. Recommended action: Check time synchronization (chronyc tracking, timedatectl)."
          runbook_url: http://ringrift:8790/runbooks/clock_wrong
      - alert: ClockNotSynchronized
        expr: "max without (job, instance) (ringrift_clock_synchronized) == 0"
        for: 600s
        labels: { severity: warning }
        annotations:
          summary: "Clock not synchronized: {{ $labels.node }}"
          description: "The node's clock is not synchronized to a time source. With systemd-timesyncd, the fault is raised after 9 hours without synchronization. Recommended action: Install chrony, or check its NTP servers and UDP port 123."
          runbook_url: http://ringrift:8790/runbooks/clock_not_synchronized
      - alert: KernelFault
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"kernel_bug|cpu_stall"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Kernel error: {{ $labels.node }}"
          description: "The kernel reported an internal error or a CPU lockup. The severity is warning if the only evidence is the kernel taint mask (bit 4, 5, 7 or 14). Recommended action: Save the output of dmesg. Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/kernel_fault
      - alert: HardwareError
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"machine_check|pcie_uncorrected|card_failed"}[15m]))) > 0'
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "Hardware error: {{ $labels.node }}"
          description: "Memory, a CPU or a PCIe device reported hardware errors. The severity is warning if all errors were corrected, or if the failed device is a controller, a drive or a non-RDMA adapter. The threshold for correctable errors is 100 for PCIe and 20 for memory; the count resets after 1 hour without errors. Recommended action: Drain the node and have the hardware inspected (rasdaemon, ipmitool sel list)."
          runbook_url: http://ringrift:8790/runbooks/hardware_error
      - alert: CpuOverheating
        expr: 'sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"overheating"}[15m]))) > 0'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "CPU overheating: {{ $labels.node }}"
          description: "The CPU is thermally throttled. Recommended action: Check fans, airflow and inlet temperature."
          runbook_url: http://ringrift:8790/runbooks/cpu_overheating
      - alert: MetricFileStale
        expr: "max without (job, instance) (ringrift_textfile_age_seconds) > 3600"
        for: 300s
        labels: { severity: warning }
        annotations:
          summary: "Stale metric file: {{ $labels.file }} on {{ $labels.node }}"
          description: "A metric file is stale, malformed or too large, so its metrics are not exported. Recommended action: Check the process that writes the file. It should write a temporary file and rename it into place."
          runbook_url: http://ringrift:8790/runbooks/metric_file_stale
      - alert: NodeDown
        expr: 'max without (job, instance, role) (ringrift_node_up{job="ringrift-servers", role="agent"}) == 0'
        for: 120s
        labels: { severity: critical }
        annotations:
          summary: "Node down: {{ $labels.node }}"
          description: "The node is unreachable, as confirmed by a majority of servers. Recommended action: Check the node's power and network, then its agent. If it was permanently removed: ringrift forget NODE"
          runbook_url: http://ringrift:8790/runbooks/node_down
      - alert: NodeSendsNoReports
        expr: 'min without (job, instance) (ringrift_node_report_age_seconds{job="ringrift-servers"}) > 60 and on (node) max without (job, instance) (ringrift_node_up{job="ringrift-servers", role="agent"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Node not reporting: {{ $labels.node }}"
          description: "The agent is connected but is not sending health reports. Recommended action: Check the agent log on the node, then restart the agent."
          runbook_url: http://ringrift:8790/runbooks/node_sends_no_reports
      - alert: JobSlow
        expr: "max without (job, instance) (ringrift_job_slow) == 1"
        for: 2s
        labels: { severity: warning }
        annotations:
          summary: "Job slow: {{ $labels.id }}"
          description: "A job's steps have taken at least 20% longer than usual for 3 minutes and 60 steps, and a cause was found: the data loader, CPU contention, a CPU quota, a throttled GPU, or a node fault that began with the slowdown. The job is never stopped, and no node is drained for it. Recommended action: Inspect the job's ranks: `ringrift job ID`"
          runbook_url: http://ringrift:8790/runbooks/job_slow
      - alert: JobStuck
        expr: "max without (job, instance) (ringrift_job_stuck) == 1 unless max without (job, instance) (ringrift_job_unallocated)"
        for: 2s
        labels: { severity: critical }
        annotations:
          summary: "Job stuck: {{ $labels.id }}"
          description: "A job has completed no steps and shown no GPU, CPU or file activity for 1 minute inside its training loop, or for 3.5 minutes outside it. The timeout is extended for jobs with slow steps or earlier pauses. A run without a scheduler job or a GPU raises only a warning. The job resumes if the cause clears. It is restarted only if the operator and its owner have opted in; see `ringrift manual requeue`. Recommended action: Inspect the job's ranks: `ringrift job ID`"
          runbook_url: http://ringrift:8790/runbooks/job_stuck
      - alert: LossInvalid
        expr: "max without (job, instance) (ringrift_job_loss) != max without (job, instance) (ringrift_job_loss) or abs(max without (job, instance) (ringrift_job_loss)) == Inf"
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Invalid loss: {{ $labels.id }}"
          description: "The training loss is NaN or infinite. Further steps will not improve the model. Recommended action: Resume from a checkpoint saved before the loss became invalid, and verify that its weights are finite. Lower the learning rate, or skip the bad data."
          runbook_url: http://ringrift:8790/runbooks/loss_invalid
      - alert: DaemonCrashLoop
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="degraded"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon crash loop: {{ $labels.daemon }} on {{ $labels.node }}"
          description: "A daemon is crashing repeatedly, and the agent has backed off to several minutes between restarts. The severity is critical if the daemon is marked critical. Recommended action: Check the daemon's logs: ringrift logs DAEMON"
          runbook_url: http://ringrift:8790/runbooks/daemon_crash_loop
      - alert: DaemonNotStarted
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="start_refused"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon failed to start: {{ $labels.daemon }} on {{ $labels.node }}"
          description: "A daemon failed to start because its executable or working directory is missing, or its definition is invalid. The severity is critical if the daemon is marked critical. Recommended action: Restore the executable or directory; the agent retries within about 1 minute. Otherwise, fix the definition in the daemons file."
          runbook_url: http://ringrift:8790/runbooks/daemon_not_started
      - alert: DaemonFailed
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="failed"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon failed: {{ $labels.daemon }} on {{ $labels.node }}"
          description: "A daemon exited with an error and its restart policy does not restart it, or the last run of a scheduled job failed. The severity is critical if the daemon is marked critical. Recommended action: Check the daemon's logs: ringrift logs DAEMON"
          runbook_url: http://ringrift:8790/runbooks/daemon_failed
      - alert: DaemonStuck
        expr: 'max without (job, instance, state) (ringrift_daemon_state{state="stuck"}) == 1'
        for: 60s
        labels: { severity: warning }
        annotations:
          summary: "Daemon cannot be killed: {{ $labels.daemon }} on {{ $labels.node }}"
          description: "A daemon process cannot be killed, typically because of a hung driver. The severity is critical if the daemon is marked critical. Recommended action: Drain the node, then reboot it."
          runbook_url: http://ringrift:8790/runbooks/daemon_stuck
