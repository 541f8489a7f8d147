#!/bin/sh
# Runs one night on Slurm, waits for it, and exits with its verdict. The settings and the steps are in ci/simrun.sh.
#
#     sh ci/simrun.sh build && sh ci/simrun-slurm.sh [NIGHT]
#
# All workers must see this folder. Variables like SBATCH_PARTITION and SBATCH_ACCOUNT choose where the jobs run.
set -eu
cd "$(dirname "$0")/.."

night=${1:-$(date -u +%Y-%m-%d-%H%M%S)}
shards=@SHARDS@
cores=2 # of each shard
logs=@FOLDER@simrun-ci/logs
name=simrun-$(pwd -P | cksum | cut -d ' ' -f 1)

running=$(squeue --noheader --name "$name" --states PENDING,CONFIGURING,RUNNING,SUSPENDED)
if [ -n "$running" ]; then
	echo "another night still uses this store: wait for it, or run scancel --name $name" >&2
	exit 2
fi
sh ci/simrun.sh pin "$night"
mkdir -p "$logs"

# submit STEP FLAG... Slurm requeues the job of a lost node. The job requeues itself if only its program was killed,
# or object storage has failed. Slurm sends SIGTERM to all processes of a job; with the trap, the shell waits for them.
submit() {
	step=$1
	shift
	sbatch --parsable --job-name "$name" --requeue --open-mode append "$@" <<JOB
#!/bin/sh
trap 'exit 143' TERM
sh ci/simrun.sh $step
code=\$?
if [ \$code -ge 75 ] && [ \${SLURM_RESTART_COUNT:-0} -lt 2 ]; then
	scontrol requeue \${SLURM_ARRAY_JOB_ID:-\$SLURM_JOB_ID}\${SLURM_ARRAY_TASK_ID:+_\$SLURM_ARRAY_TASK_ID}
fi
exit \$code
JOB
}

export GOMAXPROCS="$cores" # not every cluster confines a job to its cores
array=$(submit "shard $night \$SLURM_ARRAY_TASK_ID $shards" --array "1-$shards" --cpus-per-task "$cores" \
	--time @LIMIT_MINUTES@ --output "$logs/$night-%a.log")
echo "The shards are job $array. To see their findings: sh ci/simrun.sh watch $night"

# sbatch --wait can exit with 0 for a job that was cancelled before its start, so the job itself notes a green night.
log=$logs/$night-report.log green="The night $night is green." code=0
: >"$log"
submit "report $night && echo $green" --wait --dependency "afterany:${array%%;*}" --time 60 --output "$log" >/dev/null || code=$?
cat "$log"
if [ "$code" -eq 0 ] && [ "$(grep -cxF "$green" "$log")" -eq 0 ]; then
	echo "the report has not ended: run sh ci/simrun.sh report $night" >&2
	code=3
fi
exit "$code"
