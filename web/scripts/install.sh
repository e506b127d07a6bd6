# Sourced in web/: makes sure of a recent Node.js and of the locked npm packages.
if ! node -e 'const [a, b] = process.versions.node.split(".").map(Number); process.exit(a > 22 || a * 100 + b >= 2212 || (a === 20 && b >= 19) ? 0 : 1)'; then
    # Debian 12 has Node.js 18, which the build tools no longer support.
    [ -x .node/node_modules/.bin/node ] || npm install --loglevel=error --no-audit --no-fund --prefix .node node@22
    PATH="$PWD/.node/node_modules/.bin:$PATH"
fi
if ! cmp -s package-lock.json node_modules/.installed; then
    # The build tools are development dependencies, which NODE_ENV=production would leave out.
    npm ci --include=dev --loglevel=error --no-audit --no-fund --ignore-scripts
    cp package-lock.json node_modules/.installed
fi
