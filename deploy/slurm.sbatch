#!/usr/bin/env bash
#SBATCH --job-name=gyre
#SBATCH --array=0-7
#SBATCH --cpus-per-task=2
#SBATCH --mem=2G
#SBATCH --time=04:30:00
#SBATCH --signal=B:TERM@120
#SBATCH --requeue
# A campaign as a Slurm job array. For the model of OpenZiti, start it from the root of Gyre's repository:
#
#   go build -o gyre ./cmd/gyre
#   export GYRE=$PWD/gyre GYRE_SHARDS=8 # as many as --array has, so that the merge notices one that never ran
#   export GYRE_SEED=$(date +%s)000000  # new seeds for each campaign
#   job=$(sbatch --parsable deploy/slurm.sbatch)
#   sbatch --dependency="afterany:$job" --wrap "GYRE_RUN=$job GYRE_OUT=campaign/merged deploy/campaign merge campaign/shard-*"
#
# For your own programs or tests, copy this file and deploy/campaign into your repository, and first also run one of:
#
#   export GYRE_SUBJECT=programs GYRE_TARGET=kv.txt; gyre build -o kv .
#   export GYRE_SUBJECT=tests GYRE_TARGET=./...; go mod download
#
# These need nodes that allow user namespaces, and tests need Go and more memory. deploy/campaign explains the variables.
set -euo pipefail
export GYRE=${GYRE:-$PWD/gyre} GYRE_FOR=${GYRE_FOR:-4h} GYRE_SEED=${GYRE_SEED:-1}
export GYRE_OUT=campaign/shard-$SLURM_ARRAY_TASK_ID
exec deploy/campaign shard
