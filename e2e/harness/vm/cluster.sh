#!/usr/bin/env bash
# A Slurm cluster of two Debian hosts that are made from the same files:
#   gpu-1  a virtual machine under QEMU's software emulation, with its own kernel, systemd and two NVMe drives
#   head   a container at native speed, with the Slurm controller, a time server and the RingRift server
# Their processes, network and disks exist only in private namespaces, which end with the caller of `run`.
#
#   cluster.sh DIRECTORY run DEBIAN_TREE PACKAGE   runs the cluster, and writes its logs to DIRECTORY
#   cluster.sh DIRECTORY head COMMAND...           runs a command on the head, such as `ssh gpu-1` or `ringrift status`
set -euo pipefail
here=$(dirname "$(realpath "$0")")
directory=$(realpath "$1")
memory=$directory/memory
root=$memory/root
environment=(env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8)

in_root() { chroot "$root" "${environment[@]}" "$@"; }

install_files() {
  local tree=$1 package=$2
  mkdir -p "$memory"
  mount -t tmpfs none "$memory"
  mkdir "$memory"/{root,upper,work}
  mount -t overlay none -o "lowerdir=$tree,upperdir=$memory/upper,workdir=$memory/work" "$root"
  tar -C "$here/files" -c --mode=a+rX . | tar -C "$root" -x --no-same-owner --no-same-permissions --no-overwrite-dir
  NVIDIA_SMI_REPLAY_GPUS=2 node "$here/../../../packages/probes/fixtures/nvidia-smi-replayer.mjs" -q -x |
    sed '/<process_info>/,/<\/process_info>/d; /<supported_clocks>/,/<\/supported_clocks>/d' >"$root/usr/share/gpus.xml"
  cp "$package" "$root/ringrift.deb"
  # All of this is much faster here than in the guest.
  in_root sh -e <<'END'
    dpkg --install /ringrift.deb
    rm /ringrift.deb /etc/resolv.conf
    apt-get clean
    useradd --create-home ada
    systemctl enable systemd-networkd
    systemctl disable slurmctld smartmontools e2scrub_reap getty@ apt-daily.timer apt-daily-upgrade.timer
    systemctl mask serial-getty@ttyS0 getty-static modprobe@drm systemd-binfmt
    printf 'MODULES=list\nCOMPRESSLEVEL=1\nFSTYPE=ext4\nRESUME=none\n' >/etc/initramfs-tools/conf.d/guest
    printf '%s\n' virtio_pci virtio_blk ext4 crc32c >/etc/initramfs-tools/modules
    update-initramfs -u
END
}

create_disks() {
  mke2fs -q -t ext4 -d "$root" "$memory/root.img" 20G
  for drive in data scratch; do mke2fs -q -t ext4 -L $drive "$memory/$drive.img" 20G; done
}

start_head() {
  mount -t proc none "$root/proc"
  mount -t sysfs -o ro none "$root/sys"
  hostname head
  ip link set lo up
  ip tuntap add guest mode tap
  ip address add 10.0.2.1/24 dev guest
  ip link set guest up
  rm "$root/usr/bin/nvidia-smi"
  in_root install -d -o munge /run/munge
  in_root runuser -u munge -- munged --force
  # -x leaves this machine's clock alone.
  in_root chronyd -x 'local stratum 8' allow
  in_root slurmctld -D &>"$directory/slurmctld.log" &
  in_root ringrift up --foreground --address head --set rulesFile=/etc/ringrift/rules.yaml --set logLevel=info \
    &>"$directory/server.log" &
}

run_guest() {
  local drive slot=0 drives=()
  local kernel=(root=/dev/vda rw console=ttyS0 quiet fsck.mode=skip systemd.default_timeout_start_sec=600)
  # These only save emulation time.
  kernel+=(mitigations=off nokaslr norandmaps nowatchdog init_on_alloc=0 tsc=reliable no_timer_check cryptomgr.notests
    audit=0 lsm=yama rootflags=noinit_itable systemd.condition_needs_update=0 systemd.ssh_auto=no
    "initcall_blacklist=tracer_init_tracefs,trace_eval_init,ftrace_check_for_weak_functions")
  for drive in data scratch; do
    drives+=(-device "pcie-root-port,id=$drive-port,slot=$((++slot))"
      -drive "file=$memory/$drive.img,if=none,id=$drive-disk,format=raw"
      -device "nvme,id=$drive,drive=$drive-disk,serial=$drive,bus=$drive-port")
  done
  qemu-system-x86_64 -machine q35 -accel tcg -cpu Westmere -m 1536 -nodefaults -display none \
    -monitor "tcp:127.0.0.1:4444,server,nowait" -serial "file:$directory/console.log" \
    -kernel "$root/vmlinuz" -initrd "$root/initrd.img" -append "${kernel[*]}" \
    -global ICH9-LPC.acpi-pci-hotplug-with-bridge-support=off -device virtio-rng-pci \
    -netdev tap,id=net,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=net,romfile= \
    -drive "file=$memory/root.img,if=virtio,format=raw" "${drives[@]}"
}

case $2 in
  run)
    echo $$ >"$directory/pid"
    exec setpriv --pdeathsig KILL unshare --net --mount --uts --ipc --pid --kill-child "$0" "$1" init "${@:3}" ;;
  init)
    [ $$ = 1 ] || { echo "Use the run command, which creates the namespaces." >&2; exit 2; }
    umask 022
    install_files "$3" "$4"
    create_disks
    start_head
    run_guest ;;
  head)
    init=$(pgrep --parent "$(<"$directory/pid")")
    exec nsenter --target "$init" --net --mount --uts --ipc --pid chroot "$root" "${environment[@]}" "${@:3}" ;;
esac
