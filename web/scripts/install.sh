# shellcheck shell=sh
# Sourced in web/: makes sure of a recent Node.js and of the locked npm packages.
# Callers may not have `set -e`, so every step passes its failure on. A folder is marked as
# complete last, so the next run repeats an installation that failed or was interrupted.

has_recent_node() {
    node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null
}

# Debian's Node.js is older than the build needs.
provide_node() {
    has_recent_node && return

    PATH="$PWD/.node/node_modules/.bin:$PATH"
    [ -f .node/.complete ] && has_recent_node && return

    # The package's install script downloads the program. npm 12 skips that script unless the manifest allows it.
    rm -rf .node &&
        mkdir .node &&
        echo '{ "allowScripts": { "node": true } }' >.node/package.json &&
        npm install --loglevel=error --no-audit --no-fund --ignore-scripts=false --prefix .node node@26 &&
        hash -r &&
        has_recent_node &&
        touch .node/.complete
}

# Native programs are optional dependencies, and npm succeeds even if their download fails.
has_working_build_tools() {
    node_modules/.bin/buf --version >/dev/null && node --input-type=module -e 'import "vite"'
}

provide_packages() {
    cmp -s package-lock.json node_modules/.complete && [ -x node_modules/.bin/buf ] && return

    # The build tools are development dependencies, which NODE_ENV=production would leave out.
    rm -f node_modules/.complete &&
        npm ci --include=dev --include=optional --loglevel=error --no-audit --no-fund --ignore-scripts &&
        has_working_build_tools &&
        cp package-lock.json node_modules/.complete
}

if ! provide_node; then
    echo "The web app's build needs Node.js 26, which could not be downloaded. Run this again, or install it from https://nodejs.org" >&2
    return 1
fi

if ! provide_packages; then
    echo "The web app's build tools could not be installed. The next run tries again." >&2
    return 1
fi
