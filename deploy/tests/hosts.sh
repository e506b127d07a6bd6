# shellcheck shell=bash
# Debian hosts with a real systemd, in systemd-nspawn, on a network that leads nowhere else. The packages of target/dist are in /pkg.
# shellcheck source=lib.sh
source "$(dirname "$0")/lib.sh"
roots=$target/test-roots
declare -A host_pid=()

# Creates the root of the Debian release $1 with the packages $2, unless it is cached. DEBIAN_MIRROR replaces Debian's server.
cache_root() {
    [ "$(id -u)" = 0 ] || fail "run this test as root"
    "$root/deploy/install-packages" debootstrap systemd-container=systemd-nspawn
    [ "$(cat "$roots/$1.packages" 2>/dev/null)" != "$2" ] || return 0
    echo "Creating a Debian root in $roots/$1; it takes some minutes"
    rm -rf --one-file-system "${roots:?}/$1" "$roots/$1.packages"
    mkdir -p "$roots"
    unshare --mount debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus "$1" "$roots/$1" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} \
        >"$roots/$1.log"
    # shellcheck disable=SC2086 # A list of words.
    DEBIAN_FRONTEND=noninteractive unshare --mount --pid --fork --mount-proc --root "$roots/$1" \
        apt-get install -y --no-install-recommends $2 &>>"$roots/$1.log" || fail "see $roots/$1.log"
    echo "$2" >"$roots/$1.packages"
}

cache_server_root() {
    cache_root bookworm 'ca-certificates curl sudo openssh-server iproute2 libstdc++6'
}

# Enters the test's own namespaces, and creates the network. The arguments are those of `isolate`.
prepare_hosts() {
    isolate "$@"
    # The hosts' disks: too large for /run, and an overlay needs a real file system.
    disks=$(mktemp -d -p "$roots")
    # systemd creates control groups below its own, so each host gets a new one.
    mapfile -t groups < <(awk -F : -v name="millpool-test-${disks##*.}" '$1 == 0 || $2 == "name=systemd" {
        type = $1 == 0 ? "-t cgroup2" : "-t cgroup -O name=systemd"
        if (("findmnt -nfo TARGET " type) | getline tree) print tree $3 "/" name }' /proc/self/cgroup)
    # The trap would inherit the redirections of the command that failed.
    exec 3>&2
    trap '[ $? = 0 ] || show_logs >&3 2>&3; remove_hosts' EXIT
    trap 'exit 1' INT TERM
    ip link add lan type bridge
    ip address add 192.0.2.100/24 dev lan
    ip link set lan up
    echo '127.0.0.1 localhost' >hosts
    chmod 644 hosts
    "$root/deploy/install-packages" openssh-client=ssh-keygen
    ssh-keygen -q -t ed25519 -N '' -f ssh-key
}

# Boots the host $2 from the root of the release $1. Further arguments are for systemd-nspawn.
boot() {
    local host=$2 disk=$disks/$2 group
    mkdir -p "$disk"/{upper,work,root,containers}
    mount -t overlay overlay -o "lowerdir=$roots/$1,upperdir=$disk/upper,workdir=$disk/work" "$disk/root"
    configure "$disk/root"
    (
        for group in "${groups[@]}"; do
            mkdir -p "$group/$host"
            echo 0 >"$group/$host/cgroup.procs"
        done
        exec systemd-nspawn --boot --directory "$disk/root" --machine "$host" --register=no --keep-unit --console=pipe \
            --resolv-conf=off --timezone=off --link-journal=no \
            --bind-ro "$target/dist:/pkg" --bind-ro "$PWD/hosts:/etc/hosts" --bind "$disk/containers:/var/lib/containers" "${@:3}"
    ) </dev/null &>"$host-boot.txt" &
    disown
    eventually pgrep --parent $! --exact systemd
    host_pid[$host]=$(<attempt.log)
    eventually on "$host" 'systemctl is-active multi-user.target'
}

