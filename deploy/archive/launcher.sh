#!/bin/sh
# Starts the program of this name with the Node that lies beside it.
file=$(readlink -f "$0")
exec "${file%/*}/node" "${file%/bin/*}/dist/${file##*/}.js" "$@"
