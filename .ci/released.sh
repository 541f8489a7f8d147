# Tries the manual of the last release with today's code. It needs .ci/stages.sh.

# has_released_manual unpacks the release, so that the tests of the manual read its pages. Without it, it fails and notes a skipped check.
has_released_manual() {
	if ! git cat-file -e "$last_release^{commit}" 2>/dev/null; then
		skip "the manual of commit $last_release" "the git history here does not contain that commit"
		return 1
	fi
	export RAFTSIM_RELEASED=$work/released
	mkdir "$RAFTSIM_RELEASED"
	git archive "$last_release" | tar x -C "$RAFTSIM_RELEASED"
}

# follow_released_pages PATTERN runs the commands of the pages whose names match.
follow_released_pages() { full_tests ./internal/dev/pagetest -run "^TestCommandsOfThe(Tutorials|Guides)\$/^($1).md\$"; }

# build_released_programs gives each program a module of its own, as its user would. It runs the examples, the counter's contract, and the adapters of cores.
build_released_programs() (
	local today=$PWD file folder
	cd "$RAFTSIM_RELEASED"
	mkdir "$work"/{linked,starter}
	cp --parents raft/{front,server}/example*_test.go raft/server/inbox_test.go checker/example*_test.go scenarios/naive/*.go "$work/linked"
	cp "$today"/go.{mod,sum} "$work/linked"
	copy_blocking_adapter "$work/linked/blocking"
	copy_etcd_adapter "$work/etcdraft"
	cp -R internal/command/start/sim/{client,server,go.mod.txt} "$work/starter"
	for file in $(find "$work/starter" -name '*.txt'); do mv "$file" "${file%.txt}"; done
	cp -R testdata/library "$work"
	cp "$today"/scenarios/hosted/examples/hashicorp/go.{mod,sum} "$work/library"
	cp -R docs/counter scenarios/hosted/examples "$work"

	for folder in "$work"/{linked,library}; do go -C "$folder" mod edit -module raftsim/released; done
	for folder in "$work"/{linked,starter,library,counter}; do
		use_modules_of "$today" "$folder"
		go -C "$folder" vet -mod=mod ./...
	done
	for folder in "$work"/examples/*/client; do
		[ -f "$folder/../go.mod" ] || continue
		use_modules_of "$today" "$folder"
		go -C "$folder" vet -mod=mod .
	done
	go -C "$work/linked" test -mod=mod -run '^Example' ./raft/... ./checker
	go -C "$work/counter" test -mod=mod -run Contract .
	go -C "$work/linked" test -mod=mod ./scenarios/naive ./blocking
	use_modules_of "$today" "$work/etcdraft"
	go -C "$work/etcdraft" test -mod=mod -run '^Test(Core|Corpus)$' .
)

# copy_etcd_adapter FOLDER takes the release's adapter for etcd's Raft, with the tests that the manual tells a user to write.
# Its other tests use packages that the manual does not show.
copy_etcd_adapter() {
	cp -R scenarios/etcdraft "$1"
	find "$1" -maxdepth 1 -name '*_test.go' ! -name core_test.go -delete
	cat >"$1/corpus_test.go" <<-'END'
		package etcdraft

		import ("testing"; "raftsim/scenarios"; "raftsim/scenarios/simtest")

		func TestCorpus(t *testing.T) {
			cat, err := scenarios.NewCatalogue(Scenarios()...)
			if err != nil {
				t.Fatal(err)
			}
			simtest.Corpus(t, cat, "testdata/seeds")
		}
	END
}

# copy_blocking_adapter FOLDER takes the release's adapter with server.Blocking, and gives it a test that checks and runs it.
copy_blocking_adapter() {
	mkdir "$1"
	sed -e 's/^package scenarios/package blocking/' -e '/"strings"/d' -e 's|internal/dev/testlevel"|scenarios"; "raftsim/scenarios/simtest"|' \
		-e '/^\/\/ A core that believes/,$d' scenarios/blocking_test.go >"$1/blocking_test.go"
	cat >>"$1/blocking_test.go" <<-'END'
		var flags = simtest.Register()

		func TestSeeds(t *testing.T) {
			servertest.CheckCore(t, newSynchronous(false), server.Abilities{})
			cat, err := scenarios.NewCatalogue(scenarios.With(newSynchronous(false), server.Abilities{})...)
			if err != nil {
				t.Fatal(err)
			}
			flags.Seeds(t, cat, "crashes")
		}
	END
}

# use_modules_of REPOSITORY FOLDER lets the module of a folder import raftsim from a repository.
use_modules_of() {
	go -C "$2" mod edit -replace "raftsim=$1" -replace "raftsim/scenarios/hosted/simclient=$1/scenarios/hosted/simclient"
}
