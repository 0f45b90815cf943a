#!/bin/sh
# data-folder.sh: prints the default data folder of `make cluster` in a folder with
# several labs.
#
#     sh data-folder.sh LAB PROGRAM 'DECLARED_PROGRAM:ITS_LAB ...'
#
# Each lab has its own folder. If build/cluster has data from a single-lab package or an
# earlier release, the lab that can open that data keeps using it.
set -u
lab=$1 program=$2
[ "$program" != ping ] || lab=warmup
stored=$(sed -n 's/.*"program": *"\([a-z0-9_]*\)".*/\1/p' build/cluster/cluster.json 2>/dev/null)
case " ${3-} " in *" $stored:$lab "*) program=$stored ;; esac
case $lab:$stored in
lab1:ring | lab2:register | lab2:masking | lab3:dvv | lab[35]:vclock | lab[45]:dynamo | lab[45]:failure | *:"${program:--}")
    echo build/cluster
    ;;
*) echo "build/cluster-$lab" ;;
esac
