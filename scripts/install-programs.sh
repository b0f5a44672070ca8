#!/usr/bin/env bash
# Installs, as root on Debian, the real programs that system tests run against.
# With names of packages it installs only those, and disables their services: `pnpm bench --install-peers` calls it so.
set -euo pipefail

# program:package
needed=(chromium:chromium promtool:prometheus prometheus:prometheus prometheus-alertmanager:prometheus-alertmanager amtool:prometheus-alertmanager etcd:etcd-server etcdctl:etcd-client openssl:openssl ip:iproute2 journalctl:systemd unshare:util-linux systemd-nspawn:systemd-container debootstrap:debootstrap chronyd:chrony containerd:containerd runc:runc munged:munge slurmctld:slurmctld slurmd:slurmd slurmdbd:slurmdbd mariadbd:mariadb-server srun:slurm-client python3:python3-minimal lintian:lintian ansible-playbook:ansible-core ssh:openssh-client qemu-aarch64-static:qemu-user-static shellcheck:shellcheck buildah:buildah podman:podman iptables:iptables busybox:busybox-static zsh:zsh fish:fish)

install_packages() {
  # Debian's packages start services after their installation; the policy file forbids that while we install.
  policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  log=$(mktemp)
  if ! { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"; } >"$log" 2>&1; then
    tail -n 40 "$log" >&2
    echo "install-programs: could not install $*" >&2
    exit 1
  fi
  rm -f "$log"
}

if [ "$#" -gt 0 ]; then
  new=()
  for package in "$@"; do
    [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || new+=("$package")
  done
  if [ "${#new[@]}" -eq 0 ]; then exit 0; fi
  install_packages "${new[@]}"
  # They would start with the next boot.
  for package in "${new[@]}"; do
    if [ -e "/etc/init.d/$package" ]; then update-rc.d "$package" disable; fi
    rm -f /etc/systemd/system/*.wants/"$package.service"
  done
  exit 0
fi

# Not packaged by Debian. System tests look for them in that folder. They need nothing else of their packages, 160 MB to download.
kubernetes=${XDG_CACHE_HOME:-$HOME/.cache}/ringrift-programs
if [ ! -x "$kubernetes/helm" ]; then
  command -v micromamba >/dev/null || { echo "install-programs: micromamba is missing, which installs Kubernetes from conda-forge" >&2; exit 1; }
  mkdir -p "$kubernetes"
  unpacked=$(mktemp -d -p "$kubernetes")
  micromamba create --yes --quiet --root-prefix "$unpacked/root" --prefix "$unpacked/kubernetes" --override-channels --channel conda-forge --no-deps \
    kubernetes-{server,node,client}=1.34 coredns kubernetes-helm=4
  mv "$unpacked"/kubernetes/bin/{kube-{apiserver,controller-manager,scheduler,proxy},kubelet,kubectl,coredns,helm} "$kubernetes/"
  rm -rf "$unpacked"
fi

missing=()
for entry in "${needed[@]}"; do
  command -v "${entry%%:*}" >/dev/null || missing+=("${entry#*:}")
done
# Libraries, and no programs.
ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null 2>&1 || missing+=(libfaketime)
[ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ] || missing+=(libstdc++6-arm64-cross)
[ -x /usr/lib/cni/bridge ] || missing+=(containernetworking-plugins)
[ -d /usr/lib/python3/dist-packages/torch ] || missing+=(python3-torch)
if [ "${#missing[@]}" -eq 0 ]; then exit 0; fi

install_packages "${missing[@]}"
for entry in "${needed[@]}"; do
  command -v "${entry%%:*}" >/dev/null || { echo "install-programs: ${entry%%:*} is missing after the installation of ${entry#*:}" >&2; exit 1; }
done
