# shellcheck shell=bash
# Runs the steps of .ci/run and reports their times. A step is a function step_NAME. A failed step does not stop the others.

# require_steps NAME…: exits with a usage error if one of the steps does not exist.
require_steps() {
    local name
    for name; do
        declare -F "step_$name" >/dev/null && continue
        echo "unknown step '$name'; the steps are: $(compgen -A function step_ | sed 's/^step_//' | xargs)" >&2
        exit 2
    done
}

# start_run: creates the directory for logs and results. However the run ends, it ends with the report.
start_run() {
    run_dir=$(mktemp -d)
    touch "$run_dir/results" "$run_dir/failed"
    trap 'report_run; rm -rf "$run_dir"' EXIT
}

# run_in_order NAME…: runs steps one after the other, with their output as it arrives.
run_in_order() {
    local name
    for name; do
        printf '\n==> %s\n' "$name"
        run_step "$name"
    done
}

# run_side_by_side "NAME…" "NAME…": runs two lists of steps at once. The output of the second follows that of the first.
# shellcheck disable=SC2086 # one word for each step
run_side_by_side() {
    # Unlike a background job, a pipeline does not ignore interrupts.
    run_in_order $2 >"$run_dir/second" 2>&1 | run_in_order $1
    cat "$run_dir/second"
}

# run_step NAME: runs a step until its first failing command, and records the result.
run_step() {
    local result=passed status TIMEFORMAT='%0R %0U %0S' elapsed user system
    # Bash would ignore set -e in a step that runs as the condition of if or ||.
    set +e
    { time (set -e; time_packages "$1"; "step_$1") </dev/null 2>&1 | tee "$run_dir/$1.log"; } 2>"$run_dir/$1.time"
    status=$?
    set -e
    if [ "$status" -ne 0 ]; then
        result=FAILED
        echo "$1" >>"$run_dir/failed"
    fi
    read -r elapsed user system < <(tail -n 1 "$run_dir/$1.time")
    print_row "$1" "$elapsed" "$((user + system))" "$result" >>"$run_dir/results"
}

# time_packages STEP: makes go test record the CPU time of each package of a step.
time_packages() {
    export GITOPSCTR_PACKAGE_TIMES=$run_dir/$1.packages
    export GOFLAGS="$GOFLAGS '-exec=\"$PWD/hack/lib/time-package.sh\"'"
}

# report_packages: prints the CPU time of the packages that took ten seconds or more, and the sum of the others.
# The rest of a step's CPU time goes into compiling, linking and servers.
report_packages() {
    local file step
    printf '\n%-18s %11s  %s\n' STEP CPU-SECONDS PACKAGE
    for file in "$run_dir"/*.packages; do
        [ -e "$file" ] || continue
        step=$(basename "$file" .packages)
        awk '{ print $1 + $2, $3 }' "$file" | sort -rn | awk -v step="$step" '
            $1 >= 10 { printf "%-18s %11d  %s\n", step, $1, $2; next }
            { others++; seconds += $1 }
            END { if (others) printf "%-18s %11d  %d others\n", step, seconds, others }'
    done
}

all_passed() { [ ! -s "$run_dir/failed" ]; }

print_row() { printf '%-18s %8s %12s  %s\n' "$@"; }

# report_run: repeats the errors of each failed step, and prints the tables.
report_run() {
    local name
    while read -r name; do
        printf '\n==> %s failed\n' "$name"
        grep -E -m 20 -e '^ *--- FAIL' -e '^(FAIL|panic:)' "$run_dir/$name.log" || tail -n 20 "$run_dir/$name.log"
    done <"$run_dir/failed"
    report_packages
    echo
    print_row STEP SECONDS CPU-SECONDS RESULT
    cat "$run_dir/results"
    printf '%-18s %8s %12s\n' "whole run" "$SECONDS" "$(awk '{ sum += $3 } END { print sum }' "$run_dir/results")"
}

# use_memory_for_temporary_files: moves the step's temporary files to /dev/shm, if that has 4 GiB free and can hold programs.
# Tests write many small files, and a disk's file system adds about a seventh to their CPU time.
use_memory_for_temporary_files() {
    local free options
    read -r free options < <(findmnt --noheadings --bytes --output AVAIL,OPTIONS /dev/shm) || return 0
    if [ "$free" -ge $((4 << 30)) ] && [[ $options != *noexec* ]]; then
        export TMPDIR=/dev/shm
    fi
}
