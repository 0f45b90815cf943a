#!/bin/sh
#SBATCH --job-name=grade
#SBATCH --cpus-per-task=2
#SBATCH --mem=4G
#SBATCH --requeue
# slurm.sh: grades a class as an array job of Slurm. Each task grades its share.
#
#     sbatch --array=1-40 grader/slurm.sh --lab lab3 /shared/submissions
#
# Run it in the project's folder, which all machines must share, after 'make grading'.
# What follows the script's name goes to 'grader grade'. Submit the same line again after
# an interruption: graded submissions are found and skipped.
set -eu
cd "$SLURM_SUBMIT_DIR"
exec /usr/bin/python3 -m grader grade \
    --share "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_MAX" \
    --jobs "${SLURM_CPUS_PER_TASK:-1}" "$@"
