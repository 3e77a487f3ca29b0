#!/usr/bin/env bash
# Runs a command with the cluster of with-cluster.sh and one node: with-node.sh COMMAND [ARGUMENT…]. It needs root and cgroups v1.
#
# All of it runs in namespaces of its own, which have no route out and end with the command. The command can reach the addresses of pods,
# but there is no kube-proxy and no DNS. The node has the image node.test/busybox:1, whose archive is GITOPSCTR_TEST_NODE_IMAGE, and
# can pull from a registry on loopback.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh
# shellcheck source=hack/lib/servers.sh
. hack/lib/servers.sh

hierarchies=(cpu cpuacct cpuset memory devices freezer blkio pids name=systemd)
address=10.244.0.1
image=node.test/busybox:1

# controllers_with HIERARCHY: prints the controllers that share its mount, such as cpu,cpuacct.
controllers_with() { sed -nE "s/^[0-9]+:(([^:]*,)?$1(,[^:]*)?):.*/\1/p" /proc/self/cgroup; }

# make_cgroups: creates a child of this process's cgroup in each hierarchy, and lists them in cgroups.
make_cgroups() {
    local name parent
    for name in "${hierarchies[@]}"; do
        parent=/sys/fs/cgroup/${name#name=}$(sed -nE "s/^[0-9]+:$(controllers_with "$name")://p" /proc/self/cgroup)
        if [ ! -w "$parent/tasks" ]; then
            echo "the node needs root and cgroups v1, but $parent/tasks is not writable" >&2
            return 1
        fi
        mkdir -p "$parent/gitopsctr-node-$$"
        cgroups+=("$parent/gitopsctr-node-$$")
        [ "$name" != cpuset ] || cp "$parent"/cpuset.{cpus,mems} "$parent/gitopsctr-node-$$"
    done
}

remove_cgroup() { [ ! -d "$1" ] || find "$1" -depth -type d -delete; }

clean_up() {
    local cgroup
    # shellcheck disable=SC2046 # one process a word
    kill -KILL $(jobs -p) 2>/dev/null || true
    for cgroup in "${cgroups[@]}"; do
        await "$cgroup/tasks" remove_cgroup "$cgroup" # its processes may still be exiting
    done
    rm -rf "$scratch"
}

enter_namespaces() {
    tools_for_pods
    cgroups=()
    scratch=$(mktemp -d)
    trap clean_up EXIT
    make_cgroups
    (
        for cgroup in "${cgroups[@]}"; do echo "$BASHPID" >"$cgroup/cgroup.procs"; done
        TMPDIR=$scratch exec unshare --net --mount --pid --ipc --uts --cgroup --fork --kill-child --mount-proc \
            bash hack/with-node.sh --isolated "$@"
    ) &
    wait "$!"
}

# hide_machine: replaces everything of the machine that containerd and the kubelet write to.
hide_machine() {
    local name options
    for name in /run /var/lib /var/log /sys/fs/cgroup; do
        mount -t tmpfs tmpfs "$name"
    done
    # In a cgroup namespace, such a mount shows only the cgroup of make_cgroups.
    for name in "${hierarchies[@]}"; do
        options=$(controllers_with "$name")
        mkdir "/sys/fs/cgroup/${name#name=}"
        mount -t cgroup -o "${options/name=/none,name=}" cgroup "/sys/fs/cgroup/${name#name=}"
    done
    # These settings of the kernel have no namespace. The kubelet insists on writing six of them, and gets copies.
    for name in vm kernel fs; do
        mount --bind -o ro "/proc/sys/$name" "/proc/sys/$name"
    done
    for name in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
        cat "/proc/sys/$name" >"/run/${name##*/}"
        mount --bind "/run/${name##*/}" "/proc/sys/$name"
    done
}

make_network() {
    ip link set lo up
    ip link add cni0 type bridge
    ip address add "$address/22" dev cni0
    ip link set cni0 up
}

# build_image: writes the archive of an image of busybox. Its command only sleeps, so it also serves as the sandbox of each pod.
build_image() {
    mkdir -p "$work"/root/{bin,tmp}
    cp "$(command -v busybox)" "$work/root/bin"
    if ! chroot "$work/root" /bin/busybox --install -s /bin; then
        echo "the node needs a static busybox; install busybox-static" >&2
        return 1
    fi
    tar -cf "$work/layer.tar" -C "$work/root" .
    cat >"$work/config.json" <<EOF
{"os": "linux", "architecture": "$(go env GOHOSTARCH)", "config": {"Cmd": ["/bin/sleep", "999999"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer.tar" | cut -c-64)"]}}
EOF
    printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' "$image" >"$work/manifest.json"
    tar -cf "$work/image.tar" -C "$work" manifest.json config.json layer.tar
}

start_containerd() {
    mkdir "$work/cni"
    cat >"$work/cni/node.conf" <<EOF
{"cniVersion": "0.4.0", "name": "node", "type": "bridge", "bridge": "cni0", "ipam": {"type": "host-local", "subnet": "${address%.1}.0/22"}}
EOF
    cat >"$work/containerd.toml" <<EOF
version = 2
root = "$work/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"] # they write to /opt and load a kernel module
grpc = {address = "/run/node.sock"}
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$image"
restrict_oom_score_adj = true # no pod takes precedence over the machine's processes
disable_apparmor = true # it would load a profile into the kernel
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$work/cni"}
EOF
    containerd --config "$work/containerd.toml" >"$work/containerd.log" 2>&1 &
    await "$work/containerd.log" ctr --address /run/node.sock --namespace k8s.io images import "$work/image.tar"
}

start_kubelet() {
    cat >"$work/kubelet.yaml" <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/node.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
oomScoreAdj: $(cat /proc/self/oom_score_adj)
maxOpenFiles: $(ulimit -Hn)
failSwapOn: false
makeIPTablesUtilChains: false
resolvConf: ""
clusterDNS: [$address]
volumePluginDir: $work/plugins
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
maxPods: 250
EOF
    kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false >"$work/scheduler.log" 2>&1 &
    kubelet --config "$work/kubelet.yaml" --kubeconfig "$KUBECONFIG" --hostname-override "$address" --node-ip "$address" >"$work/kubelet.log" 2>&1 &
    kubectl run first --image "$image" --restart Never -- true >/dev/null
    await "$work/kubelet.log" kubectl wait pod/first --for 'jsonpath={.status.phase}=Succeeded' --timeout 10s
}

# The script runs three times: on the machine, as the first process of the namespaces, and there as the command of with-cluster.sh.
case $$:$1 in
1:--isolated)
    hide_machine
    make_network
    GITOPSCTR_TEST_CONTROLLERS=daemonset,nodelifecycle bash hack/with-cluster.sh bash hack/with-node.sh --with-cluster "${@:2}"
    ;;
*:--with-cluster)
    mountpoint --quiet /proc/sys/kernel/panic # never start a kubelet without hide_machine
    work=$(mktemp -d)
    export KUBECONFIG=$GITOPSCTR_TEST_KUBECONFIG KUBECACHEDIR=$work/cache GITOPSCTR_TEST_NODE_IMAGE=$work/image.tar
    build_image
    start_containerd
    start_kubelet
    "${@:2}"
    ;;
*)
    enter_namespaces "$@"
    ;;
esac
