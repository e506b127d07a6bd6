#!/bin/sh
# Installs the test servers' Python environment and OPC UA nodesets, once: sh setup.sh FOLDER
set -eu
venv=$1
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$venv"
# Tests run beside each other, and the first makes it for all.
exec 9> "$venv.lock"
flock 9

# shellcheck disable=SC2046 # One requirement on each line.
"$here/../../../deploy/python-env" "$venv" $(grep -v '^#' "$here/requirements.txt")

if ! cmp -s "$here/package.json" "$venv/nodesets/installed.json"; then
    command -v npm >/dev/null || { echo "npm is missing: 'deploy/setup test' installs it"; exit 1; }
    rm -rf "$venv/nodesets"
    mkdir "$venv/nodesets"
    cp "$here/package.json" "$venv/nodesets/package.json"
    npm install --loglevel=error --no-audit --no-fund --ignore-scripts --prefix "$venv/nodesets"
    cp "$here/package.json" "$venv/nodesets/installed.json"
fi
