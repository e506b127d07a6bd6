#!/bin/sh
# Builds the web app into the folder $1, with a gzip copy of every file. Installs the npm packages if they are stale.
set -eu
cd "$(dirname "$0")/.."
# shellcheck source=install.sh
. scripts/install.sh
npm run --silent build -- --outDir "$1" --emptyOutDir
find "$1" -type f -exec gzip -9nk {} +
