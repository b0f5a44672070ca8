#!/bin/sh
# Runs the command of the same name with the bundled Node.js.
file=$(readlink -f "$0")
exec "${file%/*}/node" "${file%/bin/*}/dist/${file##*/}.js" "$@"
