#!/bin/sh
# Downloads what the tests need, so that they run without a network. Usage: setup.sh FOLDER
set -eu
tools=${1:?usage: setup.sh FOLDER}
root=$(cd "$(dirname "$0")/../../.." && pwd)

"$root/deploy/install-packages" jq git

# The client is tested with the oldest grpcio and protobuf that it allows. The quick start installs the newest.
"$root/deploy/python-env" "$tools/venv" grpcio==1.75.1 grpcio-reflection==1.75.1 protobuf==6.31.1 googleapis-common-protos==1.70.0

# Inside the environment, so that it is replaced with it.
wheels=$tools/venv/wheels
project=$root/clients/python/pyproject.toml
if ! cmp -s "$project" "$wheels/pyproject.toml"; then
    for list in dependencies requires; do
        sed -n "s/^$list = //p" "$project" | jq -r '.[]' |
            xargs "$tools/venv/bin/pip" download --quiet --disable-pip-version-check --dest "$wheels"
    done
    cp "$project" "$wheels"
fi

# Debian 12 has no package of grpcurl.
PATH=$PATH:$tools/grpcurl/bin
if ! command -v grpcurl >/dev/null; then
    if command -v micromamba >/dev/null; then
        rm -rf "$tools/grpcurl"
        micromamba create --quiet --yes --prefix "$tools/grpcurl" --channel conda-forge grpcurl
    else
        echo "The quick start's grpcurl section will be skipped. Install grpcurl or micromamba to test it." >&2
    fi
fi
