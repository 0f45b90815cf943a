#!/bin/sh
#SBATCH --job-name=grade
#SBATCH --cpus-per-task=2
#SBATCH --mem=12G
#SBATCH --requeue
# slurm.sh: grades a class as a Slurm array job, with one shard per task.
#
#     sbatch --array=1-40 grader/slurm.sh --lab lab3 /shared/submissions
#
# Run 'make grading' first, then submit the job from the project's folder, which all machines must
# share. The script's arguments are passed to 'grader grade'. After an interruption, submit the
# same command again, or resubmit only the failed tasks with an option such as --array=3,17.
# Submissions that already have a grade are skipped.
set -eu
cd "$SLURM_SUBMIT_DIR"
# Slurm creates the job's log with the user's umask, and the log lists names and scores.
[ ! -f /dev/stdout ] || chmod go= /dev/stdout || true
# If only some tasks were submitted, the highest task ID is not the number of shards.
if [ "${SLURM_ARRAY_TASK_COUNT:-}" != "$SLURM_ARRAY_TASK_MAX" ]; then
    set -- --resume-shards "$@"
fi
export DYNAMO_LABS_ARRAY="1-$SLURM_ARRAY_TASK_MAX" # for commands that the grader suggests
exec "$(sh labs/framework/scripts/find-python.sh)" -m grader grade \
    --share "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_MAX" \
    --jobs "${SLURM_CPUS_PER_TASK:-1}" "$@"
