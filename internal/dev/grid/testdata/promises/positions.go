package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strconv"

	"raftsim/scenarios/hosted/simclient"
)

// firstID is so large that a float cannot tell two ids apart.
const firstID uint64 = 1 << 63

func init() {
	afterReplay = append(afterReplay, func() {
		switch {
		case bug == "revision-back":
			revision /= 2
		case bug == "id-forgotten":
			delete(values, "id")
		case bug == "trim-forgets-delete" && endsWithTrimmedDelete():
			revision--
		}
	})
	handle("next", func(args) (any, int) {
		last, _ := strconv.ParseUint(values["id"], 10, 64)
		commit(map[string]string{"id": fmt.Sprint(last + 1)})
		return firstID + last, http.StatusOK
	})
	handle("put-if", func(arg args) (any, int) {
		if arg("if") != fmt.Sprint(modified[arg("k")]) {
			return nil, http.StatusPreconditionFailed
		}
		return put(arg)
	})
	handle("trim", func(arg args) (any, int) {
		check(os.WriteFile("trimmed", []byte(arg("at")), 0o644))
		return nil, http.StatusOK
	})
	operations["next"] = func(ctx context.Context, op simclient.Op) (any, error) {
		var id uint64
		err := call(ctx, op, "next", &id)
		simclient.Position(op, id)
		return nil, err
	}
	operations["trim"] = func(ctx context.Context, op simclient.Op) (any, error) {
		return nil, call(ctx, op, fmt.Sprint("trim?at=", simclient.RecentPosition(op)), new(any))
	}
}

// endsWithTrimmedDelete reports whether the last change is a delete, and a compaction has named just its revision.
func endsWithTrimmedDelete() bool {
	trimmed, _ := os.ReadFile("trimmed")
	for key, at := range modified {
		if at == revision && values[key] == "" && string(trimmed) == fmt.Sprint(at) {
			return true
		}
	}
	return false
}
