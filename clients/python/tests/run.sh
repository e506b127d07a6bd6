#!/bin/sh
# Installs the client from a new wheel, and runs the tests. Usage: run.sh FOLDER_OF_SETUP FOLDER_OF_PROGRAMS [TEST...]
set -eu
: "${2:?usage: run.sh FOLDER_OF_SETUP FOLDER_OF_PROGRAMS [TEST...]}"
tools=$(realpath "$1")
MILLPOOL_BIN=$(realpath "$2")
shift 2
cd "$(dirname "$0")"

export MILLPOOL_BIN GRPC_VERBOSITY=ERROR PATH="$tools/venv/bin:$PATH:$tools/grpcurl/bin"
export PIP_NO_INDEX=1 PIP_FIND_LINKS="$tools/venv/wheels" PIP_DISABLE_PIP_VERSION_CHECK=1

rm -rf "$tools/dist"
pip wheel --quiet --no-deps --wheel-dir "$tools/dist" ..
pip install --quiet --no-deps --force-reinstall "$tools"/dist/*.whl

# The longest tests mostly wait, so three files run at once.
[ $# -gt 0 ] || set -- test_*.py
echo "$@" | xargs -n 1 -P 3 python -m unittest --quiet
