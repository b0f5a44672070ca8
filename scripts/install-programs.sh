#!/usr/bin/env bash
# Installs, as root on Debian, the real programs that system tests run against; with --peers also those that
# benchmarks stand beside.
set -euo pipefail

# program:package
needed=(chromium:chromium promtool:prometheus prometheus:prometheus prometheus-alertmanager:prometheus-alertmanager amtool:prometheus-alertmanager etcd:etcd-server etcdctl:etcd-client openssl:openssl ip:iproute2 journalctl:systemd unshare:util-linux systemd-nspawn:systemd-container debootstrap:debootstrap chronyd:chrony containerd:containerd runc:runc munged:munge slurmctld:slurmctld slurmd:slurmd slurmdbd:slurmdbd mariadbd:mariadb-server srun:slurm-client python3:python3-minimal lintian:lintian ansible-playbook:ansible-core ssh:openssh-client qemu-aarch64-static:qemu-user-static shellcheck:shellcheck buildah:buildah podman:podman iptables:iptables busybox:busybox-static zsh:zsh fish:fish)
peers=(serf:serf prometheus-node-exporter:prometheus-node-exporter runsvdir:runit s6-svscan:s6 supervisord:supervisor)

wanted=("${needed[@]}")
if [ "${1:-}" = --peers ]; then wanted+=("${peers[@]}"); fi

# Not packaged by Debian, and no dependency of ours: a folder of its own, where `pnpm bench supervisor` looks for it.
if [ "${1:-}" = --peers ]; then
  pm2=${XDG_CACHE_HOME:-$HOME/.cache}/ringrift-peers/pm2
  [ -e "$pm2/node_modules/.bin/pm2" ] || npm install --prefix "$pm2" --no-fund --no-audit --ignore-scripts --loglevel=error pm2@7
fi

# Not packaged by Debian either. System tests look for them in that folder. They need nothing else of their packages, 160 MB to download.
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
for entry in "${wanted[@]}"; do
  command -v "${entry%%:*}" >/dev/null || missing+=("${entry#*:}")
done
# Libraries, and no programs.
ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null 2>&1 || missing+=(libfaketime)
[ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ] || missing+=(libstdc++6-arm64-cross)
[ -x /usr/lib/cni/bridge ] || missing+=(containernetworking-plugins)
[ -d /usr/lib/python3/dist-packages/torch ] || missing+=(python3-torch)
if [ "${#missing[@]}" -eq 0 ]; then exit 0; fi

# Debian's packages start services after their installation; the policy file forbids that while we install.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
fi
log=$(mktemp)
if ! { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"; } >"$log" 2>&1; then
  tail -n 40 "$log" >&2
  echo "install-programs: could not install ${missing[*]}" >&2
  exit 1
fi
rm -f "$log"
for entry in "${wanted[@]}"; do
  command -v "${entry%%:*}" >/dev/null || { echo "install-programs: ${entry%%:*} is missing after the installation of ${entry#*:}" >&2; exit 1; }
done
