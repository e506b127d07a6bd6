#!/bin/sh
# Runs as root on a node's host, for `millpool-scheduler deploy`. Its input is a tar of the node's folder and an optional package.
set -eu
PATH=$PATH:/usr/sbin:/sbin
fail() {
    echo "$1" >&2
    exit 1
}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
tar -x --no-same-owner

if ! cmp -s node-*/node.key /etc/millpool/node.key; then
    for file in /etc/millpool/node.key /etc/millpool/scheduler.toml /var/lib/millpool/snapshots; do
        [ ! -e $file ] || fail "$file belongs to another node and is never overwritten; stop that node, and move its settings and data aside"
    done
fi
for package in ./*.deb; do
    [ ! -e "$package" ] || DEBIAN_FRONTEND=noninteractive apt-get install -y "$package" >apt.log 2>&1 || fail "$(cat apt.log)"
done
id millpool >/dev/null 2>&1 || fail "millpool-scheduler is not installed; give its .deb file with --package"

mkdir -p /etc/millpool
# The key goes first, so that an interrupted run is recognised.
for file in node-*/node.key node-*/*; do
    installed=/etc/millpool/${file##*/}
    [ -e "$installed" ] || install -o millpool -g millpool -m 600 "$file" "$installed"
    cmp -s "$file" "$installed" || echo "$installed differs from $file, and is kept" >&2
done
cd /
runuser -u millpool -- millpool-scheduler --config /etc/millpool/scheduler.toml --check-config >/dev/null
systemctl enable --now millpool-scheduler
# systemctl returns before the node has opened its ports.
sleep 2
systemctl is-active --quiet millpool-scheduler || fail "$(journalctl --unit millpool-scheduler --lines 5 --output cat)"