configure() {
    : >"$1/etc/machine-id"
    : >"$1/etc/resolv.conf"
    rm -f "$1/etc/hostname"
    local unit
    for unit in apt-daily.timer apt-daily-upgrade.timer console-getty.service; do ln -sf /dev/null "$1/etc/systemd/system/$unit"; done
    echo 'APT::Get::Assume-Yes true;' >"$1/etc/apt/apt.conf.d/yes"
    install -D -m 600 ssh-key "$1/root/.ssh/id_ed25519"
    install -m 600 ssh-key.pub "$1/root/.ssh/authorized_keys"
    echo 'StrictHostKeyChecking accept-new' >"$1/root/.ssh/config"
}

# Runs the shell command $2 on the host $1, in root's home folder.
on() {
    nsenter --target "${host_pid[$1]}" --all env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin bash -eo pipefail -c "cd; $2"
}

# Boots servers on the network, each with the packages in root's home folder.
boot_servers() {
    local host number
    for host; do
        number=$((${#host_pid[@]} + 1))
        echo "192.0.2.$number $host" >>hosts
        ip netns add "$host"
        ip link add "veth$number" type veth peer name eth0 netns "$host"
        ip link set "veth$number" master lan up
        ip -netns "$host" -batch - <<<"address add 192.0.2.$number/24 dev eth0"$'\nlink set eth0 up\nlink set lo up'
        boot bookworm "$host" --network-namespace-path "/run/netns/$host"
        on "$host" 'ln -s /pkg/*.deb .'
    done
}

# Ends a host as a power failure does.
lose() {
    kill -9 "${host_pid[$1]}"
    eventually test ! -e "/proc/${host_pid[$1]}"
}

show_logs() {
    tail -n 20 ./*.log || true
    local host
    for host in "${!host_pid[@]}"; do
        echo "==> $host <=="
        on "$host" 'journalctl --quiet --no-pager --lines 12 --unit "millpool*"' || true
    done
}

remove_hosts() {
    local group end=$((SECONDS + 60))
    kill -9 "${host_pid[@]}" 2>/dev/null || true
    for group in "${groups[@]}"; do
        until [ ! -d "$group" ] || find "$group" -depth -type d -delete 2>/dev/null; do
            [ $SECONDS -lt $end ] || { echo "cannot remove $group" >&2 && break; }
            sleep 0.5
        done
    done
    findmnt --raw --noheadings --output TARGET | grep "^$disks/" | tac | xargs --no-run-if-empty umount --lazy || true
    rm -rf --one-file-system "$disks"
}

# Prints the commands in the section of docs/operators/install.md whose heading is $1.
commands_of() {
    awk -v heading="$1" '/^\140\140\140/ { code = !code; next } !code && /^#/ { on = substr($0, index($0, " ") + 1) == heading } on && code' \
        "$root/docs/operators/install.md" | grep . || fail "docs/operators/install.md has no commands under '$1'"
}

# The operator's CLI and a buyer's, on the host $office.
millpool() {
    on "${office:?}" "millpool --config pool/cli.toml ${*@Q}"
}

buyer() {
    millpool --token-file buyer.token "$@"
}

# Creates the buyer, and the file `drawing.pdf`.
add_buyer() {
    millpool principals put bolt --role buyer --json | jq -er .token | on "$office" 'cat >buyer.token'
    on "$office" '{ echo %PDF-1.7; head -c 5M /dev/urandom; } >drawing.pdf'
}

# Whether the node $1 serves the drawing of the booking $2.
serves_drawing() {
    on "$office" 'rm -rf downloaded'
    buyer --endpoints "$1:7400" drawings get "$2" --output downloaded >/dev/null && on "$office" 'cmp drawing.pdf downloaded/*'
}

# Prints the hash of each scheduled backup on the host $1.
backups_on() {
    on "$1" 'sha256sum /var/lib/millpool/backups/*/*.backup'
}
