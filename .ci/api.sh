# Compares the exported API with that of a released commit, for .ci/run. It needs .ci/stages.sh.

# compatible_with COMMIT... fails and prints the changes if code that uses a module of one of the commits may not compile any more.
compatible_with() {
	local commit old module key kept
	tool golang.org/x/exp/cmd/apidiff
	# apidiff takes seconds to read a module, so the user's cache keeps the API of each commit. The key has all other inputs.
	key=$({
		go env GOVERSION GOOS GOARCH GOFLAGS CGO_ENABLED
		cat .ci/api.sh "$work/apidiff" scenarios/hosted/hashicorp/go.mod
	} | cksum | tr ' ' -)
	kept=${XDG_CACHE_HOME:-${HOME:-$work}/.cache}/raftsim/api-$key
	mkdir -p "$kept" 2>/dev/null || kept=$work
	: >"$work/incompatible"
	for commit in "$@"; do
		if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
			skip "exported API, compared with commit $commit" "the git history here does not contain that commit"
			continue
		fi
		old=$work/released-$commit
		unpack "$commit" "$old"
		for module in "${modules[@]}"; do
			[ -f "$old/$module/go.mod" ] || continue
			[ "$module" != docs/counter ] || continue # an example to copy, which no code imports
			echo "    commit $commit, module in $module"
			module_changes "$old/$module" "$module" "$kept/$commit" | sed "s,^-,commit $commit: in $module:," >>"$work/incompatible"
		done
	done
	if [ -s "$work/incompatible" ]; then
		echo "code written for a released commit may not compile any more:"
		cat "$work/incompatible"
		return 1
	fi
}

# unpack COMMIT FOLDER writes the source of a commit. The example for hashicorp/raft gets today's dependencies, because a released
# commit requires a version of that library which this project does not use.
unpack() {
	local example=scenarios/hosted/hashicorp
	mkdir -p "$2"
	git archive "$1" | tar x -C "$2"
	[ ! -d "$2/$example" ] || cp "$example"/go.{mod,sum} "$2/$example"
}

# module_changes OLD NEW KEPT prints the incompatible changes between the modules in two folders. The folder KEPT keeps the old API.
module_changes() {
	local old=$1 before=$3/$2 now=$work/api/$2 path moved from to names
	cd "$2"
	path=$(go list -m)
	write_api "$before/module.api" "$old" -m "$path"
	write_api "$now/module.api" . -m "$path"
	api_changes -m "$before/module.api" "$now/module.api"

	# Types that moved: apidiff compares their names only, so their fields and methods are compared here.
	moved=$(sed -nE 's,^- (\./([a-z/]+)\.)?([A-Za-z0-9]+): changed from \3 to (raftsim/[a-z/]+)\.\3$,./\2 \4 \3,p' "$work/changes")
	while read -r from to; do
		[ -n "$from" ] || continue
		names=$(sed -n "s,^$from $to ,,p" <<<"$moved" | paste -sd '|' -)
		write_api "$before/$from/package.api" "$old" "$from"
		write_api "$now/$to/package.api" . "$to"
		api_changes -allow-internal "$before/$from/package.api" "$now/$to/package.api" | sed -nE "/^- \(?\*?($names)[).:]/p"
	done < <(cut -d ' ' -f 1,2 <<<"$moved" | sort -u)
}

# write_api FILE FOLDER ARGUMENT... writes the API that apidiff reads in a folder, unless the file exists.
write_api() {
	[ ! -f "$1" ] || return 0
	mkdir -p "$(dirname "$1")"
	(cd "$2" && GOGC=400 "$work/apidiff" -w "$1.$$" "${@:3}")
	mv "$1.$$" "$1"
}

# api_changes ARGUMENT... runs apidiff and prints the incompatible changes. It leaves out three kinds that break no user: types that have
# moved to another package, where an alias with the same name stays in their place; new texts of constant errors, which programs
# compare by name; and the value of checker.AllExemptions, which has a bit for each exemption, also for a new one.
api_changes() {
	"$work/apidiff" -incompatible "$@" >"$work/changes" 2>"$work/complaints" || {
		cat "$work/complaints" >&2 # without a failure, it only names the internal packages
		return 1
	}
	sed -E -e 's,raftsim/[a-z/]+\.,,g' -e '/changed from (.+) to \1$/d' -e '/[ .]Err[A-Za-z]+: value changed from "/d' \
		-e '/checker\.AllExemptions: value changed /d' "$work/changes"
}
