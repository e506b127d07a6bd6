#!/bin/sh
# Fills the empty trial cluster in ./pool: one plant with a mill, and one buyer.
# Writes their ERPs' tokens to plant.token and buyer.token.
set -eu
umask 077

# These could point to a real alliance.
unset MILLPOOL_ENDPOINTS MILLPOOL_CA MILLPOOL_TLS_SERVER_NAME MILLPOOL_TOKEN MILLPOOL_TOKEN_FILE
export MILLPOOL_CLI_CONFIG=pool/cli.toml

# Shows a command's tables and advice only if it fails.
quietly() {
    output=$("$@" 2>&1) || { echo "$output" >&2; exit 1; }
}

quietly millpool members put acme --name "Acme Precision"
quietly millpool plants put hall --member acme --name "Hall 1" --time-zone Asia/Shanghai --east 0 --north 0 --grid-region CN-CQ
quietly millpool company site hall --member acme --address "1 Factory Road" --contact Planning --phone 023-5550100 --review all
quietly millpool machines put mill-1 --plant hall --name "Mill 1" --class mill --axes 3 --envelope 800x500x500 \
    --mass-max 300kg --tolerance 10 --materials aluminium --rate 120 --setup-rate 90 --changeover-default 0s --power 900/1500/9000
quietly millpool offers create always --machine mill-1 --shift 'mon-sun 00:00-24:00' --standing --notice 0s
quietly millpool principals put bolt --role buyer

millpool tokens create erp --member acme --duties planner --json | jq -er .token >plant.token
millpool tokens create erp --buyer bolt --duties purchaser,finance --json | jq -er .token >buyer.token
echo "The trial alliance is ready. The tokens are saved in plant.token and buyer.token."
